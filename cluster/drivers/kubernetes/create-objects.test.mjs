import t from "tap";
import { openKubectl } from "./api/kubectl.ts";
import { createObjects, createPatiently } from "./create-objects.ts";
import { scriptedKubectl } from "./testing/scripted-kubectl.mjs";

const objects = [
  { apiVersion: "a.org/v1", kind: "Db", metadata: { name: "db" }, spec: {} },
  { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "operator" }, spec: {} },
  { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "operator" } },
];
const unreachable = 'Internal error occurred: failed calling webhook "db.a.org": no endpoints';

/** The cluster refuses the custom resource `count` times. */
function create(t, refusal, count, withinMs = Infinity, all = objects) {
  const script = `case "$input" in *a.org*)
    [ "$(grep -c a.org calls)" -gt "$(cat count)" ] || { cat refusal >&2; exit 1; } ;;
  esac`;
  const calls = scriptedKubectl(t, script, { refusal, count: String(count) });
  const own = { kubectl: openKubectl("test", "ns"), uid: "u1" };
  const { signal } = new AbortController();
  return {
    done: createObjects(own, all, { signal, withinMs, retryEveryMs: 0 }),
    kinds: () => calls(/create/).map((call) => /"kind":"(\w+)"/.exec(call)[1]),
  };
}

t.test("a custom resource is offered until its operator's webhook responds", async (t) => {
  const { done, kinds } = create(t, unreachable, 2);
  await done;

  t.same(kinds(), ["ServiceAccount", "Db", "Deployment", "Db", "Db"]);
});

t.test("a resource that the webhook denies is not offered again", async (t) => {
  const { done, kinds } = create(t, 'admission webhook "db.a.org" denied the request: size', 1);

  await t.rejects(done, { code: "E_KUBERNETES", message: /denied the request: size/ });
  t.same(kinds(), ["ServiceAccount", "Db"]);
});

t.test("after the time limit, the start fails with the webhook's error", async (t) => {
  await t.rejects(create(t, unreachable, 1, 0).done, /failed calling webhook/);
});

t.test("a webhook follows the pods, and precedes the resources that it checks", async (t) => {
  const webhook = { apiVersion: "v1", kind: "MutatingWebhookConfiguration", metadata: {} };
  const { done, kinds } = create(t, "", 0, Infinity, [webhook, ...objects]);
  await done;

  t.same(kinds(), ["ServiceAccount", "Deployment", webhook.kind, "Db"]);
});

t.test("an agent's pod outwaits a webhook", async (t) => {
  const errors = [unreachable, unreachable, "forbidden"];
  const kubectl = { create: () => Promise.reject(new Error(errors.shift())) };

  await t.rejects(
    createPatiently(kubectl, {}, { withinMs: Infinity, retryEveryMs: 0 }),
    /forbidden/,
  );
});

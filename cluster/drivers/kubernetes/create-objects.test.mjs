import t from "tap";
import { openKubectl } from "./api/kubectl.ts";
import { createObjects } from "./create-objects.ts";
import { scriptedKubectl } from "./testing/scripted-kubectl.mjs";

const objects = [
  { apiVersion: "a.org/v1", kind: "Db", metadata: { name: "db" }, spec: {} },
  { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "operator" }, spec: {} },
  { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "operator" } },
];
const unreachable = 'Internal error occurred: failed calling webhook "db.a.org": no endpoints';

/** The cluster refuses the custom resource `count` times. */
function create(t, refusal, count, withinMs = Infinity) {
  const script = `case "$input" in *a.org*)
    [ "$(grep -c a.org calls)" -gt "$(cat count)" ] || { cat refusal >&2; exit 1; } ;;
  esac`;
  const calls = scriptedKubectl(t, script, { refusal, count: String(count) });
  const own = { kubectl: openKubectl("test", "ns"), uid: "u1" };
  const { signal } = new AbortController();
  return {
    done: createObjects(own, objects, { signal, withinMs, retryEveryMs: 0 }),
    kinds: () => calls(/create/).map((call) => /"items".*?"kind":"(\w+)"/.exec(call)[1]),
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

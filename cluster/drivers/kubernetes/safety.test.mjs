import t from "tap";
import { admitObjects } from "./admit-objects.ts";
import { kubernetesDriver } from "./kubernetes-driver.ts";
import { findLeftovers } from "./leftovers.ts";
import { scriptedKubectl } from "./testing/scripted-kubectl.mjs";

const objectOf = (kind, spec, metadata) => ({
  apiVersion: "v1",
  kind,
  metadata: { name: "a", ...metadata },
  spec,
});

t.test("an object that reaches beyond the namespace needs its permission", async (t) => {
  const namespaced = ["Pod", "Service", "Ingress", "PersistentVolumeClaim"];
  const scopes = new Map([["/Node", false], ...namespaced.map((kind) => [`/${kind}`, true])]);
  const admit = (object, ...allow) =>
    admitObjects([{ object, place: "a.yaml:3" }], { namespace: "own", allow, scopes });
  const hook = (name) => objectOf("Pod", {}, { annotations: { "helm.sh/hook": name } });
  for (const [permission, object] of [
    ["cluster-objects", objectOf("Node")],
    ["cluster-objects", objectOf("PersistentVolumeClaim", { volumeName: "orders" })],
    ["cluster-objects", objectOf("PersistentVolumeClaim", { accessModes: [], selector: {} })],
    ["cluster-objects", objectOf("Pod", { priorityClassName: "critical" })],
    ["cluster-objects", objectOf("Pod", { volumes: [{ name: "data", nfs: {} }] })],
    [
      "exposed-services",
      objectOf("Service", {}, { annotations: { "external-dns.io/hostname": "a" } }),
    ],
    ["other-namespaces", objectOf("Pod", {}, { namespace: "default" })],
    ["exposed-services", objectOf("Service", { type: "LoadBalancer" })],
    ["exposed-services", objectOf("Service", { externalIPs: ["192.0.2.1"] })],
    ["exposed-services", objectOf("Ingress")],
    ["host-access", objectOf("Pod", { volumes: [{ hostPath: { path: "/" } }] })],
    ["hooks", hook("post-install,post-upgrade")],
  ]) {
    t.throws(() => admit(object, "agent"), new RegExp(`a.yaml:3: .* add ${permission} to --allow`));
    t.same(admit(object, permission), [object]);
  }
  t.throws(() => admit(objectOf("Unheard")), /a kind that the cluster does not have/);
  t.throws(() => admit({ ...objectOf("Pod"), items: [objectOf("Node")] }), /items/);
  t.same(admit(hook("pre-delete"), "hooks"), []);
  t.equal(admit(objectOf("Pod", { hostPID: false }, { namespace: "own" })).length, 1);
});

/** Puts a kubectl on PATH that refuses every pod. Returns a function that reads its calls. */
function fakeKubectl(
  t,
  { namespaces = [], refusal = 'pods "a" is forbidden: violates PodSecurity' } = {},
) {
  const script = `
    case "$*" in
      *api-resources*) printf 'pods po v1 true Pod\\nnodes no v1 false Node\\ndbs a.org/v1 true Db\\n' ;;
      *labelSelector*) cat namespaces ;;
      *"create --raw"*) echo '{"metadata":{"uid":"u1"}}' ;;
      *create*) cat refusal >&2; exit 1 ;;
      *wait*--filename*) echo "(NotFound)" >&2; exit 1 ;;
      *watch=1*) ;;
      *get*) echo '{"items":[],"metadata":{"uid":"u"}}' ;;
    esac`;
  const items = namespaces.map((metadata) => ({ metadata }));
  return scriptedKubectl(t, script, { refusal, namespaces: JSON.stringify({ items }) });
}

const progress = { signal: new AbortController().signal, onProgress() {} };
const driverOf = (...allow) => kubernetesDriver({ context: "test", allow });

function boot(objects, ...allow) {
  const render = async () => objects.map((object) => ({ object, place: "a.yaml:1" }));
  const deployment = { kind: "kubernetes", render, roles: [], services: {}, standIns: {} };
  return driverOf(...allow).boot({
    ...progress,
    deployment,
    run: "r",
    nodes: [],
    needs: new Set(["kill"]),
  });
}

t.test("a refused object creates nothing", async (t) => {
  const calls = fakeKubectl(t);

  await t.rejects(boot([objectOf("Node")]), { code: "E_INPUT" });
  t.same(calls(/ (create|delete) /), []);
});

t.test(
  "a failed boot deletes its namespace by UID, and every call names the context",
  async (t) => {
    const calls = fakeKubectl(t);

    await t.rejects(boot([objectOf("Pod")]), { code: "E_KUBERNETES", message: /PodSecurity/ });
    t.equal(calls(/delete --raw=\S+\/whitewater-\w{8} .*"preconditions":\{"uid":"u1"/).length, 1);
    t.same(calls(/^(?!--context=test --namespace=\S)./), []);
    t.same(calls(/agents/), [], "no agent without consent");
  },
);

t.test("the clean-up ends with a wait for each object outside the namespace", async (t) => {
  const calls = fakeKubectl(t);
  const objects = [objectOf("Node"), objectOf("Pod"), objectOf("Pod", {}, { namespace: "other" })];

  await t.rejects(boot(objects, "cluster-objects", "other-namespaces"), /PodSecurity/);
  t.match(calls(/wait --for=delete/), {
    length: 3,
    0: /namespace\/whitewater-/,
    1: /--namespace=default .*"kind":"Node"/,
    2: /--namespace=other .*"kind":"Pod"/,
  });
});

t.test("a policy takes the agent's faults away", async (t) => {
  fakeKubectl(t);
  const driver = await driverOf("agent").onThisMachine(new Set(["cut"]), progress);

  t.same([...driver.capabilities], ["replace-pod", "lose-messages", "exec"]);
  t.match(driver.missing.get("cut"), /does not admit: violates PodSecurity/);
});

t.test("an outage of the API server does not", async (t) => {
  fakeKubectl(t, { refusal: "connection refused" });

  await t.rejects(driverOf("agent").onThisMachine(new Set(["cut"]), progress), /refused/);
});

t.test("a namespace that only has our label is no leftover", async (t) => {
  const labels = { "whitewater.boot": "ab" };
  const namespaces = ["whitewater-ab", "whitewater-ab-agents", "orders"].map((name) => ({
    name,
    uid: name,
    labels,
  }));
  const calls = fakeKubectl(t, { namespaces });
  for (const { remove } of await findLeftovers("test")) t.same(await remove(), []);

  t.equal(calls(/preconditions/).length, 2);
  t.same(calls(/orders/), []);
});

t.test(
  "`clean` lets an operator finalize its resources, but only those in the namespace",
  async (t) => {
    const marks = {
      labels: { "whitewater.boot": "ab" },
      annotations: { "whitewater.custom-kinds": "a.org/Db,/Node" },
    };
    const calls = fakeKubectl(t, { namespaces: [{ name: "whitewater-ab", uid: "u", ...marks }] });
    for (const { remove } of await findLeftovers("test")) await remove();

    t.equal(calls(/ delete /)[0], "--context=test --namespace=whitewater-ab delete Db.a.org --all");
  },
);

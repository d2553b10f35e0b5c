import { promisify } from "node:util";
import t from "tap";
import { NodePods } from "../nodes/node-pods.ts";
import { fakeRun, podOf } from "../testing/fake-namespace.mjs";
import { createPodCalls } from "./pod-calls.ts";
import { createPodLinks } from "./pod-links.ts";
import { PodNetworks } from "./pod-networks.ts";
import { createPodProxies } from "./pod-proxies.ts";
import { withGate } from "./proxy-gate.ts";

/** Three pods with the addresses a, b and c. The Service `all` has them all, and `one` has only a. */
function setUp(replies = {}) {
  const [run, asked] = [fakeRun(), []];
  const listeners = [];
  const networks = new PodNetworks(run, { onPodNetwork: (listener) => listeners.push(listener) });
  function addPod(index, ip) {
    run.put(podOf(`db-${index}`, { uid: ip, ip, metadata: { labels: { app: "db", ip } } }));
    async function ask(kind, { sources, to = sources, isSet }) {
      if (to) asked.push(`${ip}: ${isSet === false ? "un" : ""}${kind} ${to}`);
      return replies[`${ip} ${kind}`];
    }
    listeners[0](`n${index + 1}`, { uid: ip, ip, agent: { ask } });
  }
  for (const [index, ip] of ["a", "b", "c"].entries()) addPod(index, ip);
  for (const [clusterIP, selector] of Object.entries({ all: { app: "db" }, one: { ip: "a" } }))
    run.put({ metadata: { uid: clusterIP }, spec: { clusterIP, selector } }, "services");
  const changes = () => networks.apply().then(() => asked.splice(0).sort());
  return { run, networks, addPod, changes };
}

t.test("a cut has a rule at both ends, and follows a replaced pod", async (t) => {
  const { run, networks, addPod, changes } = setUp();
  const [links, link] = [createPodLinks(networks), { from: "n1", to: "n2" }];

  await links.cut([link]);
  t.same(await changes(), ["a: mute b", "b: block a"]);
  run.drop("a");
  t.same(await links.probe([link]), ["unknown"]);
  addPod(0, "d");
  t.same(await changes(), ["b: block d", "b: unblock a", "d: mute b"]);
  await links.join([link]);
  t.same(await changes(), ["b: unblock d", "d: unmute b"]);
});

t.test("a delay includes a Service only if all its pods are delayed", async (t) => {
  const { run, networks, changes } = setUp();
  const metadata = { uid: "s", name: "own", labels: { "kubernetes.io/service-name": "own" } };
  run.put({ metadata, spec: { clusterIP: "own" } }, "services");
  run.put({ metadata, endpoints: [{ addresses: ["a"] }] }, "endpointslices");
  await createPodLinks(networks).shaping.shape([{ from: "n1", to: "n2" }], { delayMs: 5 });

  t.same(await changes(), ["b: shape a,one,own"]);
});

t.test(
  "calls through a Service count for its pods, also after the caller is replaced",
  async (t) => {
    const { run, networks, addPod } = setUp({ "b calls": { one: 7, c: 1 }, "d calls": { one: 2 } });
    const count = promisify(createPodCalls(networks, run.pods.nodes).count);

    t.match(await count(), { "n2>n1": 7, "n2>n3": 1, "n1>n2": 0 });
    run.drop("b");
    addPod(1, "d");
    await count();
    t.match(await count(), { "n2>n1": 9, "n2>n3": 1 });
  },
);

const roles = ["api", "db"].map((name) => ({
  name,
  nodes: [name],
  pods: { app: name },
  container: null,
}));

t.test("proxies follow replaced pods, and keep their Services and aims", async (t) => {
  const [run, told, listeners] = [fakeRun(), {}, []];
  run.pods = new NodePods(roles, run.view);
  const networks = new PodNetworks(run, { onPodNetwork: (listener) => listeners.push(listener) });
  const proxy = createPodProxies(networks, run);
  function addPod(app, ip, env) {
    run.put(podOf(ip, { ip, metadata: { labels: { app } }, spec: { containers: [{ env }] } }));
    async function ask(kind, args) {
      if (run.pods.of(app)?.uid !== ip) throw new Error("the pod is gone");
      told[`${ip} ${kind}`] = args;
      if (kind === "runProxy" || (kind === "firstCall" && app === "db"))
        await new Promise(() => {});
      return { calls: [{ ip, name: "", text: "", targets: [] }], dropped: 0, opaque: [] };
    }
    return listeners[0](app, { uid: ip, ip, agent: { ask } });
  }
  run.put(
    { metadata: { uid: "s" }, spec: { clusterIP: "s", selector: { app: "db" } } },
    "services",
  );
  await Promise.all([addPod("api", "a"), addPod("db", "b")]);
  t.same(told["a setCallees"].byAddress, { s: "db", b: "db" });
  t.same(told["b setCallees"].byAddress, { a: "api" });

  const aim = { caller: "api", callee: "db" };
  await promisify(proxy.setAim)(aim, true);
  run.drop("a");
  await addPod("api", "c", [{ name: "PGSSLMODE", value: "require" }]);
  t.same([told["b aim"], told["c aim"]], [undefined, { aim, isArmed: true }]);
  t.same([told["a openProxy"].requiresTls, told["c openProxy"].requiresTls], [false, true]);
  t.same(
    (await promisify(proxy.takeLog)()).calls.map(({ ip }) => ip),
    ["c"],
    "only live callers are asked",
  );
  run.drop("b");
  await networks.apply();
  t.same(told["c setCallees"].byAddress, { s: "db" });
});

t.test(
  "only the pods of a role wait for their proxy, before their own init containers",
  async (t) => {
    const initOf = (apiVersion, app) => {
      const template = {
        metadata: { labels: { app } },
        spec: { initContainers: [{ name: "own" }] },
      };
      const { spec } = withGate({ apiVersion, spec: { template } }, roles, "node");
      return spec.template.spec.initContainers.map(({ name }) => name);
    };
    t.same(initOf("apps/v1", "api"), ["whitewater-proxy-gate", "own"]);
    t.same([initOf("apps/v1", "other"), initOf("batch/v1", "api")], [["own"], ["own"]]);
  },
);

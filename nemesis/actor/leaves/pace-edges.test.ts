import t from "tap";
import { oneGroup } from "../../../cluster/interfaces/topology.ts";
import type { FaultSpec } from "../../plan/nemesis-spec.ts";
import { beginRun, faults as known } from "../../testing/begin-run.ts";
import { fiveServices } from "../../testing/fake-calls.ts";
import { fiveNodes } from "../../testing/fake-cluster.ts";
import { Leadership } from "../../verdict/leadership.ts";
import { sleep } from "../interpreter.ts";

const forMs = { from: 500, to: 500 };

function begin(entries: [string, FaultSpec["parameters"]?][], limits = {}, probes = {}) {
  const application = { excluded: [], unkillable: [], ...limits };
  const topology = { ...oneGroup(fiveNodes), roles: fiveServices, application };
  const leadership = Object.assign(new Leadership(5, topology), { hasWrittenSince: () => true });
  const faults = entries.map(([fault, parameters = {}]) => ({ fault, parameters, forMs }));
  const sequence = { leadership, recoveryMs: 3000, writesMin: 0, onEnd: () => undefined };
  const run = beginRun({ sequential: true, faults }, { topology, sequence, isHeld: true });
  run.nemesis.calls?.beginWarmUp(() => run.cluster.clock.run(4000));
  run.nemesis.calls?.measure(() => run.nemesis.start(probes));
  return run;
}

function hits(run: ReturnType<typeof begin>) {
  const effective = run.finish().filter((record) => record.effective);
  return [
    ...new Set(
      effective.map(({ fault, detail }) => `${fault} ${detail["caller"]} → ${detail["callee"]}`),
    ),
  ];
}

t.test("an entry repeats for each matching edge", async (t) => {
  t.same(hits(begin([["lose-responses"], ["kill-caller", { callee: "queue" }]])), [
    "lose-responses api → db",
    "lose-responses worker → db",
    "lose-responses worker → queue",
    "kill-caller worker → queue",
  ]);
});

t.test("every fault on edges takes effect and is fully healed at the end", async (t) => {
  const names = [...known.values()].filter(({ onEdge }) => onEdge).map(({ name }) => name);
  const run = begin(
    names.map((name) => [name, { callee: "queue", call: "COMMIT 91bc", how: "reset-after" }]),
    { standIns: ["queue"] },
  );
  t.same(
    hits(run),
    names.map((name) => `${name} worker → queue`),
  );
  t.ok(names.length > 0 && run.cluster.isWhole());
});

t.test("only the edges to stand-ins get an error status, and it is the chosen one", async (t) => {
  const run = begin([["fail-requests", { with: "500-after" }]], { standIns: ["queue"] });
  const details = run
    .finish()
    .flatMap(({ effective, detail }) => (effective ? Object.values(detail).join() : []));
  t.same([...new Set(details)], ["worker,queue,500-after"]);
});

t.test("excluded services and data stores are spared", async (t) => {
  const run = begin([["kill-caller"]], { excluded: ["queue"], unkillable: ["api"] });
  t.same(hits(run), ["kill-caller worker → db"]);
});

t.test("a network fault between services that never talk has no effect", async (t) => {
  const records = begin([
    ["drop-requests", { caller: "api", callee: "queue" }],
    ["clog", { from: "n1", to: "n2" }],
    ["slow-links", { from: "n4", to: "n1" }],
  ]).finish();
  const first = (name: string) => records.find(({ fault }) => fault === name);
  t.match(first("drop-requests"), { effective: null, missed: "api → queue had no requests" });
  t.match(first("clog"), { effective: null, missed: "did not call each other" });
  t.equal(first("slow-links")?.effective, true);
});

t.test("no restart follows a fault after which an edge stays silent", async (t) => {
  const run = begin([["refuse-requests", { callee: "queue" }], ["kill-caller"]]);
  while (!run.lines.some(({ f }) => f === "judge")) run.cluster.clock.run(10);
  run.cluster.traffic.busy.delete("n3>n5");
  t.same(hits(run), ["refuse-requests worker → queue"]);
  run.cluster.traffic.busy.add("n1>n5");
  run.nemesis.calls?.record("end", () => undefined);
  t.match(Object(run.lines.at(-1)?.value).edges, [
    { caller: "api", callee: "db", perSecond: 2000, silentAfter: undefined },
    { caller: "worker", callee: "db" },
    { caller: "worker", callee: "queue", silentAfter: "refuse-requests-1" },
    { caller: "api", callee: "queue", perSecond: 0 },
  ]);
});

t.test("calls that follow a failover have resumed", async (t) => {
  // Here `worker` (n3) is the replica of `db` (n4).
  const silentWith = (...links: string[]) => {
    const run = begin([["refuse-requests", { callee: "queue" }], ["kill-caller"]]);
    while (!run.lines.some(({ f }) => f === "judge")) run.cluster.clock.run(10);
    run.cluster.traffic.busy.clear();
    for (const link of ["n3>n5", ...links]) run.cluster.traffic.busy.add(link);
    run.finish();
    return run.nemesis.calls?.edges.flatMap((edge) => (edge.silentAfter ? edge.caller : []));
  };
  t.same(silentWith("n4>n3", "n1>n3"), []);
  t.same(silentWith("n4>n3"), ["api", "worker"], "a callback that no caller follows");
  t.same(silentWith("n3>n4", "n1>n3"), ["api"], "a new edge without a failover");
});

t.test("faults on edges follow a failover", async (t) => {
  const run = begin([["refuse-requests", { callee: "queue" }], ["lose-responses"]]);
  while (!run.lines.some(({ f }) => f === "judge")) run.cluster.clock.run(10);
  run.cluster.traffic.busy.clear();
  for (const link of ["n3>n5", "n4>n3", "n1>n3"]) run.cluster.traffic.busy.add(link);

  t.same(hits(run).slice(1), [
    "lose-responses api → worker",
    "lose-responses db → worker",
    "lose-responses worker → queue",
  ]);
});

t.test("no restart repairs a worker that gave up when its queue restarted", async (t) => {
  function* resumesWork() {
    yield* sleep(100);
    return false;
  }
  const kills = ["n1", "n5", "n3"].map((nodes): [string, { nodes: string }] => ["kill", { nodes }]);
  const records = begin(kills, {}, { resumesWork }).finish();

  t.same(
    records.flatMap(({ targets }) => targets),
    ["n1", "n5"],
  );
  t.match(records.at(-1), { stuck: /background work did not resume/ });
});

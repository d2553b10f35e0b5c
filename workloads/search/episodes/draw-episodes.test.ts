import t from "tap";
import { createRng } from "../../../cluster/interfaces/rng.ts";
import type { Shape } from "../../../cluster/interfaces/shape.ts";
import { oneGroup } from "../../../cluster/interfaces/topology.ts";
import { loadRegistries } from "../../../cluster/registry/registry.ts";
import { loadWorkload } from "../../reader/load-workload.ts";
import type { RegisteredSubject } from "../../reader/registries.ts";
import { drawEpisodes } from "./draw-episodes.ts";
import { type Knowledge, learn, noKnowledge } from "./knowledge.ts";
import { injectionsIn, type Plot } from "./plot.ts";

const registries = await loadRegistries();
const nodes = ["n1", "n2", "n3"];
const cluster: Shape = {
  ...oneGroup(nodes),
  nodes,
  timeouts: { failoverMs: 30_000 },
  hasFailover: true,
  allowsRestartAll: true,
  isPromised: () => true,
};
const roles = { api: ["n1"], db: ["n2"], ui: ["n3"] };
const application: Shape = {
  ...cluster,
  roles,
  hasFailover: false,
  application: { excluded: ["ui"], unkillable: ["db"] },
};
const shapes: Record<string, Shape> = {
  cluster,
  application,
  five: { ...cluster, ...oneGroup([...nodes, "n4", "n5"]), nodes: [...nodes, "n4", "n5"] },
  "one node": { ...cluster, ...oneGroup(["n1"]), nodes: ["n1"] },
  routed: { ...cluster, roles, entry: ["n1"], zones: { a: ["n1"], b: ["n2", "n3"] } },
  careful: { ...cluster, allowsRestartAll: false, hasFailover: false },
};

const draw = (shape: Shape, knowledge: Knowledge, seed = 1): Plot[] =>
  drawEpisodes(shape, knowledge, 300_000, createRng(seed));
const faultsIn = (plots: readonly Plot[]) => plots.flatMap(({ steps }) => injectionsIn(steps));

/** Every episode shows a signal and a line of its own, after any number of its steps. */
function learned(shape: Shape): Knowledge {
  const plots = draw(shape, noKnowledge);
  const seen = plots.map((_, at) => ({
    situation: `${at + 1}. any`,
    isTested: true,
    signals: [`signal ${at}`],
    lines: [{ template: `line (${at})`, actions: 1 + (at % 7), role: Object.keys(roles)[at % 3] }],
  }));
  return learn(noKnowledge, plots, seen);
}

t.test("every boot is a valid workload, whatever the search has learned", async (t) => {
  for (const [name, shape] of Object.entries(shapes)) {
    const workload = {
      model: "register",
      operations: [{ f: "write" }],
      check: [{ checker: "stats" }],
    };
    const subject = {
      ...registries.subjects.get("raft-kv"),
      ...{ name: "own", models: { register: ["write"] }, options: {}, protocol: undefined },
      ...{ nodesDefault: shape.nodes.length, nodeCounts: [shape.nodes.length] },
      findOptionProblem: () => null,
      topology: () => shape,
      defaults: () => ({ shape, workload }),
    } as unknown as RegisteredSubject;
    const { nemesis } = loadWorkload({
      ...{ file: "own.yaml", text: "{ name: own, system: own, search: true }" },
      registries: { ...registries, subjects: new Map([["own", subject]]) },
      guide: { knowledge: learned(shape), loadMs: 450_000 },
    });

    t.same(nemesis.episodes, { limitMs: 450_000 }, name);
    t.ok(nemesis.faults.filter(({ steps = [] }) => steps.length > 1).length > 100, name);
  }
});

t.test("stored episodes do not bring back a fault that is no longer promised", async (t) => {
  const onlyKills = { ...cluster, isPromised: (fault: string) => fault === "kill" };

  t.same(
    new Set(faultsIn(draw(onlyKills, learned(cluster))).map(({ fault }) => fault)),
    new Set(["kill"]),
  );
});

t.test("only a cluster that may lose its quorum is made to change it", async (t) => {
  const changes = (shape: Shape) =>
    faultsIn(draw(shape, noKnowledge)).filter(({ id, from }) => id === "others" && from).length;

  t.ok(changes(cluster) > 10);
  t.equal(changes({ ...cluster, allowsRestartAll: false }), 0);
  t.equal(changes({ ...cluster, hasFailover: false }), 0);
});

t.test("a data store is never killed, and an excluded service is spared", async (t) => {
  const faults = faultsIn(draw(application, learned(application)));
  const on = (role: string) =>
    faults.filter(({ nodes }) => JSON.stringify(nodes ?? "").includes(`"role":"${role}"`));

  t.same(
    new Set(on("db").map(({ fault, signal }) => signal ?? fault)),
    new Set(["SIGTERM", "pause"]),
  );
  const stopsOfStore = ({ steps }: Plot) =>
    steps.filter(
      ({ fault, nodes }) => fault === "kill" && /"role":"db"/.test(JSON.stringify(nodes)),
    );
  const counts = draw(application, learned(application)).map((plot) => stopsOfStore(plot).length);
  t.equal(Math.max(...counts), 1, "a second signal could reach it while it starts");
  t.same(on("ui"), []);
  t.notOk(faults.some(({ nodes }) => nodes === "event-node"));
});

t.test("a rare line is provoked as before, and gets more aims than a common one", async (t) => {
  const plots: Plot[] = [{ steps: [{ fault: "pause", nodes: "follower" }, { after: "1s" }] }];
  const episode = (template: string) => ({
    ...{ situation: "1. pause follower", isTested: true, signals: [] },
    lines: [{ template, actions: 2 }],
  });
  const seen = [episode("installing snapshot *"), ...Array(100).fill(episode("heartbeat"))];
  const drawn = draw(cluster, learn(noKnowledge, plots, seen));
  const aimedAt = (line: string) => drawn.filter(({ aim }) => aim === line);

  t.ok(aimedAt("installing snapshot *").length > 3 * aimedAt("heartbeat").length);
  t.match(aimedAt("installing snapshot *")[0]?.steps, [
    { fault: "pause" },
    { after: "1s" },
    { heal: "pause" },
    { until: { log: "installing +snapshot" }, nodes: "event-node" },
  ]);
});

t.test("only an episode with a new signal is kept, and its start is varied", async (t) => {
  const plot = (after: string): Plot => ({
    steps: [
      { fault: "pause", nodes: "follower" },
      { after, heal: "pause" },
    ],
  });
  const seen = [1, 2].map((at) => ({
    situation: `${at}. a`,
    isTested: true,
    signals: ["x"],
    lines: [],
  }));
  const knowledge = learn(noKnowledge, [plot("123ms"), plot("456ms")], seen);
  const children = draw(cluster, knowledge).filter(({ steps }) => steps[1]?.after === "123ms");

  t.same(knowledge.novel, [{ plot: plot("123ms"), signals: ["x"] }]);
  t.ok(new Set(children.map(({ steps }) => JSON.stringify(steps))).size > 5);
});

t.test("stored episodes obey a `restartAll: false` that was set later", async (t) => {
  const plots = draw({ ...application, allowsRestartAll: false }, learned(application));
  const stopsIn = (plot: Plot) =>
    faultsIn([plot]).filter(({ fault = "" }) => /kill|pause/.test(fault));

  t.equal(Math.max(...plots.map((plot) => stopsIn(plot).length)), 1);
});

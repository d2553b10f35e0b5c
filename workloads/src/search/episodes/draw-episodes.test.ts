import t from "tap";
import type { Shape } from "../../../../cluster/interfaces/shape.ts";
import { oneGroup } from "../../../../cluster/interfaces/topology.ts";
import { createRng } from "../../../../cluster/interfaces/utilities/rng.ts";
import { loadRegistries } from "../../../../cluster/simulation/registry/registry.ts";
import { loadWorkload } from "../../reader/load-workload.ts";
import type { RegisteredSystem } from "../../reader/registries.ts";
import { drawBoot } from "./draw-boot.ts";
import { drawEpisodes } from "./draw-episodes.ts";
import { injectionsIn, type Plot } from "./plot.ts";

const registries = await loadRegistries();
const nodes = ["n1", "n2", "n3"];
const cluster: Shape = {
  ...oneGroup(nodes),
  nodes,
  timeouts: { failoverMs: 30_000 },
  hasFailover: true,
  allowsRestartAll: true,
  isPromised: (fault) => fault !== "corruption",
};
const roles = { api: ["n1"], db: ["n2"], ui: ["n3"] };
const application: Shape = {
  ...cluster,
  roles,
  hasFailover: false,
  application: { excluded: ["ui"], unkillable: ["db"] },
};
const maintenance = { membership: true, upgrade: { to: "next" }, admin: ["compact"] };
const shapes: Record<string, Shape> = {
  cluster,
  application,
  five: { ...cluster, ...oneGroup([...nodes, "n4", "n5"]), nodes: [...nodes, "n4", "n5"] },
  "one node": { ...cluster, ...oneGroup(["n1"]), nodes: ["n1"] },
  routed: { ...cluster, roles, entry: ["n1"], zones: { a: ["n1"], b: ["n2", "n3"] } },
  maintained: { ...cluster, spares: ["n4"], maintenance },
  careful: { ...cluster, allowsRestartAll: false, hasFailover: false },
};

const draw = (shape: Shape, seed = 1): Plot[] => drawEpisodes(shape, 300_000, createRng(seed));
const faultsIn = (plots: readonly Plot[]) => plots.flatMap(({ steps }) => injectionsIn(steps));

t.test("every boot is a valid workload", async (t) => {
  for (const [name, shape] of Object.entries(shapes)) {
    const workload = {
      model: "register",
      operations: [{ f: "write" }],
      check: [{ checker: "stats" }],
    };
    const system = {
      ...registries.systems.get("raft-kv"),
      ...{ name: "own", models: { register: ["write"] }, options: {}, protocol: undefined },
      ...{ nodesDefault: shape.nodes.length, nodeCounts: [shape.nodes.length] },
      adminCommands: maintenance.admin,
      findOptionProblem: () => null,
      topology: () => shape,
      defaults: () => ({ shape, workload }),
    } as unknown as RegisteredSystem;
    const boot = (seed: number) =>
      loadWorkload({
        ...{ file: "own.yaml", text: "{ name: own, system: own, search: true }", seed },
        registries: { ...registries, systems: new Map([["own", system]]) },
        bootLoadMs: 450_000,
      }).nemesis;
    const nemesis = boot(2);

    for (const seed of [1, 4, 5]) t.equal(boot(seed).overlap, !shape.application, name);
    t.same(nemesis.episodes, { limitMs: 450_000 }, name);
    t.ok(nemesis.faults.filter(({ steps = [] }) => steps.length > 1).length > 100, name);
  }
});

t.test("some boots have large values or end with a crash, if the file allows it", async (t) => {
  const workload = {
    model: "set",
    operations: [{ f: "add" }, { f: "read" }],
    check: [{ checker: "convergence" }],
  };
  const count = (shape: Shape, text: string) =>
    Array.from({ length: 40 }, (_, seed) => drawBoot({ shape, workload }, {}, seed, 3000)).filter(
      (boot) => JSON.stringify(boot).includes(text),
    ).length;
  const large = count({ ...cluster, valueBytesMax: 4096 }, '{"f":"add","size":1024},{"f":"read"}');
  const crashes = count(cluster, '"id":"peers"');

  t.ok([large, crashes].every((one) => one > 0 && one < 40));
  t.equal(count(cluster, "size") + count({ ...cluster, valueBytesMax: 100 }, "size"), 0);
  t.equal(count({ ...cluster, allowsRestartAll: false }, '"id":"peers"'), 0);
});

t.test("episodes have only the faults that are promised", async (t) => {
  const onlyKills = { ...cluster, isPromised: (fault: string) => fault === "kill" };

  t.same(new Set(faultsIn(draw(onlyKills)).map(({ fault }) => fault)), new Set(["kill"]));
});

t.test("only a cluster that may lose its quorum is made to change it", async (t) => {
  const changes = (shape: Shape) =>
    faultsIn(draw(shape)).filter(({ id, from }) => id === "others" && from).length;

  t.ok(changes(cluster) > 10);
  t.equal(changes({ ...cluster, allowsRestartAll: false }), 0);
  t.equal(changes({ ...cluster, hasFailover: false }), 0);
});

t.test("an application's edge stays flaky for long enough to hit a reconnection", async (t) => {
  const flaky = (shape: Shape) =>
    draw(shape).filter(
      ({ steps: [first, hold] }) => first?.fault === "lose-responses" && hold?.after === "6s..12s",
    ).length;

  t.ok(flaky(application) > 20);
  t.equal(flaky({ ...application, roles: { api: nodes } }), 0);
});

t.test("in some boots of an application, no restart repairs an earlier episode", async (t) => {
  const calm = (shape: Shape) =>
    Array.from({ length: 12 }, (_, seed) => drawBoot({ shape, workload: {} }, {}, seed)).filter(
      ({ value }) => !/"situation".*"kill/.test(JSON.stringify(value)),
    );
  const counts = calm(application).map(({ episodeCount }) => episodeCount);

  t.ok(counts.length > 0 && counts.length < 8);
  t.ok(Math.min(...counts) > 50);
  t.notOk(calm(cluster).some(({ value }) => !JSON.stringify(value).includes("overlap")));
});

t.test("a data store is never killed, and an excluded service is spared", async (t) => {
  const faults = faultsIn(draw(application));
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
  const counts = draw(application).map((plot) => stopsOfStore(plot).length);
  t.equal(Math.max(...counts), 1, "a second signal could reach it while it starts");
  t.same(on("ui"), []);
});

t.test("with `restartAll: false`, an episode stops one service", async (t) => {
  const plots = draw({ ...application, allowsRestartAll: false });
  const stopsIn = (plot: Plot) =>
    faultsIn([plot]).filter(({ fault = "" }) => /kill|pause/.test(fault));

  t.equal(Math.max(...plots.map((plot) => stopsIn(plot).length)), 1);
});

t.test("an operator's action needs its key under `maintenance`", async (t) => {
  const actionsOf = (keys: Partial<Shape>) =>
    faultsIn(draw({ ...cluster, spares: ["n4"], ...keys })).filter(({ fault = "" }) =>
      /membership|upgrade|admin/.test(fault),
    );
  const namesOf = (keys: Partial<Shape>) =>
    [...new Set(actionsOf(keys).map(({ as, to, order }) => as ?? to ?? order))].sort().join(" ");
  const forGood = { membership: true, upgrade: { to: "next", rollback: false } };

  t.equal(namesOf({}), "");
  t.same(draw({ ...cluster, maintenance: { membership: false, admin: [] } }), draw(cluster));
  t.equal(namesOf({ maintenance: { admin: ["compact"] } }), "compact");
  t.equal(namesOf({ maintenance }), "added compact next removed replaced");
  t.equal(namesOf({ maintenance: forGood }), "next removed");
  t.notOk(
    actionsOf({ maintenance: forGood, allowsRestartAll: false }).some((one) => one.background),
  );
});

t.test("without failover, only a follower leaves", async (t) => {
  const plots = draw({ ...cluster, roles, spares: ["n4"], maintenance, hasFailover: false });
  const leaving = faultsIn(plots).filter(({ as }) => as === "removed" || as === "replaced");

  t.same([...new Set(leaving.map(({ nodes }) => nodes))], ["follower"]);
});

import t from "tap";
import { faultRecords } from "../../../nemesis/verdict/fault-records.ts";
import { type Control, type Done, type Link, linkKey } from "../../interfaces/control.ts";
import type { NodeName } from "../../interfaces/node-env.ts";
import { oneGroup } from "../../interfaces/topology.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
import {
  type Absence,
  type CorePlan,
  describeAway,
  drawCore,
  drawEarlyCore,
  isDisturbed,
  isolateCore,
  reunite,
} from "./liveness-core.ts";

const nodes = ["n1", "n2", "n3", "n4", "n5"];

t.test("a core is at least a majority, and never includes a node that lost its data", async (t) => {
  const plans = Array.from({ length: 200 }, (_, seed) =>
    drawCore(oneGroup(nodes), new Set(["n2"]), createRng(seed)),
  );

  for (const { core, away } of plans) {
    t.ok(core.length >= 3 && !core.includes("n2"));
    t.same([...core, ...away].sort(), nodes, "who is not in it is away");
  }
  const whole = plans.filter(({ core }) => core.length === 4).length;
  t.ok(whole > 60 && whole < 140, "everyone who can be asked, every second time");
  t.ok(new Set(plans.map(({ core }) => core.join())).size > 4, "else another one each time");
});

t.test("if only a bare majority is left, it is the core", async (t) => {
  const lost = new Set(["n1", "n5"]);
  const plan = drawCore(oneGroup(nodes), lost, createRng(1));
  t.match(plan, { core: ["n2", "n3", "n4"], away: ["n1", "n5"] });
  t.notOk(isDisturbed(plan), "who has lost its data is stopped in any case");
  t.equal(describeAway(plan), "n1 was down for good, n5 was down for good");
  t.equal(
    describeAway({ ...plan, lost: new Set(["n1"]), absence: "only-sends" }),
    "n1 was down for good, n5 was heard by them and heard none of them",
  );
  t.equal(describeAway({ ...plan, away: [] }), null);
});

t.test("an early core is a majority whether or not a membership change took effect", async (t) => {
  const seven = [...nodes, "n6", "n7"];
  const records = faultRecords(
    [{ away: ["n1"] }, { retired: ["n2"] }].map((effect, at) => {
      return { process: "nemesis", f: "inject", time: 0, value: { id: `fault-${at}`, effect } };
    }),
  );
  for (let seed = 0; seed < 10; seed++) {
    const { core } = drawEarlyCore(oneGroup(seven), records, createRng(seed));
    t.match([core.length, core[0], core.includes("n2")], [5, "n1", false]);
  }
  t.equal(drawEarlyCore(oneGroup(seven), [], createRng(1)).core.length, 4);
});

/** Returns the calls that `play` makes on a cluster's control, in order. */
function callsOf(play: (control: Control, done: Done) => void): string[] {
  const calls: string[] = [];
  const node = (what: string) => (name: NodeName, done: Done) => {
    calls.push(`${what} ${name}`);
    done(null);
  };
  const links = (what: string) => (cut: readonly Link[], done: Done) => {
    calls.push(`${what} ${cut.map(linkKey).sort().join(" ")}`.trim());
    done(null);
  };
  const control: Partial<Control> = {
    nodes,
    kill: node("kill"),
    start: node("start"),
    cut: links("cut"),
    join: links("join"),
  };
  play(control as Control, () => undefined);
  return calls;
}

t.test("nodes outside the core are stopped or cut off, as the plan specifies", async (t) => {
  const plan = (absence: Absence): CorePlan => ({
    core: ["n1", "n2", "n3"],
    away: ["n4", "n5"],
    lost: new Set(["n5"]),
    absence,
  });
  const starts = (...names: string[]) => names.map((name) => `start ${name}`);
  const [hears, sends] = [
    "n1>n4 n1>n5 n2>n4 n2>n5 n3>n4 n3>n5",
    "n4>n1 n4>n2 n4>n3 n5>n1 n5>n2 n5>n3",
  ];
  const isolated = (absence: Absence) =>
    callsOf((control, done) => isolateCore(plan(absence), control, done));

  t.same(isolated("stopped"), ["kill n4", "kill n5", "cut", ...starts("n1", "n2", "n3")]);
  const up = starts("n1", "n2", "n3", "n4");
  t.same(isolated("only-sends"), ["kill n5", `cut ${hears}`, ...up]);
  t.same(isolated("only-hears"), ["kill n5", `cut ${sends}`, ...up]);
  t.same(isolated("cut-off"), [
    "kill n5",
    `cut ${[...hears.split(" "), ...sends.split(" ")].sort().join(" ")}`,
    ...up,
  ]);
  t.ok(isDisturbed(plan("only-sends")));
  t.notOk(isDisturbed(plan("stopped")));
  t.same(
    callsOf((control, done) => reunite(plan("only-sends"), control, done)),
    [`join ${hears}`, "start n4"],
  );
});

t.test("a core has a quorum of every group", async (t) => {
  const topology = {
    groups: [
      ...oneGroup(["n1", "n2", "n3"]).groups,
      { name: "other", nodes: ["n4", "n5"], quorum: 1 },
    ],
  };
  for (let seed = 0; seed < 20; seed++) {
    t.match(
      drawCore(topology, new Set(), createRng(seed)).core.join(""),
      /^(n[123]){2,3}(n[45])+$/,
    );
    t.match(drawEarlyCore(topology, [], createRng(seed)).core.join(""), /^(n[123]){2}n[45]$/);
  }
});

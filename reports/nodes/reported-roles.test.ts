import { join } from "node:path";
import type { Op } from "porcupine-ts";
import { formatOp } from "porcupine-ts/internal";
import t from "tap";
import { sentenceFor } from "../explanation/run-sentence.ts";
import { leaderChanges } from "../page/timeline/lanes/leader-changes.ts";
import type { FaultResult } from "../result.ts";
import { isolated, ops, pieces, second } from "../testing/sentence-pieces.ts";
import { faultBands } from "./fault-bands.ts";
import { nodeLanes } from "./node-lanes.ts";
import { readNemesisLines } from "./read-recordings.ts";
import { reportedRoles } from "./reported-roles.ts";

function role(time: number, node: string, role: string, term?: number): Op {
  const value = { node, role, ...(term !== undefined && { term }) };
  return { index: 0, time, process: "nemesis", type: "info", f: "role", value };
}

function lanes(lines: readonly Op[], faults: readonly FaultResult[] = []) {
  return nodeLanes(["n1", "n2"], {}, faultBands(faults, 100), 100, [], {}, reportedRoles(lines));
}

t.test("roles are read from a history file, and malformed lines are ignored", async (t) => {
  const lines = [role(5, "n1", "leader", 3), ...ops, { ...role(6, "", ""), value: 7 }].map(
    formatOp,
  );
  const folder = t.testdir({ "history.jsonl": `${lines.join("\n")}\n{"f":"role","val` });
  t.same(
    [...(await readNemesisLines(join(folder, "history.jsonl"))).roles],
    [["n1", [{ at: 5, role: "leader", term: 3 }]]],
  );
});

t.test("two nodes may both be drawn as the leader, without a term", async (t) => {
  const found = lanes([
    role(0, "n1", "leader"),
    role(40, "n2", "leader"),
    role(60, "n1", "follower"),
  ]);
  t.same(
    found.map(({ roles }) => roles.map(({ from, to, role, term }) => [from, to, role, term])),
    [
      [
        [0, 60, "leader", null],
        [60, 100, "follower", null],
      ],
      [[40, 100, "leader", null]],
    ],
  );
  t.same(
    leaderChanges(found).map(({ label }) => label),
    ["n1 leads", "n2 leads"],
  );
});

t.test("a role is interrupted by a restart that the sampling missed", async (t) => {
  const kill = {
    ...isolated,
    fault: "kill",
    effect: { down: ["n1"] },
    injectedAt: 20,
    healedAt: 30,
  };
  t.same(
    lanes([role(0, "n1", "follower")], [kill])[0]?.roles.map(({ from, to }) => [from, to]),
    [
      [0, 20],
      [30, 100],
    ],
  );
});

t.test("a leader that responds again is a change only if another took over", async (t) => {
  const silence = [role(0, "n1", "leader"), role(10, "n1", "unknown"), role(30, "n1", "leader")];
  const times = (lines: readonly Op[]) => leaderChanges(lanes(lines)).map(({ at }) => at);
  t.same(times(silence), [0]);
  t.same(times([...silence, role(20, "n2", "leader")]), [0, 20, 30]);
});

t.test("the summary gives the role that the serving node had reported", async (t) => {
  const sentence = (...roles: Op[]) => sentenceFor({ ...pieces, ops: [...roles, ...ops] });
  const n2 = role(second, "n2", "leader", 4);
  t.match(sentence(n2), /; n2 had last reported the role leader \(term 4\)\.$/);
  t.match(
    sentence(n2, role(11 * second, "n1", "leader")),
    /; n2 and n1 both claimed to be the leader\.$/,
  );
  t.equal(sentence(n2, role(11 * second, "n2", "unknown")), sentence());
});

import t from "tap";
import { checker } from "../checkers/order/linearizable.ts";
import { inTurn, type Turn } from "../testing/in-turn.ts";
import { unlimited } from "../testing/script.ts";
import { checkForGroups } from "./groups.ts";
import type { Op } from "./history.ts";

/** Checks the reads of `strong`, which are the clients with these numbers. Each turn has its own client. */
function check(strong: number[], ...turns: Turn[]) {
  const members = turns.map((_, process) => {
    const value = { name: strong.includes(process) ? "strong" : "weak", process };
    return { process: "nemesis", type: "info", f: "group", time: 0, value };
  });
  const ops = [...members, ...inTurn(...turns)].map((op, index) => ({ ...op, index }) as Op);
  const options = { model: "cas-register", groups: ["strong"] };
  return checkForGroups(ops, options, (own) => checker.check(own, options, unlimited));
}

const writes: Turn[] = [1, 2].map((given) => ({ f: "write", given }));
const read = (value: number): Turn => ({ f: "read", value });

t.test("sees the writes of all groups, and the reads of its own", async (t) => {
  t.match(check([3], ...writes, read(1), read(2)), {
    verdict: /^valid/,
    accounting: { examined: 3, skipped: { "in-other-groups": 1 } },
  });
  t.match(check([2], ...writes, read(1)), { verdict: "invalid", anomalies: [{ operation: 7 }] });
  t.equal(check([0, 1], ...writes, read(2)).verdict, "vacuous");
});

t.test("a rejection is a read of its group, but a success is everyone's write", async (t) => {
  const rejected: Turn = { f: "cas", given: [2, 3], type: "fail", error: "ErrVersion" };
  t.equal(check([3], ...writes, rejected, read(2)).verdict, "valid");
  t.equal(check([2, 3], ...writes, rejected, read(2)).verdict, "invalid");
  t.equal(check([3], ...writes, { f: "cas", given: [1, 3] }, read(3)).verdict, "invalid");
});

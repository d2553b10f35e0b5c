import t from "tap";
import { exitCodeOfPairs } from "./durability-pairs.ts";

function codeOf(found: number, validControls: number): number {
  const none = { valid: 0, invalid: 0, problem: null };
  const bug = { ...none, invalid: found, undecided: 5 - found };
  const control = { ...none, valid: validControls, undecided: 5 - validControls };
  return exitCodeOfPairs([{ name: "log/power-loss", bug, control }], 5);
}

t.test("undecided runs count against a pair", async (t) => {
  t.same([codeOf(4, 5), codeOf(3, 5), codeOf(5, 4)], [0, 1, 1]);
});

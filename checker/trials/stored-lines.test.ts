import t from "tap";
import type { TrialLine } from "./lines.ts";
import { doubtsIn, upgradeTrial } from "./stored-lines.ts";

function kindOf(facts: object): string | undefined {
  const line = {
    trace: [{ who: "edit", text: "INSERT INTO tags", facts }],
  } as unknown as TrialLine;
  return upgradeTrial(line).trace?.[0]?.facts?.failureKind;
}

t.test("a failed call of an earlier release gets the kind of its error", async (t) => {
  t.equal(kindOf({ failure: "unique violation (23505)" }), "unique violation");
  t.equal(kindOf({ failure: "error (BUSY)" }), "error");
  t.equal(kindOf({ failure: "status 502" }), "error");
  t.equal(kindOf({ failure: "a new text", failureKind: "deadlock" }), "deadlock");
  t.equal(kindOf({}), undefined);
});

t.test("a doubt of an earlier release gets its code", async (t) => {
  const doubts = [
    "the application did not boot again: no health",
    "sums printed 3. No race or fault accounts for that. Make the command print a unique value",
    "the stand-in bank may have missed effects, because a request fit no route",
  ];
  const codesOf = (more: object) =>
    doubtsIn({ skipped: {}, doubts, ...more }).map(({ code }) => code);

  t.same(codesOf({}), ["cut-short", "unexplained-check", "missed-effects"]);
  t.equal(codesOf({ doubtCodes: ["missed-effects"] })[0], "missed-effects");
});

import t from "tap";
import type { TrialLine } from "./lines.ts";
import { upgradeTrial } from "./stored-lines.ts";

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

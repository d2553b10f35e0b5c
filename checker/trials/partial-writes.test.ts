import t from "tap";
import { failedOperation } from "./partial-writes.ts";

function blamed(...outcomes: string[]) {
  const trial = { calls: outcomes.map((outcome, slot) => ({ outcome, slot })) };
  return failedOperation(trial as never, { operations: ["import", "pay"] } as never);
}

t.equal(blamed("ok", "error"), "pay");
t.equal(blamed("ok", "ok"), undefined);
t.equal(blamed("error", "error"), undefined, "either may be incomplete");

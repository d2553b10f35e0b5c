import { type FastDecision, type FastPath, invalid } from "../../../contracts/fast-path.ts";
import { type Operations, outcomes } from "../../../history/operations.ts";
import { type Moment, orderOf } from "../moments.ts";
import { TokensGranted } from "./tokens-granted.ts";
import { TokensWritten } from "./tokens-written.ts";

/**
 * Decides `fenced-lock`. Granting tokens and accepting writes are independent, so the history has an order iff each of the two
 * halves has one (Herlihy & Wing 1990: linearizability is local).
 *
 * Left to the search: the cases that `TokensWritten` leaves undecided.
 */
export const fastPath: FastPath = {
  name: "tokens",
  prepare: (operations) => (rows) => decide(operations, rows),
};

function decide(operations: Operations, rows: Int32Array): FastDecision | null {
  const [granted, written] = [new TokensGranted(operations), new TokensWritten(operations)];
  const core = granted.solve(rows);
  if (core !== null) return invalid(core);
  const failure = written.solve(rows);
  if (failure === "undecided") return null;
  if (failure !== null) return invalid(failure.core);
  const witness = (): Int32Array => {
    const moments = new Map<number, Moment>();
    granted.moments(moments);
    written.moments(moments);
    return orderOf(rows, (row) => {
      const known = moments.get(row);
      if (known !== undefined) return known;
      // Rejections that observed nothing.
      if (operations.outcome[row] !== outcomes.refused) return null;
      return { row, time: operations.call[row] ?? 0, version: -1, isWrite: false };
    });
  };
  return { verdict: "valid", witness };
}

import type { Op } from "../history/history.ts";
import {
  countUpTo,
  epochOf,
  eventsOf,
  lastUpTo,
  observationsOf,
  type ZnodeHistory,
} from "./answers.ts";
import type { Contradiction } from "./contradiction.ts";

/**
 * Checks that an ephemeral znode disappears within a bound after its session was dropped or notified of its expiry. A new
 * leader resets every session's timeout, so only the time between two writes of one epoch counts.
 */
export function* checkExpiry(
  ops: readonly Op[],
  { answers, written }: ZnodeHistory,
  withinMs: number,
): Generator<Contradiction> {
  const ends = endsOfSessions(ops);
  for (const wrong of answers) {
    const owner = String(wrong.told.owner);
    const endedNs = ends.get(owner);
    if (endedNs === undefined) continue;
    const last = lastUpTo(written, wrong.zxid);
    const first = last && written[countUpTo(written, epochOf(last.zxid) * 2 ** 32)];
    if (last === undefined || first === undefined) continue;
    if (last.call.time - Math.max(endedNs, first.end.time) <= withinMs * 1e6) continue;
    ends.delete(owner);
    const others = written
      .filter(({ key, session }) => key === wrong.key && session === owner)
      .slice(-1);
    const ago = ((wrong.call.time - endedNs) / 1e9).toFixed(1);
    const why = `saw an ephemeral znode of session ${owner}, which had ended ${ago} s earlier`;
    yield { kind: "wrong-ephemeral", wrong, others, why };
  }
}

/** Nanoseconds, by session. */
function endsOfSessions(ops: readonly Op[]): Map<string, number> {
  const ends = new Map<string, number>();
  for (const op of ops) {
    const { session } = observationsOf(op);
    if (op.f === "drop-session" && op.type === "ok" && session != null)
      ends.set(String(session), op.time);
    for (const event of eventsOf(op)) {
      if (event.type === "expired" && event.session != null)
        ends.set(String(event.session), op.time);
    }
  }
  return ends;
}

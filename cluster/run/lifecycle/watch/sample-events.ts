import { oncePerMsOf } from "../../../../nemesis/plan/triggers.ts";
import type { Clock } from "../../../interfaces/node-env.ts";
import type { ProtocolTrigger } from "../../../interfaces/run-events.ts";
import type { Rng } from "../../../interfaces/utilities/rng.ts";

// A trigger starts a fault when something happens. A protocol event is a step of a simulated node, such as a vote. Each kind of
// event gains one credit per period. An event spends a third of that kind's credit, and fires with the spent amount as its
// chance.

/** An event spends only this part of its kind's credit, so that the later events of a burst get turns too. */
const spent = 1 / 3;
/** Keeps the chance at one half or less, so that not all entries react to the same rare event. */
const creditMax = 1.5;

/**
 * Returns a function that says whether an event fires the trigger. Each kind fires at most about once per period, however often
 * it happens, because a uniform sample would be nearly all heartbeats.
 */
export function sampleEvents(
  trigger: ProtocolTrigger,
  clock: Pick<Clock, "now">,
  rng: Rng,
): (kind: string) => boolean {
  const { events } = trigger;
  const periodNs = oncePerMsOf(trigger) * 1e6;
  const startNs = clock.now();
  const accounts = new Map<string, { credit: number; atNs: number } | null>();
  return (kind) => {
    let account = accounts.get(kind);
    if (account === undefined) {
      account = events?.includes(kind) === false ? null : { credit: 0, atNs: startNs };
      accounts.set(kind, account);
    }
    if (account === null) return false;
    if (periodNs === 0) return true;
    const nowNs = clock.now();
    const credit = Math.min(creditMax, account.credit + (nowNs - account.atNs) / periodNs);
    account.credit = credit * (1 - spent);
    account.atNs = nowNs;
    return rng.uint32() < credit * spent * 2 ** 32;
  };
}

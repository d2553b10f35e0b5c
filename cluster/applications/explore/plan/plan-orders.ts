// A forced order holds one actor of a race at a call while the other runs. The tier `durable` holds the calls that make a change
// visible, `shared` the other calls on data that both use, and `other` the rest. `unforced` races have no hold.
import type { PlannedPair } from "porcupine-ts/internal";
import { orderName, roleOf, type Schedule } from "porcupine-ts/internal";
import type { NumberedCall } from "../calls/profile.ts";
import { isCommit, isWrite, startOfTransaction, usesWritesOf } from "./conflicts.ts";
import { ranks } from "./plan-faults.ts";

/** Every pair finishes a tier before any starts the next. A hold at a call that shares nothing rarely adds an order. */
export const tiers = { durable: 0, shared: 1, unforced: 2, other: 3 } as const;

type PlannedHold = { readonly call: NumberedCall; readonly tier: number; readonly isAfter?: true };

export type PlannedOrder = {
  readonly name: string;
  readonly schedule: Schedule;
  readonly rank: number;
};

/** A shared variable can be set and used around any call, so a few evenly spaced holds come first. */
const spreadCount = 4;

/** One order for each call at which an actor can be held. `calls` are those of both actors, and `tested` held in earlier runs. */
export function planOrders(
  pair: PlannedPair,
  calls: readonly (readonly NumberedCall[])[],
  tested: readonly string[] = [],
): PlannedOrder[] {
  const [one, other] = pair.operations;
  const heldCount = one === other || pair.scenario === "early" ? 1 : 2;
  return calls.slice(0, heldCount).flatMap((all, slot) => {
    // A hold before `BEGIN` equals one before the next call.
    const own = all.filter(({ kind }) => kind !== "boundary");
    return holdsOf(pair, slot, own, calls[1 - slot] ?? all).map(({ call, tier, isAfter }) => {
      const { caller, callee, occurrence } = call;
      const hold = { caller, callee, call: call.name, occurrence, ...(isAfter && { isAfter }) };
      const schedule = { order: `${slot}${1 - slot}`, hold };
      const name = orderName(pair, schedule);
      const age = tested.indexOf(name) / tested.length;
      return { name, schedule, rank: age >= 0 ? ranks.tested + age : tier };
    });
  });
}

/**
 * The call at which to hold an actor whose held commit has blocked the other. Only a hold before the transaction lets the other
 * finish between that transaction and what the actor read earlier. Undefined if it has read nothing that the other writes.
 */
export function holdBeforeLocks(
  own: readonly NumberedCall[],
  held: number,
  others: readonly NumberedCall[],
): NumberedCall | undefined {
  if (!isCommit(own[held])) return undefined;
  const start = startOfTransaction(own, held);
  return own.slice(0, start).some((call) => usesWritesOf(call, others)) ? own[start] : undefined;
}

/** A scenario leaves out the last tier, because there are many more of them than plain pairs. */
function holdsOf(
  pair: PlannedPair,
  slot: number,
  own: readonly NumberedCall[],
  others: readonly NumberedCall[],
): PlannedHold[] {
  const all = own.map((call) => ({ call, tier: tierOf(call, others) }));
  if (pair.scenario === undefined) return all;
  if (pair.scenario === "apart") {
    const partOf = (at: number) => Math.floor((at * spreadCount) / own.length);
    return all.map(({ call, tier }, at) => ({
      call,
      tier: partOf(at) === partOf(at + 1) ? Math.min(tier, tiers.shared) : tiers.durable,
    }));
  }
  const near = all.filter(({ tier }) => tier < tiers.other);
  if (pair.scenario !== "read" && pair.scenario !== "early") return near;
  // Another actor sees only what a write has committed.
  if (roleOf(pair, slot) === "write") return near.filter(({ call }) => call.kind === "write");
  // A cache in memory is filled after the last query. A hold before the first one is the serial order.
  const last = near.findLast(({ call }) => call.kind === "read");
  return [
    ...near.filter(({ call }) => call !== own[0]),
    ...(last ? [{ ...last, isAfter: true as const }] : []),
  ].map((hold) => ({ ...hold, tier: tiers.durable }));
}

function tierOf(call: NumberedCall, others: readonly NumberedCall[]): number {
  const isShared = usesWritesOf(call, others);
  // A write that changes nothing and shares nothing may be the poll of a worker.
  if (call.kind === "write" && (isShared || !call.isEmpty)) return tiers.durable;
  const isRead = isWrite(call) && others.some((one) => usesWritesOf(one, [call]));
  return isShared || isRead ? tiers.shared : tiers.other;
}

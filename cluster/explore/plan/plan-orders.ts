import type { PlannedPair } from "porcupine-ts";
import { orderName, type Schedule } from "porcupine-ts/internal";
import type { NumberedCall } from "../calls/own-calls.ts";
import { isWrite, usesWritesOf } from "./conflicts.ts";
import { ranks } from "./plan-faults.ts";

/** Every pair finishes a tier before any starts the next. A hold at a call that shares nothing rarely adds an order. */
export const tiers = { durable: 0, shared: 1, unforced: 2, other: 3 } as const;

export type PlannedOrder = {
  readonly name: string;
  readonly schedule: Schedule;
  readonly rank: number;
};

/** One order for each call at which an actor can be held. `calls` are those of both actors, and `tested` held in earlier runs. */
export function planOrders(
  pair: PlannedPair,
  calls: readonly (readonly NumberedCall[])[],
  tested: readonly string[] = [],
): PlannedOrder[] {
  const [one, other] = pair.operations;
  return calls.slice(0, one === other ? 1 : 2).flatMap((own, slot) =>
    own
      // A hold before `BEGIN` equals one before the next call.
      .filter(({ kind }) => kind !== "boundary")
      .map((call): PlannedOrder => {
        const { caller, callee, occurrence } = call;
        const hold = { caller, callee, call: call.name, occurrence };
        const schedule = { order: `${slot}${1 - slot}`, hold };
        const name = orderName(pair, schedule);
        const age = tested.indexOf(name) / tested.length;
        const rank = age >= 0 ? ranks.tested + age : tierOf(call, calls[1 - slot] ?? own);
        return { name, schedule, rank };
      }),
  );
}

function tierOf(call: NumberedCall, others: readonly NumberedCall[]): number {
  const isShared = usesWritesOf(call, others);
  // A write that changes nothing and shares nothing may be the poll of a worker.
  if (call.kind === "write" && (isShared || !call.isEmpty)) return tiers.durable;
  const isRead = isWrite(call) && others.some((one) => usesWritesOf(one, [call]));
  return isShared || isRead ? tiers.shared : tiers.other;
}

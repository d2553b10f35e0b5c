// A batch is the trials of one pair that are observed together. Its controls come both before and after its races, so that
// anything which changes with a trial's age also varies among the controls.
import type { PlannedPair } from "porcupine-ts";
import type { Rng } from "../../../../cluster/interfaces/utilities/rng.ts";
import type { Action, SentTrial } from "./send-trials.ts";

export const racesPerBatch = 4;

export function controls(orders: readonly string[]): Action[] {
  return orders.map((order) => ({ order, isControl: true }));
}

export function serialOrders({ kind }: PlannedPair): string[] {
  return kind === "retry" ? ["0"] : ["01", "10"];
}

/** Each call goes first twice: once with no lead, and once with a part of its usual time. A retry also follows the response. */
export function races(pair: PlannedPair, earlier: readonly SentTrial[], rng: Rng): Action[] {
  const usualMs = (slot: string): number => {
    const own = earlier.filter(({ action }) => action.order.startsWith(slot));
    return Math.min(...own.map(({ first }) => first?.tookMs ?? Infinity));
  };
  const withLead = (order: "01" | "10"): Action => {
    const offsetMs = Math.floor((usualMs(order.charAt(0)) * rng.int(5, 80)) / 100);
    return { order, isControl: false, offsetMs };
  };
  return [
    { order: "01", isControl: false, offsetMs: 0 },
    { order: "10", isControl: false, offsetMs: 0 },
    withLead("01"),
    pair.kind === "retry" ? { order: "01", isControl: false } : withLead("10"),
  ];
}

// The names of forced orders, which reports print and `--only` accepts.
import type { ExplorationLine, PlannedPair, Schedule } from "./lines.ts";

/** Such as `edit+star@star:api:db:COMMIT 91bc:1`. Empty for a schedule without a hold. */
export function orderName(pair: PlannedPair, { order, hold }: Schedule = { order: "" }): string {
  if (hold === undefined) return "";
  const { caller, callee, call, occurrence, isAfter } = hold;
  const parts = [pair.operations[Number(order[0])], caller, callee, call, occurrence];
  return `${pair.name}@${parts.join(":")}${isAfter ? ":after" : ""}`;
}

/** Adds the blocked calls to the name of an order that has happened, so that a replay need not guess them. */
export function exactName(pair: PlannedPair, schedule: Schedule | undefined): string | undefined {
  const { blocked } = schedule?.hold ?? {};
  const ending = blocked?.map((call) => `:blocks:${call}`).join("") || ":free";
  return blocked && orderName(pair, schedule) + ending;
}

/** The reverse of `exactName`. The name may also be that of an order alone. */
export function partsOfName(name: string): { order: string; blocked: string[] | undefined } {
  const [order = "", ...blocked] = name.replace(/:free$/, "").split(":blocks:");
  return { order, blocked: order === name ? undefined : blocked };
}

/** The orders of this pair that `--only` names. It may have the two operations the other way round. */
export function replaysOf(pair: PlannedPair, { replays = [] }: ExplorationLine): string[] {
  const reversed = `${pair.name.split("+").reverse().join("+")}@`;
  return replays
    .map((name) =>
      name.startsWith(reversed) ? `${pair.name}@${name.slice(reversed.length)}` : name,
    )
    .filter((name) => name.startsWith(`${pair.name}@`));
}

import { seenBy } from "./elements.ts";
import type { OperationList, Reason } from "./reason.ts";
import { at, pairs } from "./wording.ts";

/** Explains two reads of a set that each have an element that the other lacks. */
export function reasonOfSet(core: OperationList): Reason {
  for (const [first, second] of pairs(core)) {
    const [one, other] = [new Set(seenBy(first)), new Set(seenBy(second))];
    const mine = [...one].find((element) => !other.has(element));
    const yours = [...other].find((element) => !one.has(element));
    if (mine === undefined || yours === undefined) continue;
    return (
      `a set only grows, but ${at(first)} saw ${mine} and not ${yours}, and ${at(second)} saw ${yours} and ` +
      `not ${mine}`
    );
  }
  return undefined;
}

// Tests after a fault whether background work has resumed. It looks up only new objects, because older ones may be damaged.
import type { CustomOperations } from "../../../../cluster/interfaces/custom-operations.ts";
import type { Routine } from "../../../../nemesis/actor/interpreter.ts";
import type { CalledObject, CalledObjects, MadeCall } from "./called-objects.ts";
import { holdsIn } from "./examine-object.ts";
import type { Ask } from "./lookup-sender.ts";

/** From this check on, earlier steps count if no journey has reached its last step with an `eventually`. */
const idleChecksMax = 5;
const objectsMax = 8;

/** Returns a check whether an object that is first called from now on reaches its final state. */
export function watchNewCalls(
  { byRequest }: CalledObjects,
  operations: CustomOperations,
  isUnproven: (f: string) => boolean,
): (ask: Ask) => Routine<boolean> {
  const knownCount = byRequest.size;
  let idleCount = 0;

  /** The acknowledged calls of an object's latest operation. Empty if nothing says what that operation leaves behind. */
  function latestCalls({ calls, lacks }: CalledObject): MadeCall[] {
    const acknowledged = calls.filter(({ completion }) => completion?.type === "ok" && !lacks);
    return acknowledged.filter(({ f }) => f === acknowledged.at(-1)?.f && !isUnproven(f));
  }

  function isLastChecked(f: string): boolean {
    const steps = operations.get(f)?.journey?.steps ?? [f];
    return f === steps.findLast((one) => operations.get(one)?.eventually && !isUnproven(one));
  }

  return function* (ask) {
    const all = [...byRequest.values()]
      .slice(knownCount)
      .map(latestCalls)
      .filter(({ length }) => length > 0);
    // An early step of a journey may hold without any background work.
    const final = all.filter(([call]) => isLastChecked(call?.f ?? ""));
    if (final.length === 0 && ++idleCount < idleChecksMax) return false;
    // If no journey gets that far, each earlier step must hold. A load that only revisits older objects cannot show progress.
    for (const objects of final.length > 0
      ? [final]
      : Map.groupBy(all, ([call]) => call?.f).values())
      if (!(yield* anyHolds(objects.slice(0, objectsMax), ask))) return false;
    return true;
  };
}

function* anyHolds(objects: readonly MadeCall[][], ask: Ask): Routine<boolean> {
  for (const calls of objects) {
    const seen = yield* ask(calls[0] as MadeCall);
    if (calls.some((call) => holdsIn(seen, call))) return true;
  }
  return false;
}

import { isServed } from "porcupine-ts/internal";
import { plural } from "../../../../reports/wording/describe.ts";
import { objectsOf, writesObjects } from "../../../../workloads/src/clients/application/objects.ts";
import type { ClaimRun, Entry, Family } from "./family.ts";

/** That writes overlapped on one object. A race between two writes cannot show otherwise. */
export const contentionClaims: Family = {
  list: ({ workload, customOperations }) =>
    writesObjects(workload, customOperations) ? [contention] : [],
};

const contention: Entry = {
  id: "load/contention",
  text: "contention",
  need: "optional",
  source: "`collisions`",
  settle(run) {
    const witnesses = countOverlapping(run);
    const advice =
      run.workload.collisions === undefined ? "Set `collisions`" : "Raise `clients` or `rate`";
    return {
      witnesses,
      shown: `${plural(witnesses, "write")} overlapped`,
      lacking: `no two writes overlapped on one object. ${advice}`,
    };
  },
};

/** Only served writes count, because the others may never have reached the object. */
function countOverlapping({ timeline, customOperations }: ClaimRun): number {
  const overlapping = new Set<number>();
  /** Of the writes so far to each object, the one that ended last. */
  const latest = new Map<string, { readonly from: number; readonly to: number }>();
  for (const { call, end } of timeline.exchanges) {
    if (end === null || !isServed(end)) continue;
    for (const object of objectsOf(call, customOperations)) {
      const { from = 0, to = -1 } = latest.get(object) ?? {};
      if (call.index < to) overlapping.add(from).add(call.index);
      if (end.index > to) latest.set(object, { from: call.index, to: end.index });
    }
  }
  return overlapping.size;
}

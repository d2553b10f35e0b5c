import { formatCount, plural } from "../../base/plural.ts";
import type { Budget, Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import type { Operations } from "../../history/operations.ts";
import { elementsRead, SetAudit } from "../evidence/sets/set-audit.ts";
import { SetTimeline } from "../evidence/sets/sets.ts";
import {
  settledOption,
  settledParts,
  settledReads,
  withSettling,
} from "../evidence/settled-reads.ts";
import { timelines } from "../evidence/timelines.ts";

/**
 * Checks a grow-only set, or a list without its order. `add` or `append` adds one element, and `read` returns all of them.
 * Each key is a separate set. The adds must explain every read, and the final reads must be fresh (see `SetAudit`).
 *
 * A key's final reads are those called after every add that returned or, if there are none, its last read. With `settledMs`,
 * they must also be called that long after the last add to any key. `vacuous`: no final read had to list anything.
 */
export const checker: Checker = columnChecker({
  name: "set",
  summary: "the final reads of a set have no lost, duplicated or phantom elements",
  options: { settledMs: settledOption },
  separatesReads: true,
  functions: ["add", "append", "read"],
  parts: (options) => [elementsRead, ...settledParts(options)],
  checkOperations: withSettling(checkSet),
});

/** `isSettled` selects the reads that may count as final. */
export function checkSet(
  operations: Operations,
  { settledMs, ofReplicas }: CheckOptions,
  _budget: Budget,
  isSettled: (row: number) => boolean = settledReads(operations, settledMs),
): CheckResult {
  const audit = new SetAudit(operations, { settledMs, allowsStale: false, ofReplicas });
  let finalReads = 0;
  for (const timeline of timelines(operations)) {
    const set = new SetTimeline(operations, timeline);
    const late = set.reads.filter((read) => (operations.call[read] ?? 0) > set.lastReturn);
    const final = (late.length > 0 ? late : set.reads.slice(-1)).filter(isSettled);
    finalReads += final.length;
    audit.examine(set, final);
  }
  const { judged, acknowledged, recovered } = audit.counts;
  if (audit.due === 0)
    return audit.result("vacuous", "no final read started after an acknowledged add", {
      finalReads,
    });
  const summary = `${formatCount(judged)} of ${plural(acknowledged, "acknowledged element")} checked, none lost; ${plural(recovered, "unacknowledged add")} also took effect`;
  return audit.result("valid", summary, { finalReads });
}

import { formatCount, plural } from "../../base/plural.ts";
import type { Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import type { Operations } from "../../history/operations.ts";
import { quantilesOf } from "../evidence/quantiles.ts";
import { elementsRead, SetAudit } from "../evidence/sets/set-audit.ts";
import { SetTimeline } from "../evidence/sets/sets.ts";
import { timelines } from "../evidence/timelines.ts";

/**
 * Checks a grow-only set using every read, and measures how long elements were stale. The functions are those of `set`. The
 * adds must explain every read. The read that starts last must be fresh (see `SetAudit`), and with `linearizable` every read.
 *
 * A store that still lags at the end of the history looks like a store that lost an element, so let it settle before the last
 * reads. `vacuous`: no read listed an element.
 */
export const checker: Checker = columnChecker({
  name: "set-full",
  summary:
    "checks every read of a set for lost, stale, duplicated and phantom elements, and measures staleness",
  options: {
    linearizable: {
      type: "boolean",
      default: false,
      description: "Whether it is a violation if an acknowledged element becomes visible late.",
    },
  },
  separatesReads: true,
  functions: ["add", "append", "read"],
  parts: () => [elementsRead],
  checkOperations,
});

function checkOperations(operations: Operations, options: CheckOptions): CheckResult {
  const audit = new SetAudit(operations, { allowsStale: options["linearizable"] !== true });
  for (const timeline of timelines(operations)) {
    const set = new SetTimeline(operations, timeline);
    audit.examine(set, set.reads);
  }
  const { stable, stale } = audit.counts;
  const staleMs = quantilesOf(audit.staleMs);
  if (stable === 0) {
    const summary = "no read started after an element was known to be in the set";
    return audit.result("vacuous", summary, { staleMs });
  }
  const worst = staleMs === null ? "" : ` for up to ${Math.round(staleMs.max)} ms`;
  const late = stale === 0 ? "none stale" : `${formatCount(stale)} stale${worst}`;
  const summary = `${plural(stable, "element")} read, none lost, ${late}`;
  return audit.result("valid", summary, { staleMs });
}

import { formatCount, listCounts, plural } from "../../base/plural.ts";
import type { Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import { never, type Operations } from "../../history/operations.ts";
import { describeRow, Findings } from "../evidence/findings.ts";
import { quantilesOf } from "../evidence/quantiles.ts";
import { findImpossible, lastAbsences, SetTimeline } from "../evidence/sets.ts";
import { timelines } from "../evidence/timelines.ts";

/**
 * Checks a grow-only set using every read, and tracks each element over time. The functions are those of `set`: `add` (or
 * `append`) and `read`. Each key is a separate set.
 *
 * An element is *known* once its add was acknowledged or a read that lists it returned. Every read called after that must list
 * it. If a read does not, the element is `lost` if every read that lists it had returned by then. Otherwise it is `stale`, at
 * least from when it was known until the call of the last read that lacks it. `stable`: some read lists it and it is not lost.
 * `neverRead`: it was acknowledged, and no read was called afterwards.
 *
 * `invalid`: an element is lost, listed more often than it was added, listed before any add of it, or (with `linearizable`)
 * stale. A store that still lags at the end of the history looks like a store that lost an element, so let it settle before
 * the last reads. `vacuous`: no read could have shown or lacked a known element. Runs in time linear in the operations and the
 * listed elements.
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
  required: [],
  functions: ["add", "append", "read"],
  checkOperations,
});

const nsPerMs = 1_000_000;

class Counts {
  attempts: number = 0;
  acknowledged: number = 0;
  stable: number = 0;
  stale: number = 0;
  lost: number = 0;
  neverRead: number = 0;
  recovered: number = 0;
  duplicated: number = 0;
  phantom: number = 0;
}

function checkOperations(operations: Operations, options: CheckOptions): CheckResult {
  const isStrict = options["linearizable"] === true;
  const findings = new Findings();
  const counts = new Counts();
  const staleMs: number[] = [];
  for (const timeline of timelines(operations)) {
    const set = new SetTimeline(operations, timeline);
    if (!set.isSet) continue;
    const impossible = findImpossible(operations, set, set.reads, findings);
    counts.duplicated += impossible.duplicated;
    counts.phantom += impossible.phantom;
    classify(operations, set, { counts, staleMs, findings, isStrict });
  }
  const { acknowledged, stable, lost, stale, duplicated, phantom } = counts;
  const totals = findings.totals(counts.neverRead === 0);
  const stats = { ...counts, staleMs: quantilesOf(staleMs), ...totals };
  const wrong = listCounts({ lost, stale, duplicated, phantom });
  const [first] = findings.anomalies;
  if (first !== undefined) {
    const summary = `${wrong} among ${plural(acknowledged, "acknowledged element")}; op ${first.operation}: expected ${first.expected}`;
    return { verdict: "invalid", summary, anomalies: findings.anomalies, stats };
  }
  if (stable === 0) {
    const summary = "no read started after an element was known to be in the set";
    return { verdict: "vacuous", summary, anomalies: [], stats };
  }
  const worst = stats.staleMs === null ? "" : ` for up to ${Math.round(stats.staleMs.max)} ms`;
  const late = stale === 0 ? "none stale" : `${formatCount(stale)} stale${worst}`;
  const summary = `${plural(stable, "element")} read, none lost, ${late}; ${plural(counts.neverRead, "acknowledged element")} had no later read`;
  return { verdict: "valid", summary, anomalies: [], stats };
}

type Tally = {
  readonly counts: Counts;
  readonly staleMs: number[];
  readonly findings: Findings;
  readonly isStrict: boolean;
};

function classify(operations: Operations, set: SetTimeline, tally: Tally): void {
  const { call, return: returned, callTime, returnTime } = operations;
  const { counts, staleMs, findings, isStrict } = tally;
  const { knownBy, presentAt } = sightings(operations, set);
  const absentAt = lastAbsences(operations, set, { reads: set.reads, knownBy });
  for (let element = 0; element < absentAt.length; element++) {
    const known = knownBy[element] ?? -1;
    const isAcknowledged = (set.acknowledged[element] ?? -1) >= 0;
    if ((set.firstAdd[element] ?? -1) < 0) continue;
    counts.attempts++;
    if (isAcknowledged) counts.acknowledged++;
    if (known < 0) continue;
    const [absent = -1, present = -1] = [absentAt[element], presentAt[element]];
    if (!isAcknowledged) counts.recovered++;
    if (absent < 0 && present < 0) counts.neverRead++;
    else if (absent < 0) counts.stable++;
    if (absent < 0) continue;
    const isLost = present < 0 || (returned[present] ?? never) < (call[absent] ?? 0);
    if (isLost && isAcknowledged) findings.addLostWrites(1, operations.key[absent]);
    if (isLost) counts.lost++;
    else {
      counts.stable++;
      counts.stale++;
      staleMs.push(((callTime[absent] ?? NaN) - (returnTime[known] ?? NaN)) / nsPerMs);
      if (!isStrict) continue;
    }
    findings.addAt(operations, absent, () => ({
      kind: isLost ? "lost-write" : "stale-read",
      related: isLost ? [set.firstAdd[element] ?? -1, known] : [known, present],
      expected: `${set.elements.text(element)}, which was already in the set (${describeRow(operations, known)})`,
    }));
  }
}

type Occurrences = {
  /** The row of the add or read whose return first made the element known; -1 for none. */
  readonly knownBy: Int32Array;
  /** Row of the read that lists it and returned last; -1 for none. */
  readonly presentAt: Int32Array;
};

function sightings({ return: returned }: Operations, set: SetTimeline): Occurrences {
  for (const read of set.reads) set.listAt(read);
  const knownBy = Int32Array.from(set.acknowledged);
  const presentAt = new Int32Array(knownBy.length).fill(-1);
  for (const read of set.reads) {
    const at = returned[read] ?? never;
    for (const element of set.listAt(read)) {
      const known = knownBy[element] ?? -1;
      const present = presentAt[element] ?? -1;
      if (known < 0 || at < (returned[known] ?? never)) knownBy[element] = read;
      if (present < 0 || at > (returned[present] ?? never)) presentAt[element] = read;
    }
  }
  return { knownBy, presentAt };
}

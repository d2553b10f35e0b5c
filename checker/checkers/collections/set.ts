import { formatCount, listCounts, plural } from "../../base/plural.ts";
import type { Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import { never, type Operations } from "../../history/operations.ts";
import { describeRow, Findings } from "../evidence/findings.ts";
import { findImpossible, lastAbsences, SetTimeline } from "../evidence/sets.ts";
import { settledOption, settledReads } from "../evidence/settled-reads.ts";
import { timelines } from "../evidence/timelines.ts";

/**
 * Checks a grow-only set by its final reads. `add` adds one element and `read` returns all of them. `append` counts as `add`,
 * so lists can be checked too. Each key is a separate set.
 *
 * A key's final reads are those called after every add that returned or, if there are none, its last read. `invalid`: a final
 * read lacks an element acknowledged before its call (`lost` if the last final read lacks it, otherwise `stale`), lists one
 * more often than it was added (`duplicated`; all `add`s count as one, but each `append` counts), or lists one that had not
 * been added yet (`phantom`; a failed add adds nothing). An add of unknown outcome may be present (`recovered`) or absent.
 * `vacuous`: no acknowledged element was looked for. With `settledMs`, only reads called at least that long after the last add
 * to any key count, which gives a lagging store time to catch up.
 */
export const checker: Checker = columnChecker({
  name: "set",
  summary: "the final reads of a set have no lost, duplicated or phantom elements",
  options: { settledMs: settledOption },
  required: [],
  functions: ["add", "append", "read"],
  checkOperations,
});

class Counts {
  attempts: number = 0;
  acknowledged: number = 0;
  finalReads: number = 0;
  judged: number = 0;
  lost: number = 0;
  stale: number = 0;
  duplicated: number = 0;
  phantom: number = 0;
  recovered: number = 0;
}

function checkOperations(operations: Operations, options: CheckOptions): CheckResult {
  const findings = new Findings();
  const counts = new Counts();
  const isSettled = settledReads(operations, options["settledMs"]);
  for (const timeline of timelines(operations)) {
    const set = new SetTimeline(operations, timeline);
    if (set.isSet) judge(operations, { set, isSettled, findings, counts });
  }
  const { judged, lost, stale, duplicated, phantom, recovered, acknowledged } = counts;
  const wrong = listCounts({ lost, stale, duplicated, phantom });
  const [first] = findings.anomalies;
  const stats = { ...counts, ...findings.totals(judged === acknowledged) };
  if (first !== undefined) {
    const summary = `${wrong} among ${plural(acknowledged, "acknowledged element")}; op ${first.operation}: expected ${first.expected}`;
    return { verdict: "invalid", summary, anomalies: findings.anomalies, stats };
  }
  if (judged === 0) {
    const summary = "no final read started after an acknowledged add";
    return { verdict: "vacuous", summary, anomalies: [], stats };
  }
  const summary = `${formatCount(judged)} of ${plural(acknowledged, "acknowledged element")} checked, none lost; ${plural(recovered, "unacknowledged add")} also took effect`;
  return { verdict: "valid", summary, anomalies: [], stats };
}

type Subject = {
  readonly set: SetTimeline;
  readonly isSettled: (row: number) => boolean;
  readonly findings: Findings;
  readonly counts: Counts;
};

function judge(operations: Operations, { set, isSettled, findings, counts }: Subject): void {
  const { call, return: returned } = operations;
  const reads = finalReads(operations, set).filter(isSettled);
  const impossible = findImpossible(operations, set, reads, findings);

  /** The last final read that lists the element, or -1. Indexed by element, like the arrays below. */
  const presentAt = new Int32Array(set.elements.count).fill(-1);
  for (const read of reads) for (const element of set.listAt(read)) presentAt[element] = read;
  const absentAt = lastAbsences(operations, set, { reads, knownBy: set.acknowledged });
  const lastCall = call[reads.at(-1) ?? -1] ?? -1;
  for (let element = 0; element < absentAt.length; element++) {
    const add = set.acknowledged[element] ?? -1;
    const [absent = -1, present = -1] = [absentAt[element], presentAt[element]];
    if ((set.firstAdd[element] ?? -1) >= 0) counts.attempts++;
    if (add >= 0) counts.acknowledged++;
    else if (present >= 0 && (set.firstAdd[element] ?? -1) >= 0) counts.recovered++;
    if (add >= 0 && (returned[add] ?? never) < lastCall) counts.judged++;
    if (absent < 0) continue;
    const isLost = absent > present;
    if (isLost) counts.lost++;
    else counts.stale++;
    if (isLost) findings.addLostWrites(1, operations.key[add]);
    findings.addAt(operations, absent, () => ({
      kind: isLost ? "lost-write" : "stale-read",
      related: isLost ? [add] : [add, present],
      expected: `${set.elements.text(element)}, which was acknowledged earlier (${describeRow(operations, add)})`,
    }));
  }
  counts.finalReads += reads.length;
  counts.duplicated += impossible.duplicated;
  counts.phantom += impossible.phantom;
}

function finalReads({ call }: Operations, { reads, lastReturn }: SetTimeline): number[] {
  const final = reads.filter((read) => (call[read] ?? 0) > lastReturn);
  return final.length > 0 ? final : reads.slice(-1);
}

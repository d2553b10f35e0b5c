import { plural } from "../../base/plural.ts";
import { accountFor } from "../../contracts/accounting.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import type { Budget, Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import { never, type Operations, outcomes } from "../../history/operations.ts";
import { anomalyAt, describeRow, Findings } from "../evidence/findings.ts";
import { isReadAt, whyUnused } from "../evidence/reads.ts";
import {
  contradictionOf,
  type Element,
  elementsOf,
  readAfterRemoval,
  type Write,
} from "../evidence/sets/removals.ts";
import { findImpossible, SetTimeline } from "../evidence/sets/sets.ts";
import { settledOption, settledReads } from "../evidence/settled-reads.ts";
import { type Timeline, timelines } from "../evidence/timelines.ts";

export const conflictsOption = {
  enum: ["add-wins", "remove-wins", "either"],
  default: "either",
  description:
    "For a `removable-set`: whether an add or a remove of one element wins if neither observed the other.",
} as const;

/**
 * Checks the final reads of a replicated set with `remove`, as ../README.md defines it, in linear time.
 *
 * `unknown`: a written key has no final read, the verdict depends on unnamed nodes, or an element came back.
 * `vacuous`: the final reads did not have to list one element and to lack another.
 */
export const checker: Checker = columnChecker({
  name: "removable-set",
  summary: "the final reads of a set with remove agree, and follow its rule for conflicts",
  options: { conflicts: conflictsOption, settledMs: settledOption },
  functions: ["add", "remove", "read"],
  anomalyClasses: {
    "resurrected-element": {
      title: "Resurrected element",
      meaning:
        "A set lists an element that was removed, although no add of it can have won against that remove.",
    },
  },
  advice: "Add elements, remove some of them, and read every key after the last write",
  checkOperations: checkRemovableSet,
});

/** A caller that selects the final reads with `isFinal` compares them itself. */
export function checkRemovableSet(
  operations: Operations,
  { conflicts, settledMs }: CheckOptions,
  _budget: Budget,
  isFinal?: (row: number) => boolean,
): CheckResult {
  const findings = new Findings();
  const stats = { kept: 0, removed: 0 };
  const isSettled =
    isFinal ?? (settledMs === undefined ? null : settledReads(operations, settledMs));
  let doubt: string | undefined;
  for (const timeline of timelines(operations)) {
    const set = new SetTimeline(operations, timeline);
    findImpossible(operations, set, set.reads, findings);
    const final = isSettled ? set.reads.filter(isSettled) : lastReads(operations, timeline, set);
    const lists = final.map((row) => new Set(set.listAt(row)));
    const key = operations.key[timeline.calls[0] ?? 0];
    for (const [id, element] of elementsOf(operations, timeline, set)) {
      if (final.length === 0 && !isFinal)
        doubt ??= `${timeline.key ?? "the set"} had no read ${isSettled ? "at least `settled` " : ""}after its last write`;
      const [listing, lacking] = [true, false].map((isPresent) =>
        final.findLast((_, at) => lists[at]?.has(id) === isPresent),
      );
      const [remove, add] = [true, false].map((isPresent) =>
        contradictionOf(element, isPresent, conflicts, "mayBeObserved"),
      );
      const broken =
        listing === undefined ? lacking !== undefined && add : set.addOf(id, 0) !== -1 && remove;
      if (lacking === undefined && listing !== undefined)
        doubt ??= findReturn(operations, set, id, element);
      if (listing !== undefined && lacking !== undefined) {
        if (isFinal) continue;
        const sides = { listing, lacking, wrong: remove ? listing : lacking };
        const describe = () => explainDifference(operations, set.elements.text(id), sides);
        if (element.writes.some(({ end }) => end === never))
          doubt ??= `${describe().reason}; a write with an unknown outcome may explain that, so read again`;
        else findings.add("diverged", describe, key);
      } else if (
        broken &&
        !contradictionOf(element, listing !== undefined, conflicts, "isObserved")
      ) {
        doubt ??= `the final state of ${set.elements.text(id)} is wrong unless a client changed nodes; name the node that served each operation in \`node\``;
      } else if (listing !== undefined && broken) {
        findings.add(
          "resurrected-element",
          () => explain(operations, listing, broken, element),
          key,
        );
      } else if (lacking !== undefined && add) {
        findings.add("lost-write", () => explain(operations, lacking, add, element), key);
        if (operations.outcome[add.row] === outcomes.ok) findings.addLostWrites(1, key);
      } else if (listing !== undefined && add) stats.kept++;
      else if (lacking !== undefined && remove && set.addOf(id, 0) !== -1) stats.removed++;
    }
  }
  const accounting = accountFor(operations, (row) => whyUnused(operations, row));
  const { anomalies } = findings;
  return {
    ...conclude(findings, stats, doubt),
    anomalies,
    accounting,
    stats: { ...stats, ...findings.totals(operations) },
  };
}

/** The history does not show whether the remove observed the add. */
function findReturn(
  operations: Operations,
  set: SetTimeline,
  id: number,
  element: Element,
): string | undefined {
  const row = readAfterRemoval(operations, element, set.reads);
  if (row === undefined) return undefined;
  return `${readerOf(operations, row)} listed ${set.elements.text(id)}, and lacked it after a remove (op ${operations.index[row]}), but it is back without another add. Either it was resurrected, or that node forgot it for a while`;
}

function conclude(
  { count, anomalies: [first] }: Findings,
  { kept, removed }: { readonly kept: number; readonly removed: number },
  doubt: string | undefined,
): Pick<CheckResult, "verdict" | "summary"> {
  if (first !== undefined)
    return {
      verdict: "invalid",
      summary: `${plural(count, "wrong element")}: ${first.reason ?? `${first.observed} (${first.expected})`}`,
    };
  if (doubt !== undefined) return { verdict: "unknown", summary: doubt };
  if (kept === 0 || removed === 0)
    return {
      verdict: "vacuous",
      summary: `no final read had to ${kept === 0 ? "list an added" : "lack a removed"} element`,
    };
  return {
    verdict: "valid",
    summary: `the final reads listed ${plural(kept, "element")} that had to stay, and lacked ${plural(removed, "element")} that had to go`,
  };
}

/** Of the reads after the last write, the last of each node. If the history names no nodes, the last of each process. */
function lastReads(operations: Operations, { calls }: Timeline, { reads }: SetTimeline): number[] {
  const { call, return: returned } = operations;
  const quietAt = calls
    .filter((row) => !isReadAt(operations, row) && whyUnused(operations, row) === null)
    .reduce((at, row) => Math.max(at, (returned[row] === never ? call : returned)[row] ?? 0), -1);
  const late = reads.filter((row) => (call[row] ?? 0) > quietAt);
  return [...new Map(late.map((row) => [readerOf(operations, row), row])).values()];
}

function readerOf({ node, nodes, process }: Operations, row: number): string {
  return nodes[node[row] ?? -1] ?? `client ${process[row]}`;
}

function explainDifference(
  operations: Operations,
  element: string,
  { listing, lacking, wrong }: Readonly<Record<"listing" | "lacking" | "wrong", number>>,
): Anomaly {
  return anomalyAt(operations, wrong, {
    kind: "diverged",
    nodes: [readerOf(operations, wrong)],
    related: [listing, lacking],
    expected: "the same elements in every final read",
    observed: describeRow(operations, wrong),
    reason: `the final read by ${readerOf(operations, listing)} listed ${element}, but that by ${readerOf(operations, lacking)} lacked it`,
  });
}

function explain(
  operations: Operations,
  read: number,
  winner: Write,
  { writes, reads }: Element,
): Anomaly {
  const rivals = writes.filter(({ isAdd }) => isAdd !== winner.isAdd);
  const [own, other] = winner.isAdd ? ["add", "remove"] : ["remove", "add"];
  const rule = rivals.every(({ isObserved }) => isObserved)
    ? ""
    : `, or ended before this ${own} began (\`conflicts: either\` would allow this)`;
  const why =
    rivals.length === 0
      ? "no client removed it"
      : `every ${other} of it was observed by a later write${rule}`;
  const { process } = operations;
  const seen = reads.find((row) => row < winner.row && process[row] === process[winner.row]);
  const element = `the element of op ${operations.index[winner.row]} (${describeRow(operations, winner.row)})`;
  return anomalyAt(operations, read, {
    kind: "lost-write",
    ...(!winner.isAdd && { class: "resurrected-element" }),
    related: [winner.row, seen ?? reads[0] ?? -1, ...writes.slice(-6).map(({ row }) => row)],
    expected: `a set ${winner.isAdd ? "with" : "without"} ${element}`,
    observed: describeRow(operations, read),
    reason: `the final read ${winner.isAdd ? "lacked" : "listed"} ${element}, although ${why}`,
  });
}

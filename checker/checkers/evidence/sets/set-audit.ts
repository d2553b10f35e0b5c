import { countWhile } from "../../../base/numbers.ts";
import { listCounts, plural } from "../../../base/plural.ts";
import { accountFor } from "../../../contracts/accounting.ts";
import type { CheckPart } from "../../../contracts/checker.ts";
import { part, type ShownResult } from "../../../contracts/parts.ts";
import { worstFirst } from "../../../contracts/ranking.ts";
import { never, type Operations, outcomes } from "../../../history/operations.ts";
import { describeRow, Findings } from "../findings.ts";
import { whyUnused } from "../reads.ts";
import { settledAfter } from "../settled-reads.ts";
import { findImpossible, type SetTimeline } from "./sets.ts";

/** One occurrence of an element. Only an element that was appended repeatedly has several. Rows are -1 for none. */
type Copy = {
  readonly element: number;
  /** From 0. */
  readonly number: number;
  /** The acknowledged add that this copy stands for. */
  acknowledged: number;
  /** Of the reads that list the copy, the first to return. */
  shown: number;
  /** The latest unbroken series of fresh reads that list the copy, as places among those reads. `to` is exclusive. */
  from: number;
  to: number;
};

class Counts {
  attempts: number = 0;
  acknowledged: number = 0;
  /** Acknowledged before the last fresh read. */
  judged: number = 0;
  /** Listed by some read, and not lost. */
  stable: number = 0;
  /** Missing from the last fresh read. */
  lost: number = 0;
  /** Missing only from earlier fresh reads. */
  stale: number = 0;
  /** Acknowledged, but neither listed nor looked for. */
  neverRead: number = 0;
  /** Listed, but not acknowledged. */
  recovered: number = 0;
  duplicated: number = 0;
  phantom: number = 0;
}

export const elementsRead: CheckPart = part("elements-read", "a read after every acknowledged add");

type Rules = {
  readonly settledMs?: unknown;
  readonly allowsStale: boolean;
  /** The fresh reads are those of different replicas, so only what all of them lack is missing. */
  readonly ofReplicas?: unknown;
};

/**
 * Follows each element of some sets through their reads, in time linear in the listed elements. A *fresh* read must list what
 * was acknowledged before its call, and what a read had listed at least `settledMs` before its call.
 */
export class SetAudit {
  readonly counts: Counts = new Counts();
  /** For each stale element: from when it was known until the call of the last read without it. */
  readonly staleMs: number[] = [];
  /** How many elements some fresh read had to list. */
  due: number = 0;
  readonly #operations: Operations;
  readonly #allowsStale: boolean;
  readonly #ofReplicas: boolean;
  readonly #isSettledAfter: (row: number, earlier: number) => boolean;
  readonly #impossible = new Findings();
  readonly #missing = new Findings();
  readonly #unreadAdds = new Set<number>();

  constructor(operations: Operations, { settledMs, allowsStale, ofReplicas }: Rules) {
    this.#operations = operations;
    this.#allowsStale = allowsStale;
    this.#ofReplicas = ofReplicas === true;
    this.#isSettledAfter = settledAfter(operations, settledMs);
  }

  /** `fresh` must be in call order. */
  examine(set: SetTimeline, fresh: readonly number[]): void {
    const { call, return: returned } = this.#operations;
    const copies = copiesOf(set);
    const reads = fresh.filter((read) => set.isList(read));
    this.#follow(set, copies, reads);
    const last = reads.at(-1) ?? -1;
    const isAcknowledgedAt = (read: number, copy: Copy): boolean =>
      copy.acknowledged >= 0 && (returned[copy.acknowledged] ?? never) < (call[read] ?? -1);
    const isDueAt = (read: number, copy: Copy): boolean =>
      isAcknowledgedAt(read, copy) || (copy.shown >= 0 && this.#isSettledAfter(read, copy.shown));
    for (const own of copies) {
      for (const copy of own) {
        this.#count(copy, isAcknowledgedAt(last, copy));
        if (!isDueAt(last, copy)) continue;
        this.due++;
        if (this.#ofReplicas && copy.to > 0) continue;
        // A copy that is not due at the last read without it is not due at an earlier read either.
        const absent =
          copy.to < reads.length ? last : copy.from > 0 ? reads[copy.from - 1] : undefined;
        if (absent !== undefined && isDueAt(absent, copy)) this.#miss(set, copy, absent, last);
      }
    }
  }

  /** Ends the audit. The verdict and the summary apply only if there is no anomaly. */
  result(verdict: "valid" | "vacuous", summary: string, figures: object): ShownResult {
    const { judged, acknowledged, lost, stale, duplicated, phantom } = this.counts;
    // Waiting cannot cure an impossible read, so those come first.
    const findings = this.#impossible;
    findings.append(this.#missing);
    const { anomalies } = findings;
    const stats = {
      ...this.counts,
      ...figures,
      ...findings.totals(this.#operations, judged === acknowledged),
    };
    const accounting = accountFor(this.#operations, (row) =>
      this.#unreadAdds.has(row) ? "never-read" : whyUnused(this.#operations, row),
    );
    const [first] = worstFirst(anomalies);
    const unread = `${plural(acknowledged - judged, "acknowledged element")} had no later read that could show a loss`;
    const shown = { "elements-read": judged === acknowledged ? judged : unread };
    if (first === undefined) return { verdict, summary, anomalies, stats, accounting, shown };
    const unacknowledged = lost - (stats.totals?.lostWrites?.count ?? 0);
    const counts = listCounts({ lost: lost - unacknowledged, stale, duplicated, phantom });
    const parts = [
      counts && `${counts} among ${plural(acknowledged, "acknowledged element")}`,
      unacknowledged > 0 &&
        `${plural(unacknowledged, "unacknowledged element")} read and then lost`,
      `op ${first.operation}: expected ${first.expected}`,
    ];
    const wrong = parts.filter(Boolean).join("; ");
    return { verdict: "invalid", summary: wrong, anomalies, stats, accounting };
  }

  /** Reports impossible results, and fills in the copies. */
  #follow(set: SetTimeline, copies: readonly Copy[][], fresh: readonly number[]): void {
    const operations = this.#operations;
    const { return: returned } = operations;
    let place = 0;
    const onListed = (read: number, element: number, number: number): void => {
      const copy = copies[element]?.[number] as Copy;
      if (copy.shown < 0 || (returned[read] ?? 0) < (returned[copy.shown] ?? 0)) copy.shown = read;
      while ((fresh[place] ?? never) < read) place++;
      if (fresh[place] !== read) return;
      if (copy.to < place) copy.from = place;
      copy.to = place + 1;
    };
    const found = findImpossible(operations, set, set.reads, this.#impossible, onListed);
    this.counts.duplicated += found.duplicated;
    this.counts.phantom += found.phantom;
    if (copies.every((own) => own.length < 2)) return;
    const adds = Map.groupBy(set.elementByAdd.keys(), (row) => set.elementByAdd.get(row));
    for (const [element, own] of copies.entries())
      matchAcknowledged(operations, own, adds.get(element) ?? []);
  }

  #count({ acknowledged, shown }: Copy, isChecked: boolean): void {
    this.counts.attempts++;
    if (acknowledged >= 0) this.counts.acknowledged++;
    else if (shown >= 0) this.counts.recovered++;
    if (isChecked) this.counts.judged++;
    if (shown >= 0) this.counts.stable++;
    else if (acknowledged >= 0 && !isChecked) {
      this.counts.neverRead++;
      this.#unreadAdds.add(acknowledged);
    }
  }

  #miss(set: SetTimeline, copy: Copy, read: number, last: number): void {
    const isLost = read === last;
    const operations = this.#operations;
    const { call, callTime, return: returned, returnTime, key } = operations;
    const { element, number, acknowledged, shown } = copy;
    const acknowledgedAt = returned[acknowledged] ?? never;
    if (isLost) {
      this.counts.lost++;
      if (shown >= 0) this.counts.stable--;
      if (acknowledged >= 0) this.#missing.addLostWrites(1, key[read]);
    } else {
      const known = acknowledgedAt < (returned[shown] ?? never) ? acknowledged : shown;
      this.counts.stale++;
      this.staleMs.push(((callTime[read] ?? NaN) - (returnTime[known] ?? NaN)) / 1e6);
      if (this.#allowsStale) return;
    }
    const [proof, how] =
      acknowledgedAt < (call[read] ?? 0) ? [acknowledged, "acknowledged"] : [shown, "read"];
    this.#missing.addAt(operations, read, isLost ? "lost-write" : "stale-read", () => ({
      related: [set.addOf(element, 0), proof, last],
      expected: `${number === 0 ? "" : `copy ${number + 1} of `}${set.elements.text(element)}, which was ${how} earlier (${describeRow(operations, proof)})`,
    }));
  }
}

/** The copies that the adds may have made, by element. Call this before any read is listed, which may number phantoms. */
function copiesOf(set: SetTimeline): Copy[][] {
  return set.acknowledged.map((acknowledged, element) => {
    const first = { element, number: 0, acknowledged, shown: -1, from: 0, to: 0 };
    const own = [first];
    while (set.addOf(element, own.length) >= 0) own.push({ ...first, number: own.length });
    return own;
  });
}

/** Gives each acknowledged add of one element the first free copy that no read had shown before the add was called. */
function matchAcknowledged(
  operations: Operations,
  copies: readonly Copy[],
  adds: readonly number[],
): void {
  const { functions, f, outcome, call, return: returned } = operations;
  const isAppend = (row: number): boolean => functions[f[row] ?? 0] === "append";
  const acknowledged = adds
    .filter((row) => outcome[row] === outcomes.ok)
    .sort((a, b) => (returned[a] ?? 0) - (returned[b] ?? 0));
  // All `add`s make one copy together, between their first call and their first acknowledgement.
  const [firstCalled = -1, firstAcknowledged] = [adds, acknowledged].map((rows) =>
    rows.find((row) => !isAppend(row)),
  );
  for (const copy of copies) copy.acknowledged = -1;
  const resumeAt = new Map<number, number>();
  for (const row of acknowledged) {
    if (!isAppend(row) && row !== firstAcknowledged) continue;
    const calledAt = call[isAppend(row) ? row : firstCalled] ?? 0;
    const shown = countWhile(
      copies.length,
      (i) => (returned[copies[i]?.shown ?? -1] ?? never) < calledAt,
    );
    let free = resumeAt.get(shown) ?? shown;
    while ((copies[free]?.acknowledged ?? -1) >= 0) free++;
    resumeAt.set(shown, free);
    const copy = copies[free];
    if (copy !== undefined) copy.acknowledged = row;
  }
}

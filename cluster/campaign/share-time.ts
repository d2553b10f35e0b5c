import { groupBy } from "../../reports/group-by.ts";
import { shareOf } from "../../workloads/src/reader/campaign-entries.ts";
import type { CampaignRun as Cell } from "../../workloads/src/reader/expand-matrix.ts";

export type SharedTime<Item> = {
  readonly items: IterableIterator<Item>;
  /** Counts the time of `work` towards the entry of `cell`. */
  charge(cell: Cell, work: Promise<void>): Promise<void>;
};

/**
 * Orders the runs so that each entry gets its `share` of the time: the next run is from the entry that is furthest behind. The
 * entries without a share count as one. An entry that has no run left leaves its time to the others.
 */
export function shareTime<Item extends { readonly cell: Cell }>(
  all: readonly Item[],
  nowMs: () => number,
): SharedTime<Item> {
  const nameOf = ({ own }: Cell): string => (own?.share === undefined ? "" : own.file);
  const groups = groupBy(all, ({ cell }) => nameOf(cell));
  const promised = groups.reduce((sum, [{ cell }]) => sum + (shareOf(cell.own) ?? 0), 0);
  const entries = groups.map((own) => ({
    name: nameOf(own[0].cell),
    share: shareOf(own[0].cell.own) ?? 100 - promised,
    left: own.toReversed(),
    spentMs: 0,
    running: new Set<{ readonly sinceMs: number }>(),
  }));
  const turnOf = ({ spentMs, running, share }: (typeof entries)[number]): number =>
    // A run that has only just begun counts too, so that parallel jobs do not all start in one entry.
    [...running].reduce((sum, { sinceMs }) => sum + 1 + nowMs() - sinceMs, spentMs) / share;
  function* items(): Generator<Item> {
    for (;;) {
      const open = entries.filter(({ left }) => left.length > 0);
      const next = open.sort((a, b) => turnOf(a) - turnOf(b))[0]?.left.pop();
      if (next === undefined) return;
      yield next;
    }
  }
  return {
    items: items(),
    async charge(cell, work) {
      const [entry, run] = [
        entries.find(({ name }) => name === nameOf(cell)),
        { sinceMs: nowMs() },
      ];
      entry?.running.add(run);
      await work;
      if (entry?.running.delete(run)) entry.spentMs += nowMs() - run.sinceMs;
    },
  };
}

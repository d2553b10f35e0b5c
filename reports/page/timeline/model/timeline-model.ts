import type { Focus } from "../../../explanation/anomaly-view.ts";
import { letterOf } from "../../../explanation/core/core-orders.ts";
import { type Filter, isOpen, type Matches, matchRows } from "../../filter/filter.ts";
import { type Observable, observable } from "../../shared/observable.ts";
import type { PageData } from "../../shared/page-data.ts";
import { inSlices } from "../lanes/in-slices.ts";
import { emptySummary, type Summary, summarise } from "../lanes/lane-summary.ts";
import { type LeaderChange, leaderFlags } from "../lanes/leader-changes.ts";
import { type Layout, layOut } from "./layout.ts";
import type { TimelineState } from "./timeline-state.ts";

/** The state that the parts of the timeline share. It lives as long as the page. */
export type Timeline = {
  readonly data: PageData;
  readonly layout: Layout;
  readonly leaders: readonly LeaderChange[];
  readonly state: Observable<TimelineState>;
  /** The filter's matches. They lag behind `state` by a few milliseconds while `isBusy`. */
  readonly matches: Observable<Found>;
  /** Counts that agree with `matches`. */
  readonly summary: Summary;
  /** Stops the timeline's background work. */
  readonly end: () => void;
};

type Found = Matches & { readonly isBusy: boolean };

/** The state outlives the data, because the page creates it before the operations are loaded. */
export function createTimeline(data: PageData, state: Observable<TimelineState>): Timeline {
  const { table, view } = data;
  const summary = emptySummary(table.laneCount, view.endNs);
  const matches = observable<Found>({ mask: null, count: table.size, problems: [], isBusy: false });
  summarise(summary, table, null);

  let cancel = () => {};
  const find = (filter: Filter) => {
    cancel();
    matches.set({ ...matches.get(), isBusy: true });
    cancel = inSlices(matchRows(table, filter, view), (found) => {
      const isAsBefore = found.mask === null && matches.get().mask === null;
      if (!isAsBefore) summarise(summary, table, found.mask);
      matches.set({ ...found, isBusy: false });
    });
  };
  if (!isOpen(state.get().filter)) find(state.get().filter);
  const stop = state.subscribe(({ filter }, before) => {
    if (!isSameChoice(filter, before.filter)) find(filter);
  });
  const leaders = leaderFlags(view);
  const layout = layOut(view, leaders.length > 0);
  const end = () => {
    cancel();
    stop();
  };
  return { data, layout, leaders, state, matches, summary, end };
}

function isSameChoice(a: Filter, b: Filter): boolean {
  return a === b || JSON.stringify({ ...a, others: 0 }) === JSON.stringify({ ...b, others: 0 });
}

/** The operations of an anomaly by their `index`: the culprit first, then those that contradict it. */
export function marksOf(focus: Focus | undefined): readonly number[] {
  const named = (focus?.operations ?? []).filter(({ part }) => part !== "context");
  const rank = { culprit: 0, related: 1, context: 2 };
  return named.sort((a, b) => rank[a.part] - rank[b.part]).map(({ index }) => index);
}

/** An operation of the current anomaly, with its letter in the anomaly's diagram. */
export type Lettered = {
  readonly row: number;
  readonly process: number;
  readonly letter: string;
};

/** The lettered operations that are in the table, in letter order. */
export function letteredNow({ data, state }: Timeline): readonly Lettered[] {
  const focus = data.view.focuses[state.get().anomaly];
  return (focus?.operations ?? [])
    .filter(({ part }) => part !== "context")
    .map(({ index, process }, place) => {
      return { row: data.table.rowOf(index), process, letter: letterOf(place) };
    })
    .filter(({ row }) => row !== -1);
}

/** The time of the current anomaly if it has no operation, as with an anomaly inside the nodes. */
export function momentNow({ data, state }: Timeline): number | null {
  const focus = data.view.focuses[state.get().anomaly];
  return marksOf(focus).length > 0 ? null : (focus?.at ?? null);
}

/** The operations of the anomaly that is shown. */
export function markedNow({ data, state }: Timeline): readonly number[] {
  return marksOf(data.view.focuses[state.get().anomaly]);
}

import { type Filter, noFilter } from "../../filter/filter.ts";
import type { SortColumn } from "../../filter/row-order.ts";
import type { LogFilter } from "../../sections/log-entries.ts";
import { homeOf, type Run } from "./opening-view.ts";
import type { Viewport } from "./viewport.ts";

/** The reader's view of the page. A link encodes all of it. */
export type TimelineState = {
  readonly viewport: Viewport;
  readonly filter: Filter;
  /** `index` of the operation whose details are shown. */
  readonly selected: number | null;
  /** A time range that the reader selected. */
  readonly stretch: Viewport | null;
  /** Which of the anomalies is shown. */
  readonly anomaly: number;
  readonly sort: Sort;
  readonly log: LogView;
  /** The id of the section at which a link opens. Null if the other fields imply it (see `sectionOfHash`). */
  readonly section: string | null;
};

/** The merged log's filter, and the moment that it shows. Without a moment, it follows the anomaly. */
export type LogView = LogFilter & { readonly at: number | null };

export type Sort = { readonly by: SortColumn; readonly isDescending: boolean };

/** Near an anomaly if there is one, nothing filtered, nothing selected. */
export function initialState(run: Run, anomaly = 0): TimelineState {
  return {
    viewport: homeOf(run, anomaly),
    filter: noFilter,
    selected: null,
    stretch: null,
    anomaly,
    sort: { by: "op", isDescending: false },
    log: { at: null, nodes: null, text: "", hasRoutine: false },
    section: null,
  };
}

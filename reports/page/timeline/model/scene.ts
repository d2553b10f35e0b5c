import type { Inside } from "../../../nodes/recordings.ts";
import type { OperationTable } from "../../../operations/operation-table.ts";
import type { ViewModel } from "../../../view-model.ts";
import type { Summary } from "../lanes/lane-summary.ts";
import type { LeaderChange } from "../lanes/leader-changes.ts";
import type { Palette } from "../palette.ts";
import type { Layout } from "./layout.ts";
import type { Lettered } from "./timeline-model.ts";
import type { Viewport } from "./viewport.ts";

/** Everything that one frame of the timeline depends on. */
export type Scene = {
  readonly view: ViewModel;
  readonly table: OperationTable;
  readonly summary: Summary;
  /** Null until it is loaded. */
  readonly inside: Inside | null;
  readonly leaders: readonly LeaderChange[];
  readonly layout: Layout;
  readonly viewport: Viewport;
  readonly width: number;
  readonly palette: Palette;
  /** 1 for each highlighted row of the table. Null highlights all rows. */
  readonly mask: Uint8Array | null;
  /** Whether rows that are not highlighted are hidden. */
  readonly isHidden: boolean;
  /** The operations of the anomaly that is shown. */
  readonly lettered: readonly Lettered[];
};

/** The overlays of a scene. */
export type Highlights = {
  readonly selected: number | null;
  /** Where the pointer is, if it is on the timeline. */
  readonly pointer: { readonly x: number; readonly row: number } | null;
  /** Operations that the anomaly is about, by `index`: the culprit first. */
  readonly marked: readonly number[];
  /** When an anomaly without operations happened. */
  readonly moment: number | null;
  /** The time range that the reader selected. */
  readonly stretch: Viewport | null;
};

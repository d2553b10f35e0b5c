import { isOverBefore } from "../../explanation/anomaly-analysis.ts";
import type { FocusOperation } from "../../explanation/anomaly-view.ts";
import { describeSteps } from "../../wording/describe.ts";
import { placeOn, type Stretch } from "./core-scale.ts";

/** The layout of one operation's row in the drawing of an anomaly, in pixels from the row's top. */
export type CoreRowPlaces = {
  readonly operation: FocusOperation;
  /** The lines of the request. Any step of a transaction may be the conflicting one, so none may be cut off. */
  readonly asked: readonly string[];
  /** The height without the lines below the bar. */
  readonly head: number;
  readonly height: number;
  /** From the top of the first row to this one's. */
  readonly top: number;
  readonly barMiddle: number;
  readonly labelTop: number;
  /** Fractions of the axis. */
  readonly left: number;
  readonly right: number;
  /** The label begins where the bar does, or ends where it ends. */
  readonly labelAt: "left" | "right";
};

/** The height of an operation's label and bar. */
export const headHeight = 64;
export const lineHeight = 18;
const linesMargin = 6;
const above = { labelTop: 6, barMiddle: 42 };
const below = { labelTop: 38, barMiddle: 22 };
const border = 1;

/** Lays out the rows from the top. A label sits above its bar, or below it if an arrow arrives from an earlier operation. */
export function layoutOf(
  operations: readonly FocusOperation[],
  scale: readonly Stretch[],
): CoreRowPlaces[] {
  let top = 0;
  return operations.map((operation) => {
    const { lines } = operation;
    const left = placeOn(scale, operation.call);
    const right = operation.return === null ? 1 : placeOn(scale, operation.return);
    const labelAt = 1 - left >= right ? "left" : "right";
    const hasArrow = operations.some((other) => isOverBefore(other, operation));
    const steps = describeSteps(operation);
    const asked = steps.length > 0 ? steps : [operation.asked];
    const head = headHeight + (asked.length - 1) * lineHeight;
    const height = head + (lines.length === 0 ? 0 : lines.length * lineHeight + linesMargin);
    const row = { operation, asked, head, height, top, left, right, labelAt } as const;
    top += height + border;
    return { ...row, ...(labelAt === "right" && hasArrow ? below : above) };
  });
}

import type { VNode } from "preact";
import { isOverBefore } from "../../explanation/anomaly-analysis.ts";
import type { NodeLane } from "../../nodes/node-lanes.ts";
import { hasRealTime } from "../../wording/notation.ts";
import { hueOf } from "../shared/fault-color.ts";
import type { CoreRowPlaces } from "./core-rows.ts";
import type { Stretch } from "./core-scale.ts";
import { statesSeen } from "./core-states.ts";

type Props = {
  readonly rows: readonly CoreRowPlaces[];
  readonly lanes: readonly NodeLane[];
  readonly scale: readonly Stretch[];
  /** The kind of the fault shown behind the operations. */
  readonly tint: string | undefined;
  /** The operations contradict nothing. They surround a period without any operations. */
  readonly isStuck: boolean;
};

/** The legend, with only the symbols that the drawing uses. */
export function CoreKey({ rows, lanes, scale, tint, isStuck }: Props): VNode {
  const parts = new Set(rows.map(({ operation }) => operation.part));
  const kinds = new Set(
    rows
      .flatMap(({ operation }) => operation.lines.flatMap(({ marks }) => marks))
      .map(({ kind }) => kind),
  );
  const states = new Set(
    lanes.flatMap((lane) => statesSeen(lane, scale, [])).map(({ state }) => state),
  );
  const hasArrow = rows.some((one) =>
    rows.some((two) => isOverBefore(one.operation, two.operation)),
  );
  const isLock = rows.some(({ operation }) => operation.copies[0]?.request !== undefined);
  const copy = isLock ? "request" : "attempt";
  const entries: readonly (readonly [boolean, string, string])[] = [
    [parts.has("culprit"), "frame", "◆ anomalous operation"],
    [
      parts.has("related"),
      "frame dashed",
      isStuck ? "◇ served before or after the stall" : "◇ conflicting operation",
    ],
    [hasArrow && hasRealTime(), "arrow", "ended before the other began"],
    [kinds.has("held"), "copy held", "holds the lock"],
    [kinds.has("believed"), "copy believed", "assumes it holds the lock"],
    [kinds.has("done"), "copy done", `${copy} ${isLock ? "succeeded" : "acknowledged"}`],
    [kinds.has("refused"), "copy refused", `${copy} rejected`],
    [kinds.has("unknown"), "copy unknown", `${copy} with unknown outcome`],
    [tint !== undefined, "tint", "related fault"],
    [
      states.has("cut") || states.has("partly-cut"),
      "",
      "cut off, isolated: partitioned from other nodes, but not from clients",
    ],
    [states.has("retired"), "", "retired: permanently down, because its data is unreliable"],
  ];
  return (
    <ul class="core-key" aria-label="Legend of the anomaly" style={hueOf(tint ?? "")}>
      {entries.map(
        ([isShown, sign, text]) =>
          isShown && (
            <li key={text}>
              {sign !== "" && <i class={sign} />}
              {text}
            </li>
          ),
      )}
    </ul>
  );
}

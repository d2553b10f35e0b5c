import type { VNode } from "preact";
import { isOverBefore } from "../../explanation/finding.ts";
import type { NodeLane } from "../../nodes/node-lanes.ts";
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
  const copy = isLock ? "request" : "copy";
  const entries: readonly (readonly [boolean, string, string])[] = [
    [parts.has("culprit"), "frame", "◆ the operation in question"],
    [
      parts.has("related"),
      "frame dashed",
      isStuck ? "◇ served before or after it" : "◇ what contradicts it",
    ],
    [hasArrow, "arrow", "ended before the other began"],
    [kinds.has("held"), "copy held", "holds the lock"],
    [kinds.has("believed"), "copy believed", "believes to hold it"],
    [kinds.has("done"), "copy done", `${copy} ${isLock ? "answered" : "acknowledged"}`],
    [kinds.has("refused"), "copy refused", `${copy} refused`],
    [kinds.has("unknown"), "copy unknown", `${copy} without a sure answer`],
    [tint !== undefined, `tint ${tint}`, "fault in the sentence"],
    [
      states.has("cut") || states.has("partly-cut"),
      "",
      "cut off, isolated: from other nodes, clients still reach it",
    ],
    [states.has("retired"), "", "retired: its data is not to be trusted, down for good"],
  ];
  return (
    <ul class="core-key" aria-label="What the signs mean">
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

import type { VNode } from "preact";
import { useMemo } from "preact/hooks";
import {
  formatCount,
  formatMoment,
  formatTook,
  outcomeName,
  outcomeNames,
  plural,
} from "../../wording/describe.ts";
import { LogLink } from "../address/links.tsx";
import { CopyButton } from "../shared/copy-button.tsx";
import { useObserved } from "../shared/observable.ts";
import type { Timeline } from "../timeline/model/timeline-model.ts";
import type { Moves } from "../timeline/model/timeline-moves.ts";
import { copiedMax, operationLines, rowsDuring } from "./operation-json.ts";

/** The contents of the selected time range, and its actions. Keeps its space when no range is selected. */
export function StretchBar({ timeline, moves }: { timeline: Timeline; moves: Moves }): VNode {
  const { table } = timeline.data;
  const stretch = useObserved(timeline.state, (state) => state.stretch);
  const log = useObserved(timeline.state, (state) => state.log);
  const node = log.nodes?.length === 1 ? (log.nodes[0] ?? null) : null;
  const { mask } = useObserved(timeline.matches, (found) => found);
  const rows = useMemo(
    () => (stretch === null ? new Int32Array(0) : rowsDuring(table, stretch, mask)),
    [table, stretch, mask],
  );
  const counts = useMemo(() => {
    const found = { ok: 0, rejected: 0, failed: 0, unknown: 0 };
    for (const row of rows) found[outcomeName(table.outcomeAt(row))]++;
    return found;
  }, [rows]);
  if (stretch === null) {
    return (
      <p class="stretch hint">
        <span>
          No range selected. To select one, hold Shift and drag, or press <kbd>m</kbd>.
        </span>
        {log.at !== null && (
          <span class="tools">
            <LogLink
              at={log.at}
              node={node}
              label={`${node === null ? "Logs" : `Log of ${node}`} at ${formatMoment(log.at, 3)}`}
            />
          </span>
        )}
      </p>
    );
  }
  const isTooMuch = rows.length > copiedMax;
  return (
    <p class="stretch" aria-live="polite">
      <span>
        <b>{formatTook(stretch.to - stretch.from)}</b> from {formatMoment(stretch.from, 4)} to{" "}
        {formatMoment(stretch.to, 4)}: {plural(rows.length, "operation")}
        {mask === null ? "" : " that match"}
        {outcomeNames.map((name) => ` · ${formatCount(counts[name])} ${name}`)}
      </span>
      <span class="tools">
        <LogLink at={stretch.from} />
        <button type="button" onClick={moves.zoomToStretch}>
          Zoom to range
        </button>
        <CopyButton
          text={() => operationLines(table, rows)}
          disabled={isTooMuch || rows.length === 0}
          {...(isTooMuch ? { title: `At most ${formatCount(copiedMax)} operations` } : {})}
        >
          Copy as JSON Lines
        </CopyButton>
        <button type="button" onClick={() => moves.mark(null)}>
          Clear
        </button>
      </span>
    </p>
  );
}

import type { VNode } from "preact";
import type { Focus } from "../../explanation/anomaly-view.ts";

type Props = {
  readonly focuses: readonly Focus[];
  readonly position: number;
  readonly onPosition: (position: number) => void;
};

/** Navigates to the next anomaly, or to any anomaly from a list. */
export function Pager({ focuses, position, onPosition }: Props): VNode {
  const last = focuses.length - 1;
  return (
    <span class="tools pager">
      <button type="button" disabled={position === 0} onClick={() => onPosition(position - 1)}>
        ‹ Previous
      </button>
      <select
        class="pages"
        aria-label="Anomaly"
        value={String(position)}
        onChange={(event) => onPosition(Number(event.currentTarget.value))}
      >
        {focuses.map((focus, place) => (
          <option key={place} value={String(place)}>
            {place + 1} of {focuses.length} · {nameOf(focus)}
          </option>
        ))}
      </select>
      <button type="button" disabled={position === last} onClick={() => onPosition(position + 1)}>
        Next ›
      </button>
    </span>
  );
}

/** `Stale read on k3, client 7`, which is enough to distinguish a run's anomalies. */
function nameOf({ title, key, operation, operations }: Focus): string {
  const culprit = operations.find(({ index }) => index === operation);
  const client = culprit === undefined ? "" : `, client ${culprit.process}`;
  return `${title}${key === null ? "" : ` on ${key}`}${client}`;
}

import type { VNode } from "preact";
import { endOf } from "../../explanation/anomaly-analysis.ts";
import { headlineOf } from "../../explanation/anomaly-classes.ts";
import type { Focus } from "../../explanation/anomaly-view.ts";
import { formatMoment } from "../../wording/describe.ts";
import { clientName } from "../../wording/notation.ts";

type Props = {
  readonly focuses: readonly Focus[];
  readonly position: number;
  readonly onPosition: (position: number) => void;
};

/** Navigates to the next anomaly, or to any anomaly from a list that groups them by name. */
export function Pager({ focuses, position, onPosition }: Props): VNode {
  const last = focuses.length - 1;
  const options = focuses.map((focus, place) => (
    <option key={place} value={String(place)}>
      {place + 1} of {focuses.length} · {nameOf(focus)}
    </option>
  ));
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
        {[...new Set(focuses.map(({ title }) => title))].map((title) => {
          const alike = options.filter((_, place) => focuses[place]?.title === title);
          if (alike.length === 1) return alike;
          return (
            <optgroup key={title} label={`${title} (${alike.length})`}>
              {alike}
            </optgroup>
          );
        })}
      </select>
      <button type="button" disabled={position === last} onClick={() => onPosition(position + 1)}>
        Next ›
      </button>
    </span>
  );
}

/** `Stale read on k3 at 8.3812 s, client 7`, which is enough to distinguish a run's anomalies. */
function nameOf({ title, key, shards, at, operation, operations }: Focus): string {
  const culprit = operations.find(({ index }) => index === operation);
  const time = culprit === undefined ? at : endOf(culprit);
  const when = time === null ? "" : ` at ${formatMoment(time, 4)}`;
  const client = culprit === undefined ? "" : `, client ${clientName(culprit.process)}`;
  return headlineOf(title, key, undefined, shards) + when + client;
}

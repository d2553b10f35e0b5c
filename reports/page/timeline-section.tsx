import type { VNode } from "preact";
import { useRef } from "preact/hooks";
import { plural } from "../wording/describe.ts";
import { FilterBar } from "./operations/filter-bar.tsx";
import { OperationDetails } from "./operations/operation-details.tsx";
import { OperationsTable } from "./operations/operations-table.tsx";
import { StretchBar } from "./operations/stretch-bar.tsx";
import { KubernetesNotes, KubernetesTable } from "./sections/kubernetes.tsx";
import { useObserved } from "./shared/observable.ts";
import type { Timeline as Model } from "./timeline/model/timeline-model.ts";
import type { Moves } from "./timeline/model/timeline-moves.ts";
import { Overview } from "./timeline/overview/overview.tsx";
import { TimelineBar } from "./timeline/timeline-bar.tsx";
import { TimelineCanvas } from "./timeline/timeline-canvas.tsx";
import { keyHelp } from "./timeline/timeline-keys.ts";

type Props = { readonly timeline: Model; readonly moves: Moves };

/** All operations, nodes and faults on one time axis, with a filter and an equivalent table. */
export function Timeline({ timeline, moves }: Props): VNode {
  const search = useRef<HTMLInputElement>(null);
  const selected = useObserved(timeline.state, (state) => state.selected);
  const operation = selected === null ? undefined : timeline.data.table.find(selected);
  const { hiddenShards, kubernetes, endNs } = timeline.data.view;
  return (
    <section id="timeline" aria-labelledby="timeline-title">
      <TimelineBar timeline={timeline} moves={moves} />
      <FilterBar timeline={timeline} moves={moves} search={search} />
      {hiddenShards > 0 && (
        <p class="hint">
          The leader lanes show the shards with anomalies or the most leader changes, and hide{" "}
          {plural(hiddenShards, "other shard")}.
        </p>
      )}
      {kubernetes && <KubernetesNotes {...kubernetes} endNs={endNs} />}
      <Overview timeline={timeline} moves={moves} />
      <div class="lanes">
        <TimelineCanvas
          timeline={timeline}
          moves={moves}
          onSearch={() => search.current?.focus()}
        />
        <StretchBar timeline={timeline} moves={moves} />
        <OperationDetails
          operation={operation}
          missing={operation === undefined && timeline.data.isRead ? selected : null}
          moves={moves}
        />
      </div>
      <Help />
      <OperationsTable timeline={timeline} moves={moves} />
      {kubernetes && <KubernetesTable {...kubernetes} />}
    </section>
  );
}

function Help() {
  return (
    <div class="hint keys">
      <p>
        Click an operation for its details, a fault to zoom to it, or a node to choose its log. Drag
        to pan. To zoom, click and then scroll. You can also Ctrl-scroll or pinch at any time.
      </p>
      <p>
        {keyHelp.map(([keys, does]) => (
          <span key={keys}>
            <kbd>{keys}</kbd> {does}
          </span>
        ))}
      </p>
    </div>
  );
}

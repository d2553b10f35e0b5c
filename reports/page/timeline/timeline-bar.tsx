import type { VNode } from "preact";
import type { StateSpan } from "../../nodes/node-lanes.ts";
import { outcomes } from "../../operations/operation.ts";
import { outcomeTitles } from "../../wording/describe.ts";
import { useObserved } from "../shared/observable.ts";
import { marksOf, type Timeline } from "./model/timeline-model.ts";
import type { Moves } from "./model/timeline-moves.ts";
import { keyZoom } from "./timeline-keys.ts";

/** Title, legend and tools above the timeline. */
export function TimelineBar({ timeline, moves }: { timeline: Timeline; moves: Moves }): VNode {
  const { focuses, nodes, history, kubernetes } = timeline.data.view;
  const anomaly = useObserved(timeline.state, (state) => state.anomaly);
  const hasAnomaly = marksOf(focuses[anomaly]).length > 0 || focuses[anomaly]?.at != null;
  const drawn = kubernetes?.lanes.flatMap(({ spans, marks }) => [...spans, ...marks]);
  return (
    <div class="bar">
      <h2 id="timeline-title">Timeline</h2>
      <Legend
        hasAnomaly={hasAnomaly}
        hasLeaders={timeline.leaders.length > 0}
        looks={new Set(drawn?.map(({ look }) => look))}
        states={new Set(nodes.flatMap((lane) => lane.states.map(({ state }) => state)))}
      />
      <span class="tools">
        {hasAnomaly && (
          <button type="button" class="jump" onClick={moves.jump}>
            Jump to anomaly
          </button>
        )}
        <button type="button" aria-label="Zoom in" onClick={() => moves.scale(keyZoom)}>
          +
        </button>
        <button type="button" aria-label="Zoom out" onClick={() => moves.scale(1 / keyZoom)}>
          −
        </button>
        <button type="button" onClick={moves.fit}>
          {history === undefined ? "Whole run" : "Whole history"}
        </button>
      </span>
    </div>
  );
}

/** Legend entries for the labels and symbols on node lanes that are not self-explanatory. */
const stateWords = [
  ["partly-cut", "dotted upper edge: cut off from a minority"],
  ["retired", "retired: permanently down, because its data is unreliable"],
  ["exited", "exited: crashed without a fault"],
] as const;

const kubernetesWords = [
  ["overlap", "Service with extra pods"],
  ["unready", "no ready pod"],
  ["replacement", "pod replaced"],
  ["event", "Kubernetes event"],
  ["warning", "Kubernetes warning"],
] as const;

type LegendProps = {
  readonly looks: ReadonlySet<string>;
  readonly hasAnomaly: boolean;
  readonly hasLeaders: boolean;
  readonly states: ReadonlySet<StateSpan["state"]>;
};

function Legend({ hasAnomaly, hasLeaders, looks, states }: LegendProps) {
  return (
    <ul class="legend" aria-label="Legend">
      {outcomes.map((name) => (
        <li key={name}>
          <i class={`swatch ${name}`} /> {outcomeTitles[name]}
        </li>
      ))}
      {hasAnomaly && (
        <li>
          <i class="swatch culprit" /> anomaly
        </li>
      )}
      {hasLeaders && (
        <li>
          <i class="swatch flag" /> new leader
        </li>
      )}
      {kubernetesWords
        .filter(([look]) => looks.has(look))
        .map(([look, words]) => (
          <li key={look}>
            <i class={`swatch ${look}`} /> {words}
          </li>
        ))}
      {stateWords.map(([state, words]) => states.has(state) && <li key={state}>{words}</li>)}
    </ul>
  );
}

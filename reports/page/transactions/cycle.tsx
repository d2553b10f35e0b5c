import type { Dependency } from "porcupine-ts";
import type { VNode } from "preact";
import { useId } from "preact/hooks";
import { asSentence, plural, printable, withClients } from "../../wording/describe.ts";
import { OperationLink } from "../address/links.tsx";

type Props = { readonly cycle: readonly Dependency[] };

/** In the units of the drawing, whose middle is 0, 0. */
const ringRadius = 84;
const nodeRadius = 25;
/** A longer cycle is abridged to this many places on the ring. */
const drawnMax = 6;

const meanings: Readonly<Record<string, string>> = {
  ww: "its write was overwritten",
  wr: "its write was read",
  rw: "the value it read was overwritten",
  process: "same client",
  realtime: "real time",
};

/** Transactions that must each precede the next, shown as a ring of arrows with the reason for each. */
export function Cycle({ cycle }: Props): VNode {
  const isLong = cycle.length > drawnMax;
  const edges = isLong ? fromClosingEdge(cycle) : cycle;
  const reasons = edges.map((edge, place) => (
    <li key={place}>
      <Edge edge={edge} />
    </li>
  ));
  return (
    <div class="cycle">
      <Ring cycle={edges} />
      <div>
        <h3>Dependency cycle: each transaction must precede the next, which is impossible</h3>
        <ol>{isLong ? reasons.slice(0, 2) : reasons}</ol>
        {isLong && (
          <details>
            <summary>{plural(edges.length - 2, "more dependency", "more dependencies")}</summary>
            <ol start={3}>{reasons.slice(2)}</ol>
          </details>
        )}
      </div>
    </div>
  );
}

/** One dependency with its reason. The names of its transactions select them on the timeline. */
export function Edge({ edge }: { edge: Dependency }): VNode {
  const { from, to, kind, reason } = edge;
  const link = (index: number) => <OperationLink index={index}>T{index}</OperationLink>;
  return (
    <>
      {link(from)} before {link(to)}{" "}
      <small>
        {kind}: {meanings[kind]}
      </small>
      <p>{asSentence(printable(withClients(reason)))}.</p>
    </>
  );
}

/** Starts the cycle at the edge that points furthest back in time. Most other edges follow real time and are unsurprising. */
function fromClosingEdge(cycle: readonly Dependency[]): Dependency[] {
  const distances = cycle.map(({ from, to }) => from - to);
  const start = distances.indexOf(Math.max(...distances));
  return [...cycle.slice(start), ...cycle.slice(0, start)];
}

/** The ring's places, each with the kind of its outgoing edge. One place stands for the middle of a long cycle. */
function placesOf(cycle: readonly Dependency[]) {
  const places = cycle.map(({ from, kind }) => ({ name: `T${from}`, kind, isGap: false }));
  if (cycle.length <= drawnMax) return places;
  const hidden = places.slice(drawnMax - 2, -1);
  const gap = { name: `${hidden.length} more`, kind: hidden.at(-1)?.kind ?? "", isGap: true };
  return [...places.slice(0, drawnMax - 2), gap, ...places.slice(-1)];
}

function Ring({ cycle }: Pick<Props, "cycle">) {
  const places = placesOf(cycle);
  const head = useId();
  const step = (2 * Math.PI) / places.length;
  /** The part of the ring that a transaction covers, to each side. */
  const covered = (nodeRadius + 3) / ringRadius;
  const at = (angle: number, radius = ringRadius) => ({
    x: -radius * Math.cos(angle),
    y: -radius * Math.sin(angle),
  });
  return (
    <svg
      viewBox="-140 -122 280 244"
      role="img"
      aria-label={`A cycle of ${cycle.length} transactions`}
    >
      <marker
        id={head}
        viewBox="0 0 8 8"
        refX="7"
        refY="4"
        markerWidth="6"
        markerHeight="6"
        orient="auto"
      >
        <path d="M0 0 8 4 0 8z" />
      </marker>
      {places.map(({ name, kind, isGap }, place) => {
        const angle = place * step;
        const [node, start, end] = [at(angle), at(angle + covered), at(angle + step - covered)];
        const arc = `M${start.x} ${start.y}A${ringRadius} ${ringRadius} 0 0 1 ${end.x} ${end.y}`;
        return (
          <g key={place} class={isGap ? "gap" : undefined}>
            <path class="edge" d={arc} marker-end={`url(#${head})`} />
            <text {...at(angle + step / 2, ringRadius + 12 + kind.length * 2)}>{kind}</text>
            <circle cx={node.x} cy={node.y} r={nodeRadius} />
            <text class="name" {...node}>
              {name}
            </text>
          </g>
        );
      })}
    </svg>
  );
}

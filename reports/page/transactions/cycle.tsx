import type { Dependency } from "porcupine-ts";
import type { VNode } from "preact";
import { printable, withClients } from "../../wording/describe.ts";

type Props = { readonly cycle: readonly Dependency[]; readonly onSelect: (index: number) => void };

/** In the units of the drawing, whose middle is 0, 0. */
const ringRadius = 84;
const nodeRadius = 25;
/** More do not fit on the ring; the list has them all. */
const drawnMax = 7;

const meanings: Readonly<Record<string, string>> = {
  ww: "its write was replaced",
  wr: "its write was read",
  rw: "what it read was replaced",
  process: "same client",
  realtime: "real time",
};

/** Transactions that must each precede the next, shown as a ring of arrows with the reason for each. */
export function Cycle({ cycle, onSelect }: Props): VNode {
  const link = (index: number) => (
    <button type="button" title="Show on the timeline" onClick={() => onSelect(index)}>
      T{index}
    </button>
  );
  return (
    <div class="cycle">
      {cycle.length <= drawnMax && <Ring cycle={cycle} />}
      <div>
        <h3>Each has to come before the next, so none can be the first</h3>
        <ol>
          {cycle.map(({ from, to, kind, reason }) => (
            <li key={from}>
              {link(from)} before {link(to)}{" "}
              <small>
                {kind}: {meanings[kind]}
              </small>
              <p>{printable(withClients(reason))}.</p>
            </li>
          ))}
        </ol>
      </div>
    </div>
  );
}

function Ring({ cycle }: Pick<Props, "cycle">) {
  const step = (2 * Math.PI) / cycle.length;
  /** The part of the ring that a transaction covers, to each side. */
  const covered = (nodeRadius + 3) / ringRadius;
  const at = (angle: number, radius = ringRadius) => ({
    x: -radius * Math.cos(angle),
    y: -radius * Math.sin(angle),
  });
  return (
    <svg
      viewBox="-140 -116 280 232"
      role="img"
      aria-label={`A cycle of ${cycle.length} transactions`}
    >
      <marker
        id="cycle-head"
        viewBox="0 0 8 8"
        refX="7"
        refY="4"
        markerWidth="6"
        markerHeight="6"
        orient="auto"
      >
        <path d="M0 0 8 4 0 8z" />
      </marker>
      {cycle.map(({ from, kind }, place) => {
        const angle = place * step;
        const [node, start, end] = [at(angle), at(angle + covered), at(angle + step - covered)];
        const arc = `M${start.x} ${start.y}A${ringRadius} ${ringRadius} 0 0 1 ${end.x} ${end.y}`;
        return (
          <g key={from}>
            <path class="edge" d={arc} marker-end="url(#cycle-head)" />
            <text {...at(angle + step / 2, ringRadius + 12 + kind.length * 1.6)}>{kind}</text>
            <circle cx={node.x} cy={node.y} r={nodeRadius} />
            <text class="name" {...node}>
              T{from}
            </text>
          </g>
        );
      })}
    </svg>
  );
}

import type { VNode } from "preact";
import type { ApplicationResult, FaultTally, Place } from "../../application-result.ts";
import type { RunResult } from "../../result.ts";
import { plural } from "../../wording/describe.ts";
import { clients, placeName } from "../../wording/node-list.ts";
import { causeWords, suspectedPlaces, suspectKind } from "../../wording/suspect.ts";
import { hueOf } from "../shared/fault-color.ts";
import { Section, Table } from "../shared/table.tsx";
import { type Cell, layOutGraph } from "./graph-layout.ts";

const columnWidth = 160;
const rowHeight = 58;
const boxWidth = 136;
const labelWidth = 72;
const nameCharsMax = 17;

type Part = Place & { readonly faults: FaultTally; readonly isStandIn?: true };
type StateOf = (part: Part) => keyof typeof causeWords | "untested" | "";

/** The call graph of an application, and a table with the same facts. */
export function Services({ result }: { result: RunResult }): VNode | null {
  const application = result.exercised?.application;
  if (application === undefined) return null;
  const { edges, services } = application;
  const attributions = result.checks.flatMap((one) => one.attribution ?? []);
  const stateOf: StateOf = (part) => {
    const own = attributions.find((one) =>
      suspectedPlaces(one).map(placeName).includes(placeName(part)),
    );
    return own ? suspectKind(own) : countOf(part.faults) > 0 || part.isStandIn ? "" : "untested";
  };
  return (
    <Section id="services" title="Services" note="Arrows point from the caller to the callee.">
      <Graph application={application} stateOf={stateOf} />
      <Table head={["Calls or service", "Faults that took effect"]}>
        {[...edges, ...services].map((part) => (
          <tr key={placeName(part)} class={stateOf(part)}>
            <th scope="row">
              {placeName(part)} {stateOf(part).endsWith("suspect") && captionOf(part, stateOf)}
            </th>
            <td>
              {Object.entries(part.faults).map(([kind, count]) => (
                <span key={kind} class="tally">
                  <i class="swatch fault" style={hueOf(kind)} /> {count} {kind}
                </span>
              ))}
            </td>
          </tr>
        ))}
      </Table>
    </Section>
  );
}

function Graph({ application, stateOf }: { application: ApplicationResult; stateOf: StateOf }) {
  const { edges, services } = application;
  const names = [clients, ...services.map(({ service }) => service)];
  const { boxes, routes, columns, rows } = layOutGraph(names, edges);
  const [width, height] = [columns * columnWidth, rows * rowHeight + 16];
  const moveTo = (cell?: Cell) =>
    cell && `translate(${cell.column * columnWidth} ${cell.row * rowHeight})`;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable by keys
    <div class="scroll graph" tabIndex={0}>
      <svg
        role="img"
        aria-label="The call graph. The following table lists its services and the calls between them."
        viewBox={`${-columnWidth / 2} ${-height / 2} ${width} ${height}`}
        style={{ maxWidth: `${width}px`, minWidth: `${width * 0.75}px` }}
      >
        {edges.map((edge, at) => (
          <g key={at} class={stateOf(edge)}>
            <title>{placeName(edge)}</title>
            <Arrow route={routes[at] ?? []} />
            <g transform={moveTo(routes[at]?.[1])}>
              <text y={-11}>{captionOf(edge, stateOf)}</text>
              {Object.keys(edge.faults).map((kind, place, { length }) => (
                <circle
                  key={kind}
                  style={hueOf(kind)}
                  r={4}
                  cy={10}
                  cx={11 * (place - (length - 1) / 2)}
                />
              ))}
            </g>
          </g>
        ))}
        {names.map((name, at) => {
          const service = services[at - 1];
          return (
            <g key={name} class={service && stateOf(service)} transform={moveTo(boxes.get(name))}>
              <title>{name}</title>
              <rect x={-boxWidth / 2} y={-22} width={boxWidth} height={44} rx={service ? 4 : 22} />
              <text class="name" y={service ? -8 : 0}>
                {name.length > nameCharsMax ? `${name.slice(0, 8)}…${name.slice(-8)}` : name}
              </text>
              {service && <text y={10}>{captionOf(service, stateOf)}</text>}
            </g>
          );
        })}
      </svg>
    </div>
  );
}

/** Straight through each cell, and curved between the cells. */
function Arrow({ route }: { route: readonly Cell[] }) {
  const port = (cell: Cell, toward: Cell) => {
    const side = Math.sign(toward.column - cell.column);
    const x = cell.column * columnWidth + (side * (cell.column % 2 ? labelWidth : boxWidth)) / 2;
    const isBox = cell === route[0] || cell === route.at(-1);
    // This keeps the arrows at one service apart.
    const spread = isBox ? 19 * Math.tanh((toward.row - cell.row) / 2) : 0;
    return { x, y: cell.row * rowHeight + spread, side };
  };
  let [line, head] = ["", ""];
  for (const [at, next] of route.slice(1).entries()) {
    const [from, to] = [port(route[at] as Cell, next), port(next, route[at] as Cell)];
    // An edge within one column turns around at its label.
    if (route[0]?.column === route[2]?.column) (at === 0 ? from : to).y += at === 0 ? -8 : 8;
    const [middle, base] = [(from.x + to.x) / 2, to.x + 8 * to.side];
    line += `${line ? "L" : "M"}${from.x} ${from.y}C${middle} ${from.y} ${middle} ${to.y} ${base} ${to.y}`;
    head = `${to.x},${to.y} ${base},${to.y - 4} ${base},${to.y + 4}`;
  }
  return (
    <>
      <path d={line} />
      <polygon points={head} />
    </>
  );
}

function countOf(faults: FaultTally): number {
  return Object.values(faults).reduce((sum, count) => sum + count, 0);
}

function captionOf(part: Part, stateOf: StateOf): string {
  const state = stateOf(part);
  if (state === "") return part.isStandIn ? "stand-in" : plural(countOf(part.faults), "fault");
  return state === "untested" ? "not tested" : `◆ ${causeWords[state]}`;
}

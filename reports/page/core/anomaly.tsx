import type { VNode } from "preact";
import { inShards } from "../../explanation/anomaly-classes.ts";
import type { Focus } from "../../explanation/anomaly-view.ts";
import type { Side } from "../../explanation/core/comparison.ts";
import type { StruckOrders } from "../../explanation/core/core-orders.ts";
import { aboutRecords, isDescribedByRule } from "../../explanation/raft/context-records.ts";
import type { FaultBand } from "../../nodes/fault-bands.ts";
import type { NodeLane } from "../../nodes/node-lanes.ts";
import { asSentence, formatKey, formatMoment, plural } from "../../wording/describe.ts";
import { clientName } from "../../wording/notation.ts";
import { LogLink } from "../address/links.tsx";
import { FailedCalls, Suspect } from "../application/suspect.tsx";
import { TrialEvidence } from "../application/trial-evidence.tsx";
import { LogExcerpt } from "../sections/log-excerpt.tsx";
import { prose } from "../shared/prose.tsx";
import { numeric, Table } from "../shared/table.tsx";
import { momentOf } from "../timeline/model/opening-view.ts";
import { Argument } from "../transactions/argument.tsx";
import { CoreDrawing } from "./core-drawing.tsx";
import { Exchanges } from "./exchanges.tsx";
import { Pager } from "./pager.tsx";
import { StoryTable } from "./story.tsx";

// A `Focus` is one anomaly with its explanation. Its core is the small set of operations that shows it, and `bands` are the run's
// faults. Only a finding of an exploration has a `diff`, and only an anomaly of an application has a `suspect`.

type Props = {
  readonly focuses: readonly Focus[];
  readonly position: number;
  readonly bands: readonly FaultBand[];
  readonly nodes: readonly NodeLane[];
  readonly selected: number | null;
  readonly onPosition: (position: number) => void;
  readonly onSelect: (index: number) => void;
};

/** A longer cycle is shown without the time axis, where the arrows between its operations would cross their labels. */
const timedCycleMax = 3;

/** One anomaly in detail: the rule, the expected and observed values, the core, and why it has no order. */
export function AnomalySection(props: Props): VNode | null {
  const { focuses, position, bands, nodes, selected, onPosition, onSelect } = props;
  const focus = focuses[position];
  if (focus === undefined) return null;
  return (
    <section id="anomaly" aria-labelledby="anomaly-title">
      <div class="bar">
        <h2 id="anomaly-title">
          {focus.diff && `Finding ${position + 1}: `}
          {focus.title}
          {focus.key !== null && (
            <>
              {" "}
              on <code>{formatKey(focus.key)}</code>
              {inShards(focus.shards)}
            </>
          )}
        </h2>
        {!focus.diff && <LogLink at={momentOf(focus)} label="Show in the logs" />}
        {focuses.length > 1 && (
          <Pager focuses={focuses} position={position} onPosition={onPosition} />
        )}
      </div>
      <p class="meaning">{prose(focus.meaning)}</p>
      {focus.caveat && <p class="meaning">{prose(focus.caveat)}</p>}
      {(position > 0 || focus.diff) && <p>{prose(asSentence(focus.sentence))}</p>}
      <RuleLine rule={focus.rule} />
      {focus.gap !== null && (
        <p class="rule gap">
          <b>Missing evidence:</b>
          {focus.gap}
        </p>
      )}
      {!isDescribedByRule(focus) && <Against focus={focus} />}
      {focus.diff && <TrialEvidence diff={focus.diff} />}
      {focus.suspect && (
        <Suspect suspect={focus.suspect} fault={bands.find(({ id }) => id === focus.fault)} />
      )}
      {focus.details !== null && <pre class="last-lines">Details: {focus.details}</pre>}
      {focus.logged !== null && <LogExcerpt logged={focus.logged} />}
      <LastLines lines={focus.lastLines} />
      {focus.notes && <p class="hint">{prose(focus.notes.join(" "))}</p>}
      {focus.story !== null && <StoryTable story={focus.story} />}
      {focus.cycle.length <= timedCycleMax && !((focus.suspect ?? focus.diff) && focus.story) && (
        <CoreDrawing
          focus={focus}
          bands={bands}
          nodes={nodes}
          selected={selected}
          onSelect={onSelect}
        />
      )}
      <Argument key={position} steps={focus} />
      <Writer focus={focus} onSelect={onSelect} />
      {focus.orders !== null && <Struck orders={focus.orders} />}
      <Exchanges {...focus.wire} />
      <FailedCalls focus={focus} />
      <Sidecar focus={focus} onSelect={onSelect} />
      {focus.records.length > 0 && <Records focus={focus} />}
    </section>
  );
}

function LastLines({ lines }: { readonly lines: readonly string[] }) {
  if (lines.length === 0) return null;
  return (
    <>
      <p class="hint">
        The last {plural(lines.length, "line")} of the node's log. The whole file is in logs/ in the
        run's folder.
      </p>
      <pre class="last-lines">{lines.join("\n")}</pre>
    </>
  );
}

function RuleLine({ rule }: Pick<Focus, "rule">) {
  if (rule === null) return null;
  return (
    <p class="rule">
      <b>{rule.certainty === "proven" ? "Violated rule:" : "Likely violated rule:"}</b>
      {rule.text}
      <small>Evidence: {rule.because}.</small>
    </p>
  );
}

/** The two values with their difference marked, or failing that the checker's text. */
function Against({ focus: { comparison, expected, observed } }: { readonly focus: Focus }) {
  if (comparison === null && expected === null && observed === null) return null;
  const said = (title: string, text: string | null): Side => ({
    title,
    pieces: [{ text: text ?? "not stated", isDifferent: false }],
    by: "",
  });
  const sides = comparison ?? {
    expected: said("Expected", expected),
    observed: said("Observed", observed),
  };
  return (
    <div class="against">
      <Box name="expected" {...sides.expected} />
      <Box name="observed" {...sides.observed} />
    </div>
  );
}

function Box({ name, title, pieces, by }: Side & { readonly name: string }) {
  // A response or the output of a command can fill pages, so it scrolls.
  const isLong = pieces.some(({ text }) => text.length > 300 || text.split("\n").length > 8);
  return (
    <div class={name}>
      <h3>{title}</h3>
      <p {...(isLong && { class: "long", tabIndex: 0 })}>
        {pieces.map(({ text, isDifferent }, place) => (
          <>
            {place > 0 && " "}
            {isDifferent ? <Marked key={place} text={text} /> : text}
          </>
        ))}{" "}
        <small>{by}</small>
      </p>
    </div>
  );
}

/** Leaves out a closing bracket that was opened outside the marked text. */
function Marked({ text }: { readonly text: string }) {
  const isClosing = text.endsWith(")") && !text.includes("(");
  return (
    <>
      <mark>{isClosing ? text.slice(0, -1) : text}</mark>
      {isClosing && ")"}
    </>
  );
}

/** The orders that real time allows, each with the point at which it fails. */
function Struck({ orders: { orders, realTime, struck, more } }: { readonly orders: StruckOrders }) {
  if (struck.length === 0) {
    return (
      <p class="hint struck">
        The possible orders are not shown, because their operations are missing from the history.
      </p>
    );
  }
  const all =
    ["", "The only possible order fails.", "Both possible orders fail."][orders] ??
    `All ${orders} possible orders fail.`;
  return (
    <div class="struck">
      <h3>No valid linearization</h3>
      <p class="hint">
        {all} {realTime} The result is the same whether or not other writes took effect in between.
      </p>
      <ol>
        {struck.map(({ letters, rest, why, orders: count }, place) => (
          <li key={place}>
            <span class="sequence">
              {letters.map((letter, at) => (
                <span key={at} class={`letter ${at === letters.length - 1 ? "dead" : ""}`}>
                  {letter}
                </span>
              ))}
              {rest.map((letter) => (
                <span key={letter} class="letter rest" title="not reached">
                  {letter}
                </span>
              ))}
            </span>
            <span>
              {why}
              {count !== null && count > 1 && (
                <small>
                  {" "}
                  ({count < orders ? count : orders === 2 ? "both" : `all ${orders}`} orders fail
                  here)
                </small>
              )}
            </span>
          </li>
        ))}
      </ol>
      {more > 0 && <p class="hint">and {plural(more, "more failing order")}.</p>}
    </div>
  );
}

type OfFocus = { readonly focus: Focus; readonly onSelect: (index: number) => void };

/** The write that produced the value that was read. */
function Writer({ focus: { writer }, onSelect }: OfFocus) {
  if (writer === null) return null;
  return (
    <p class="writer">
      {writer.text}{" "}
      <button type="button" title="Show on the timeline" onClick={() => onSelect(writer.index)}>
        #{writer.index}
      </button>
    </p>
  );
}

/** The other operations on the key, shown on click. */
function Sidecar({ focus, onSelect }: OfFocus) {
  const others = focus.operations.filter(({ part }) => part === "context");
  if (others.length === 0) return null;
  return (
    <details class="beside">
      <summary>
        {plural(others.length + focus.omitted, "concurrent operation")} on this key (not part of the
        anomaly)
      </summary>
      <ul>
        {others.map(({ index, process, node, asked, answered, call }) => (
          <li key={index}>
            <button type="button" onClick={() => onSelect(index)}>
              {formatMoment(call, 3)} client {clientName(process)} {node !== null && `· ${node}`}:{" "}
              {asked} → {answered}
            </button>
          </li>
        ))}
      </ul>
      {focus.omitted > 0 && (
        <p class="hint">{plural(focus.omitted, "more operation")}: see the timeline.</p>
      )}
    </details>
  );
}

/** What the nodes traced, up to the record that broke the invariant. */
function Records({ focus }: { readonly focus: Focus }) {
  return (
    <Table
      class="records"
      caption={aboutRecords(focus)}
      head={[numeric("Time"), "Node", "Record", "Details"]}
    >
      {focus.records.map(({ at, node, kind, pieces, isAgainst }, position) => (
        <tr
          key={position}
          class={isAgainst || position === focus.records.length - 1 ? "culprit" : kind}
        >
          <td class="number">{formatMoment(at, 3)}</td>
          <td>
            <LogLink at={at} node={node}>
              {node}
            </LogLink>
          </td>
          <td>{kind}</td>
          <td>
            {pieces.map(({ text, isDifferent }, place) => (
              <>
                {place > 0 && ", "}
                {isDifferent ? <mark key={place}>{text}</mark> : text}
              </>
            ))}
          </td>
        </tr>
      ))}
    </Table>
  );
}

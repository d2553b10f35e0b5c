import type { VNode } from "preact";
import { useMemo, useState } from "preact/hooks";
import { keysOf, lookupOf, noKey } from "../../explanation/anomaly-analysis.ts";
import type { KeyOrder } from "../../explanation/orders/find-orders.ts";
import type { PairedOperation } from "../../operations/operation.ts";
import {
  describeCall,
  describeResult,
  formatCount,
  formatMoment,
  plural,
} from "../../wording/describe.ts";
import { clientName } from "../../wording/notation.ts";
import { percent } from "../core/core-place.ts";
import type { PageData } from "../shared/page-data.ts";
import { type Point, pageOf, pointsOf, underWay } from "./order-points.ts";
import { partialOrders } from "./order-prefixes.ts";
import { PartialOrderList } from "./partial-orders.tsx";

// The "Linearization" section of a report. If a key has no valid order, `stuck` is the first operation to complete that no order
// can include, and the order that is shown ends before it.

/** The number of operations per page of an order. */
const pageSize = 60;

/** One order of the operations of a key, as it was found when the page was written. */
export function LinearizationSection(props: {
  readonly data: PageData;
  readonly keyAtFirst: string | null;
  readonly onSelect: (index: number) => void;
}): VNode | null {
  const { data, keyAtFirst, onSelect } = props;
  const { orders, table } = data;
  const lookup = useMemo(() => lookupOf(table), [table]);
  const keys = useMemo(() => keysOf(table), [table]);
  const [key, setKey] = useState<string | null>(null);
  if (orders === null || keys.length === 0) return null;
  const chosen = key ?? keyAtFirst ?? keys[0] ?? "";
  const operations = lookup.onKey(chosen);
  const partial = partialOrders(data.view.result.checks, chosen, operations);
  const found = orders.find((order) => order.key === chosen);
  return (
    <section id="linearization" aria-labelledby="linearization-title">
      <div class="bar">
        <h2 id="linearization-title">Linearization</h2>
        {chosen !== noKey && (
          <label>
            key{" "}
            <select value={chosen} onChange={(event) => setKey(event.currentTarget.value)}>
              {keys.map((name) => (
                <option key={name}>{name}</option>
              ))}
            </select>
          </label>
        )}
        {key === null && (
          <button type="button" onClick={() => setKey(chosen)}>
            Show linearization
          </button>
        )}
      </div>
      {key === null ? (
        <p class="hint">
          An order in which each operation takes effect at one moment between its request and its
          response. If there is none, the order ends at the first response that it cannot explain.
        </p>
      ) : (
        <Order found={found} operations={operations} onSelect={onSelect} />
      )}
      {key !== null && partial !== null && <PartialOrderList found={partial} />}
    </section>
  );
}

function Order(props: {
  readonly found: KeyOrder | undefined;
  readonly operations: readonly PairedOperation[];
  readonly onSelect: (index: number) => void;
}) {
  const { found, operations, onSelect } = props;
  if (found === undefined) {
    return (
      <p class="hint">
        This report has no linearization of these {plural(operations.length, "operation")}. A report
        includes a few thousand ordered operations, starting with the keys whose anomalies it lists.{" "}
        <code>whitewater check</code> checks every key.
      </p>
    );
  }
  if (found.verdict === "unknown") {
    return <p class="hint">No linearization was found within the report's search limit.</p>;
  }
  const points = pointsOf(found, operations);
  const stuck = operations.find(({ index }) => index === found.stuck) ?? null;
  return (
    <>
      <p>{summaryOf(found, { points, stuck, operations })}</p>
      <Pages key={found.key} points={points} stuck={stuck} onSelect={onSelect} />
    </>
  );
}

/** Pages through an order. An order that gets stuck opens at its end, and any other at its beginning. */
function Pages(props: {
  readonly points: readonly Point[];
  readonly stuck: PairedOperation | null;
  readonly onSelect: (index: number) => void;
}) {
  const { points: all, stuck, onSelect } = props;
  const [page, setPage] = useState(stuck === null ? 0 : Number.MAX_SAFE_INTEGER);
  const { points, from, to, pages } = pageOf(all, page, pageSize);
  const current = Math.floor(Math.max(0, from - 1) / pageSize);
  const isLast = current === pages - 1;
  const turn = (name: string, target: number, isOff: boolean) => (
    <button type="button" disabled={isOff} onClick={() => setPage(target)}>
      {name}
    </button>
  );
  return (
    <>
      {pages > 1 && (
        <p class="linear-pages">
          {turn("« First", 0, current === 0)}
          {turn("‹ Previous", current - 1, current === 0)}
          <span aria-live="polite">
            {formatCount(from)} to {formatCount(to)} of {formatCount(all.length)}
          </span>
          {turn("Next ›", current + 1, isLast)}
          {turn("Last »", pages - 1, isLast)}
        </p>
      )}
      <Drawing points={points} stuck={isLast ? stuck : null} onSelect={onSelect} />
    </>
  );
}

function summaryOf(
  found: KeyOrder,
  drawn: {
    readonly points: readonly Point[];
    readonly stuck: PairedOperation | null;
    readonly operations: readonly PairedOperation[];
  },
): string {
  const { points, stuck, operations } = drawn;
  if (stuck === null) {
    return `${formatCount(points.length)} of ${formatCount(operations.length)} operations took effect in this order. The others had no effect.`;
  }
  const open = underWay(found, operations);
  const others =
    open === 0
      ? ""
      : ` That holds even if ${plural(open, "operation")} in flight had taken effect by then.`;
  const last = points.at(-1);
  const known =
    last === undefined
      ? ""
      : `The earlier responses fit this order of ${plural(points.length, "operation")}, which ends in the state ${last.state}. `;
  return (
    `${found.key === noKey ? "The history" : "This key"} has ${plural(operations.length, "operation")}. No order explains all responses up to ${formatMoment(stuck.return ?? stuck.call, 3)}. ` +
    `${known}Client ${clientName(stuck.process)}'s ${describeCall(stuck)} → ${describeResult(stuck)} completed at that time and fits in no order.${others}`
  );
}

/** One row per operation in the order found, with its interval and its linearization point. */
function Drawing(props: {
  readonly points: readonly Point[];
  readonly stuck: PairedOperation | null;
  readonly onSelect: (index: number) => void;
}) {
  const { points, stuck, onSelect } = props;
  const last = stuck && { operation: stuck, at: null, state: `✕ ${describeResult(stuck)}` };
  const rows = last === null ? points : [...points, last];
  const all = rows.map(({ operation }) => operation);
  if (all.length === 0) return null;
  const from = Math.min(...all.map(({ call }) => call));
  const to = Math.max(
    ...points.map(({ at }) => at),
    ...all.map((one) => one.return ?? one.call),
    from + 1e6,
  );
  const left = (at: number) => percent((Math.min(at, to) - from) / (to - from));
  const bar = ({ call, return: end }: PairedOperation) => ({
    left: left(call),
    width: percent(Math.max(0, (end ?? to) - call) / (to - from)),
  });
  return (
    <ol class="linear">
      {rows.map(({ operation, at, state }) => (
        <li key={operation.index} class={at === null ? "stuck" : undefined}>
          <button type="button" onClick={() => onSelect(operation.index)}>
            <span class="op-line">
              client {clientName(operation.process)}: {describeCall(operation)}
            </span>
            <span class="track">
              <i class={`op ${operation.outcome}`} style={bar(operation)} />
              {at !== null && (
                <i class="point" style={{ left: left(at) }} title={formatMoment(at, 6)} />
              )}
            </span>
            <span class="op-line state">{state}</span>
          </button>
        </li>
      ))}
    </ol>
  );
}

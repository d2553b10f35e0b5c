import type { VNode } from "preact";
import type { PairedOperation } from "../../operations/operation.ts";
import { describeCall, describeResult, formatCount, plural } from "../../wording/describe.ts";
import { clientName } from "../../wording/notation.ts";
import type { PartialOrder, PartialOrders } from "./order-prefixes.ts";

/** One line for each of a core's longest partial orders, with the point at which it fails. */
export function PartialOrderList(props: {
  readonly found: PartialOrders;
  readonly onSelect: (index: number) => void;
}): VNode {
  const { partial, of, unlisted, all } = props.found;
  const [alone] = partial;
  if (of === 1 && alone !== undefined) return <Alone one={alone} onSelect={props.onSelect} />;
  return (
    <>
      <h3>No valid linearization: {formatCount(of)} operations contradict each other</h3>
      <p class="hint">
        This list covers only those operations. Any other write of the key may take effect in
        between, or never. Real time allows {plural(all, "order")}
        {unlisted > 0 ? ` (${formatCount(unlisted)} not listed)` : ""}. Each is shown up to the
        operation at which it fails, longest first:
      </p>
      <ol class="partial-orders">
        {partial.map((one) => (
          <li key={[...one.held, one.dies].map(({ index }) => index).join()}>
            <Line one={one} of={of} onSelect={props.onSelect} />
          </li>
        ))}
      </ol>
    </>
  );
}

/** An operation that is impossible by itself, so there are no orders to show. */
function Alone(props: {
  readonly one: PartialOrder;
  readonly onSelect: (index: number) => void;
}): VNode {
  const { dies } = props.one;
  return (
    <>
      <h3>No valid linearization: one operation is impossible by itself</h3>
      <p class="hint">No combination or order of the key's writes can produce this result:</p>
      <p class="partial-orders">
        <span class="dies">
          ✕{" "}
          <button type="button" class="link" onClick={() => props.onSelect(dies.index)}>
            client {clientName(dies.process)}: {wordsOf(dies)}
          </button>
        </span>
      </p>
    </>
  );
}

function Line(props: {
  readonly one: PartialOrder;
  readonly of: number;
  readonly onSelect: (index: number) => void;
}): VNode {
  const { one, of, onSelect } = props;
  const { held, dies, isTwice, states, moreStates, orders } = one;
  const link = (operation: PairedOperation, text: string) => (
    <button type="button" class="link" onClick={() => onSelect(operation.index)}>
      {text}
    </button>
  );
  const others = moreStates === 0 ? "" : ` or ${formatCount(moreStates)} more`;
  return (
    <>
      <b>
        {formatCount(held.length)} of {formatCount(of)}
      </b>
      {orders > 1 ? ` (${plural(orders, "order")})` : ""}:{" "}
      {held.map((operation) => (
        <>
          {link(operation, `client ${clientName(operation.process)}: ${wordsOf(operation)}`)}
          {" › "}
        </>
      ))}
      <span class="dies">
        ✕ {link(dies, `client ${clientName(dies.process)}: ${wordsOf(dies)}`)}
        {isTwice ? ", unless a write took effect twice; the state is " : ", in the state "}
        {states.join(" or ")}
        {others}
      </span>
    </>
  );
}

function wordsOf(operation: PairedOperation): string {
  return `${describeCall(operation)} → ${describeResult(operation)}`;
}

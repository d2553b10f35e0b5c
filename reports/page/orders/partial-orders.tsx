import type { VNode } from "preact";
import type { PairedOperation } from "../../operations/operation.ts";
import { describeCall, describeResult, formatCount, plural } from "../../wording/describe.ts";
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
      <h3>Why there is none: the {formatCount(of)} that contradict each other</h3>
      <p class="hint">
        Not the whole key: these alone, while every other write of the key may take effect in
        between or never. Real time allows {plural(all, "order")} of them
        {unlisted > 0 ? `; ${formatCount(unlisted)} are not listed` : ""}. The longest first, each
        up to where it dies:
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
      <h3>Why there is none: one operation has no place by itself</h3>
      <p class="hint">
        Whichever writes of the key had taken effect by then, and in whichever order, it cannot have
        been answered so:
      </p>
      <p class="partial-orders">
        <span class="dies">
          ✕{" "}
          <button type="button" class="link" onClick={() => props.onSelect(dies.index)}>
            client {dies.process}: {wordsOf(dies)}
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
          {link(operation, `client ${operation.process}: ${wordsOf(operation)}`)}
          {" › "}
        </>
      ))}
      <span class="dies">
        ✕ {link(dies, `client ${dies.process}: ${wordsOf(dies)}`)}
        {isTwice
          ? ", unless a write that was asked for once took effect twice; the state is "
          : ", in the state "}
        {states.join(" or ")}
        {others}
      </span>
    </>
  );
}

function wordsOf(operation: PairedOperation): string {
  return `${describeCall(operation)} → ${describeResult(operation)}`;
}

import type { VNode } from "preact";
import type { PairedOperation } from "../../operations/operation.ts";
import { describeCall, describeResult, formatCount, plural } from "../../wording/describe.ts";
import { clientName } from "../../wording/notation.ts";
import { OperationLink } from "../address/links.tsx";
import type { PartialOrder, PartialOrders } from "./order-prefixes.ts";

/** One line for each of a core's longest partial orders, with the point at which it fails. */
export function PartialOrderList(props: { readonly found: PartialOrders }): VNode {
  const { partial, of, unlisted, all } = props.found;
  const [alone] = partial;
  if (of === 1 && alone !== undefined) return <Alone one={alone} />;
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
            <Line one={one} of={of} />
          </li>
        ))}
      </ol>
    </>
  );
}

/** An operation that is impossible by itself, so there are no orders to show. */
function Alone({ one: { dies } }: { readonly one: PartialOrder }): VNode {
  return (
    <>
      <h3>No valid linearization: one operation is impossible by itself</h3>
      <p class="hint">No combination or order of the key's writes can produce this result:</p>
      <p class="partial-orders">
        <span class="dies">✕ {link(dies)}</span>
      </p>
    </>
  );
}

function Line({ one, of }: { readonly one: PartialOrder; readonly of: number }): VNode {
  const { held, dies, isTwice, states, moreStates, orders } = one;
  const others = moreStates === 0 ? "" : ` or ${formatCount(moreStates)} more`;
  return (
    <>
      <b>
        {formatCount(held.length)} of {formatCount(of)}
      </b>
      {orders > 1 ? ` (${plural(orders, "order")})` : ""}:{" "}
      {held.flatMap((operation) => [link(operation), " › "])}
      <span class="dies">
        ✕ {link(dies)}
        {isTwice ? ", unless a write took effect twice; the state is " : ", in the state "}
        {states.join(" or ")}
        {others}
      </span>
    </>
  );
}

function link(operation: PairedOperation): VNode {
  return (
    <OperationLink index={operation.index}>
      client {clientName(operation.process)}: {describeCall(operation)} →{" "}
      {describeResult(operation)}
    </OperationLink>
  );
}

import type { VNode } from "preact";
import type { Argument as Steps } from "../../explanation/by-checker/isolation-argument.ts";
import { Cycle, Edge } from "./cycle.tsx";

type Props = {
  readonly steps: Steps;
  /** The number of the enclosing case, such as `1.2`. */
  readonly within?: string;
};

/** With more forced orders than this, their cycles start collapsed. */
const expandedMax = 3;

/** Why some transactions have no valid order: the write orders that are forced, and then a cycle or two cases that both fail. */
export function Argument({ steps, within }: Props): VNode {
  const { forced = [], cycle, cases = [] } = steps;
  return (
    <>
      {forced.length > 0 && (
        <div class="forced">
          <h3>Forced write orders: no read shows them, but the opposite order is impossible</h3>
          <ol>
            {forced.map(({ order, otherwise }, place) => (
              <li key={place}>
                <Edge edge={order} />
                <details open={forced.length <= expandedMax}>
                  <summary>
                    T{order.to} before T{order.from} would close this cycle
                  </summary>
                  <ol>
                    {otherwise.map((edge, at) => (
                      <li key={at}>
                        <Edge edge={edge} />
                      </li>
                    ))}
                  </ol>
                </details>
              </li>
            ))}
          </ol>
        </div>
      )}
      {cycle.length > 0 && <Cycle cycle={cycle} />}
      {cases.length > 0 && <h3>Two writes can be in either order, and both cases fail</h3>}
      {cases.map((one, place) => {
        const number = within === undefined ? `${place + 1}` : `${within}.${place + 1}`;
        return (
          <div key={number} class="case">
            <div>
              <b>Case {number}:</b> <Edge edge={one.assumed} />
            </div>
            <Argument steps={one} within={number} />
          </div>
        );
      })}
    </>
  );
}

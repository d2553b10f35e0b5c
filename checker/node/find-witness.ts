import type { Budget } from "../contracts/checker.ts";
import type { Model } from "../contracts/model.ts";
import { type Operations, operationAt } from "../history/operations.ts";
import { certify } from "../linearizability/certify.ts";

/** `stats.witness` of a linearizable history. It omits the operations of unknown outcome that it does not need. */
export type LinearizableWitness = {
  /** For each independent key: the indexes of the invocations, in an order that the model allows. */
  readonly orders: readonly { readonly key?: string; readonly indexes: readonly number[] }[];
  /** The first operations of these orders, each with the state after it, as the model describes them. */
  readonly steps: readonly WitnessStep[];
};

type WitnessStep = {
  readonly key?: string;
  readonly index: number;
  readonly text: string;
  readonly state: string;
};

const stepsMax = 200;

/** Returns null if the budget runs out. */
export function findWitness(
  model: Model,
  operations: Operations,
  budget: Budget,
): LinearizableWitness | null {
  const certificate = certify(model, operations, budget);
  if (certificate.verdict !== "valid") return null;
  const ordered = certificate.orders.flatMap((order) => [...order]);
  const rowsByKey = Map.groupBy(ordered, (row) =>
    model.partitionByKey ? operations.keys[operations.key[row] ?? -1] : undefined,
  );
  const steps: WitnessStep[] = [];
  const orders = [...rowsByKey].map(([key, rows]) => {
    const place = key === undefined ? {} : { key };
    let state = model.init();
    for (const row of rows.slice(0, stepsMax - steps.length)) {
      const operation = operationAt(operations, row);
      state = model.step(state, operation);
      const [text, after] = [model.describeOperation(operation), model.describeState(state)];
      steps.push({ ...place, index: operation.index, text, state: after });
    }
    return { ...place, indexes: rows.map((row) => operations.index[row] ?? 0) };
  });
  return { orders, steps };
}

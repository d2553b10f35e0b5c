// `errorIf` may match a header or an ignored field, which no state has.
import { type Learned, type Observed, orderOf } from "./controls.ts";
import { damageOf, type Judge } from "./damage.ts";
import { type Difference, placeAt } from "./states.ts";

const hiddenError = { path: [".errorIf"], expected: ["false"], observed: ["true"] };
const doubt =
  "the compared fields do not show the error. If it is harmless, exclude it from `errorIf`";

/** A trial cannot pass while one of its reads has an error that the judge did not see. */
export function withHiddenErrors(judge: Judge, { orders }: Learned): Judge {
  const controls = [...orders.values()].flat();
  /** Such as `state: failed`, which the file may accept. */
  const mayExplain = (one: Difference) =>
    damageOf(one) === "impossible-state" &&
    one.observed.some((text) =>
      controls.every(({ state }) => !placeAt(state, one.read, one.path)?.values.includes(text)),
    );
  return (trial, nearest, all) => {
    const judgement = judge(trial, nearest, all);
    const hidden = newErrors(trial, orders.get(orderOf(nearest)) ?? [])
      .filter((read) => !all.some((one) => one.read === read && mayExplain(one)))
      .map((read) => ({ read, ...hiddenError }));
    if (hidden.length === 0) return judgement;
    const { wrong } = judgement;
    return { ...judgement, wrong: [...wrong, ...hidden], ...(wrong.length === 0 && { doubt }) };
  };
}

function newErrors({ reads }: Observed, controls: readonly Observed[]): string[] {
  return Object.keys(reads).filter(
    (read) =>
      reads[read]?.isError &&
      controls.some(({ state }) => state.has(read)) &&
      !controls.some((one) => one.reads[read]?.isError),
  );
}

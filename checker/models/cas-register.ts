import { isSameJson } from "../base/json.ts";
import type { Model } from "../contracts/model.ts";
import type { Operation } from "../history/operation.ts";
import { forms } from "../history/operations.ts";
import { model as register } from "./register.ts";
import { casInput } from "./shared/register-words.ts";

/**
 * A register with compare-and-set: `cas` carries `[from, to]` and sets `to` iff the value is `from`.
 *
 * An acknowledged cas matched, and one rejected with `ErrVersion` saw another value. A `maybe` or `open` cas sets `to` if the
 * value is `from` when it is evaluated. The value is null before the first write.
 */
export const model: Model<unknown> = {
  ...register,
  name: "cas-register",
  summary: "a register: read, write and compare-and-set one value",
  functions: ["read", "write", "cas"],
  malformed: ({ f, input }) =>
    f !== "cas" || (Array.isArray(input) && input.length === 2)
      ? undefined
      : `expected [from, to] as the value of a cas, got ${JSON.stringify(input) ?? "none"}`,
  readable: ({ functions, f, input }) => {
    const cas = functions.indexOf("cas");
    return (row) => f[row] !== cas || input.form[row] === forms.pair;
  },
  step: (state, operation) =>
    operation.f === "cas" ? stepCas(state, operation) : register.step(state, operation),
};

function stepCas(state: unknown, { outcome, input, error }: Operation): unknown {
  const { from, to } = casInput(input);
  const isMatch = isSameJson(from, state);
  if (outcome === "refused") {
    const isExpected = error === "ErrNoKey" ? state === null : !isMatch;
    return isExpected ? state : undefined;
  }
  if (isMatch) return to;
  return outcome === "ok" ? undefined : state;
}

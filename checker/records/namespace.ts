import { defineModel } from "../contracts/define-model.ts";
import type { Model } from "../contracts/model.ts";
import type { Op } from "../history/history.ts";

/** Models whether a file with a given name exists. */
export const namespace: Model = defineModel<boolean>({
  name: "namespace",
  functions: ["create", "delete", "stat"],
  init: () => false,
  step(isThere, { f, outcome, output }) {
    if (f === "stat") return outcome !== "ok" || output === isThere ? isThere : undefined;
    const wanted = f === "create";
    if (outcome === "refused") return isThere === wanted ? isThere : undefined;
    return outcome === "ok" && isThere === wanted ? undefined : wanted;
  },
  isObserver: ({ f, outcome }) => f === "stat" || outcome === "refused",
  describeState: (isThere) => (isThere ? "there" : "absent"),
}) as Model;

/** The history reduced to namespace operations. Every line keeps its index. */
export function namesIn(ops: readonly Op[]): Op[] {
  return ops.map((op) => {
    const { index, time, f, error } = op;
    if (!namespace.functions.includes(f))
      return { index, time, f, process: "nemesis", type: "info" };
    // The search recognizes this error as a rejection that observed the state.
    return error === "exists" ? { ...op, error: "ErrVersion" } : op;
  });
}

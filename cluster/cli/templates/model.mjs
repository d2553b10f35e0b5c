// A custom model. Add it to a workload's `check` list: - { checker: linearizable, model: ./model.mjs }
import { defineModel } from "whitewater";

// A reentrant lock. Each key is one lock, which is free again after as many releases as acquires.
export default defineModel({
  functions: ["acquire", "release"],
  init: () => ({ holder: null, depth: 0 }),
  // Returns the next state, or undefined if the operation cannot end this way in this state.
  step(state, { f, process, outcome }) {
    const { holder, depth } = state;
    const isAllowed = holder === process || (f === "acquire" && holder === null);
    if (outcome === "refused") return isAllowed ? undefined : state;
    if (!isAllowed) return undefined;
    if (f === "acquire") return { holder: process, depth: depth + 1 };
    return { holder: depth === 1 ? null : holder, depth: depth - 1 };
  },
  describeState: ({ holder }) => (holder === null ? "free" : `held by client ${holder}`),
});

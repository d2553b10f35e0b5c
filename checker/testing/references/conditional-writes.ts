import type { Reference } from "../reference.ts";
import { isConditional, someExplanation } from "./explanations.ts";
import { weakHistory } from "./weak-store.ts";

export const reference: Reference = {
  generate: (random) => weakHistory(random, ["cas", "cas", "versioned"]),
  holds: (one) =>
    someExplanation(one, ({ writes, shown }) => {
      const replaced = writes.filter(isConditional).flatMap((write) => shown.get(write));
      return new Set(replaced).size === replaced.length;
    }),
};

import type { Random } from "../random.ts";
import type { Planned } from "./calls.ts";

export type Ending = ReturnType<Planned["complete"]>;

/** Usually performs an operation and reports its result. Otherwise the outcome is unknown, or a failure that may be a lie. */
export function unreliably(random: Random, perform: () => Ending): () => Ending {
  return () => {
    if (random.chance(0.78)) return perform();
    const type = random.pick(["fail", "info"] as const);
    if (random.chance(type === "info" ? 0.6 : 0.3)) perform();
    return {
      type,
      error: random.pick(type === "info" ? ["timeout", "ErrMaybe"] : ["down", "held"]),
    };
  };
}

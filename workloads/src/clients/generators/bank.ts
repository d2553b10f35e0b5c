import { accounts } from "../../../../cluster/interfaces/bank.ts";
import type { Draws, ModelGenerator } from "./model-generator.ts";

/** Large enough that two half-applied transfers rarely cancel out. */
const amountMax = 100;

/** Generates a `transfer` between two accounts of a bank, or a `read` of all accounts. */
export function createBank({ rng }: Draws): ModelGenerator {
  return {
    build({ f }, key) {
      if (f === "read") return { f, key };
      const [from, to] = rng.shuffle(accounts);
      return { f, key, value: { from, to, amount: rng.int(1, amountMax) } };
    },
  };
}

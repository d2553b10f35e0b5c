import type { CheckOptions } from "../contracts/checker.ts";
import type { TransactionOptions } from "./check-transactions.ts";
import { type Level, levels } from "./levels.ts";
import { type AssumptionName, assumptions } from "./orders/assumptions.ts";

/** Parses the checker's options from a workload or the command line. Throws `RangeError` for an unknown name. */
export function parseOptions({
  consistency = "strict-serializable",
  assume = [],
}: CheckOptions): TransactionOptions {
  const names = Array.isArray(assume) ? assume : [assume];
  return {
    consistency: oneOf<Level>("consistency", levels, consistency),
    assume: names.map((name) => {
      return oneOf("assume", Object.keys(assumptions) as AssumptionName[], name);
    }),
  };
}

function oneOf<Name extends string>(option: string, known: readonly Name[], given: unknown): Name {
  const name = known.find((one) => one === given);
  if (name !== undefined) return name;
  throw new RangeError(`${option}: expected one of ${known.join(", ")}, got ${String(given)}`);
}

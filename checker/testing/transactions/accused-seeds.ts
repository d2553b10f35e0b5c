import { checkTransactions } from "../../transactions/check-transactions.ts";
import { transactionsOf } from "../../transactions/history/transactions-of.ts";
import { createRandom } from "../random.ts";
import { type DatabaseShape, simulateTransactions } from "./simulated-database.ts";

/** The seeds, out of `count`, for which a database violates the isolation level that it claims. */
export function accusedSeeds(shape: DatabaseShape, count: number): number[] {
  const options = { consistency: shape.isolation, assume: [] };
  return Array.from({ length: count }, (_, at) => at + 1).filter((seed) => {
    const ops = simulateTransactions(shape, createRandom(seed));
    return checkTransactions(transactionsOf(ops), options).verdict === "invalid";
  });
}

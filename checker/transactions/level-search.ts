import type { Anomaly } from "../contracts/anomaly.ts";
import { describeTransaction } from "./explanation/describe-transaction.ts";
import { explainRefutation, nameRefutation } from "./explanation/explain-refutation.ts";
import { cyclesOf, refute } from "./explanation/refute.ts";
import { anomalyOf } from "./explanation/to-anomaly.ts";
import type { Roles } from "./history/roles.ts";
import { endings, type Transactions } from "./history/transactions.ts";
import { has, impliedBy, type Level, type LevelSet } from "./levels.ts";
import { findOrder, type SearchLimits, type SearchResult } from "./search/find-order.ts";
import { type Footprint, footprintOf } from "./search/footprint.ts";
import { replayWitness } from "./search/replay-witness.ts";
import { type Rules, searchedRules } from "./search/rules.ts";
import { shrink } from "./search/shrink.ts";

/** A larger set of transactions is listed without an argument. */
const explainedRowsMax = 100;

/**
 * Searches one history for a witness of each isolation level, which is an order of its transactions that explains every read. The
 * history must have no anomaly that shows without a cycle. A footprint has the reads and writes that the search must order.
 */
export class LevelSearch {
  /** The levels that a replayed witness proves. */
  proven: LevelSet = 0;
  /** The witness of each level that has its own. */
  readonly witnesses: Map<Level, Int32Array> = new Map();
  readonly #transactions: Transactions;
  readonly #roles: Roles;
  readonly #limitsOf: (level: Level | null) => SearchLimits;
  readonly #results = new Map<Level, SearchResult>();
  readonly #rows: readonly number[];
  #footprint: Footprint | null = null;

  /** `limitsOf` gets null for the searches that only reduce an anomaly. */
  constructor(
    transactions: Transactions,
    roles: Roles,
    limitsOf: (level: Level | null) => SearchLimits,
  ) {
    this.#transactions = transactions;
    this.#roles = roles;
    this.#limitsOf = limitsOf;
    const rows = Array.from({ length: transactions.count }, (_, row) => row);
    this.#rows = rows.filter((row) => transactions.ending[row] !== endings.aborted);
  }

  decide(level: Level): SearchResult["verdict"] {
    if (has(this.proven, level)) return "valid";
    const known = this.#results.get(level);
    if (known !== undefined) return known.verdict;
    const rules = searchedRules.get(level) as Rules;
    this.#footprint ??= footprintOf(this.#transactions, this.#roles, this.#rows);
    const result = findOrder(this.#transactions, this.#footprint, rules, this.#limitsOf(level));
    this.#results.set(level, result);
    if (result.verdict !== "valid") return result.verdict;
    const problem = replayWitness(this.#transactions, rules, result.witness);
    if (problem !== null) throw new Error(`the witness for ${level} is wrong: ${problem}`);
    this.proven |= impliedBy(level);
    this.witnesses.set(level, result.witness);
    return "valid";
  }

  /** Explains a level for which `decide` has returned `invalid`, with a minimal set of transactions. */
  explain(level: Level, excludes: readonly Level[]): Anomaly {
    const transactions = this.#transactions;
    const rules = searchedRules.get(level) as Rules;
    const result = this.#results.get(level);
    const limits = this.#limitsOf(null);
    const footprint = (rows: readonly number[]): Footprint =>
      footprintOf(transactions, this.#roles, rows);
    const isInvalid = (rows: readonly number[]): boolean =>
      findOrder(transactions, footprint(rows), rules, limits).verdict === "invalid";
    const near = result?.verdict === "invalid" ? result.near : 0;
    const core = shrink(this.#rows, near, isInvalid, limits.shouldStop);
    const refutation =
      core.length > explainedRowsMax ? null : refute(transactions, footprint(core), rules);
    const name = nameRefutation(refutation, rules);
    const argument = explainRefutation(transactions, refutation, core.length);
    // The latest transaction of a cycle is usually the one whose read is surprising. The rest of the core wrote what they read.
    const rows = core.slice(-explainedRowsMax);
    const cycles = refutation === null ? [] : cyclesOf(refutation).reverse();
    const named = cycles.flatMap((cycle) => cycle.map(({ from }) => from).sort((a, b) => b - a));
    const listed = [...new Set([...named, ...rows])].map((row) =>
      describeTransaction(transactions, row),
    );
    const details = { ...argument, excludes, transactions: listed };
    return anomalyOf(transactions, name, named.length === 0 ? rows : named, details);
  }
}

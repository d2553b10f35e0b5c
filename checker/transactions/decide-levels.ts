import type { Budget } from "../contracts/checker.ts";
import { excludedBy } from "./anomalies.ts";
import { anomalyOf, ofCycle, ofFinding, ofVersions } from "./explanation/to-anomaly.ts";
import { findInternal } from "./findings/find-internal.ts";
import { findLostUpdates } from "./findings/find-lost-updates.ts";
import { findTornAppend } from "./findings/find-torn-appends.ts";
import { findDirtyUpdates, findWrongValues } from "./findings/find-wrong-values.ts";
import type { IsolationFinding } from "./findings/finding.ts";
import { findCycles } from "./graph/find-cycles.ts";
import { type Graph, GraphBuilder } from "./graph/graph.ts";
import { type Roles, rolesOf } from "./history/roles.ts";
import type { Transactions } from "./history/transactions.ts";
import { LevelSearch } from "./level-search.ts";
import { fallWith, has, impliedBy, type Level, type LevelSet } from "./levels.ts";
import { addListOrder } from "./orders/add-list-order.ts";
import { addRealTime } from "./orders/add-real-time.ts";
import { addRegisterOrder, type CyclicVersions } from "./orders/add-register-order.ts";
import type { TransactionOptions } from "./parse-options.ts";
import type { SearchLimits } from "./search/find-order.ts";
import { searchedRules } from "./search/rules.ts";
import { Tally } from "./tally.ts";
import { checkVisibility, visibilityAnomalies } from "./weak/check-visibility.ts";
import { findUnrepeatable, readsAndWritesOf } from "./weak/outside-reads.ts";

// A level has fallen if an anomaly excludes it, and is open if it can be checked and has not fallen. A witness is an order of the
// transactions that proves a level. A finding is an anomaly that shows without a cycle, but `tally.findings` has the anomalies of
// any kind that violate the requested level. Strays are reads of a list that contradict the other reads of its key.

/** Decides as many isolation levels as it can for one history. Cheap and well-known anomalies come first. */
export class LevelDecision {
  readonly tally: Tally;
  readonly search: LevelSearch;
  /** The levels whose check ran out of its budget. */
  readonly undecided: Set<Level> = new Set();
  readonly #transactions: Transactions;
  readonly #options: TransactionOptions;
  readonly #budget: Budget;
  readonly #roles: Roles;
  #dependencies: { readonly graph: Graph; readonly cyclic: readonly CyclicVersions[] } | null =
    null;
  #provenWithoutSearch: LevelSet = 0;

  constructor(transactions: Transactions, options: TransactionOptions, budget: Budget) {
    this.#transactions = transactions;
    this.#options = options;
    this.#budget = budget;
    this.#roles = rolesOf(transactions);
    this.tally = new Tally(options);
    this.search = new LevelSearch(transactions, this.#roles, (level) => this.#limitsOf(level));
  }

  /** The levels that certainly hold. */
  get proven(): LevelSet {
    return (
      (this.search.proven | this.#provenWithoutSearch) & ~this.tally.fallen & ~this.tally.unchecked
    );
  }

  /** The dependencies that every explanation of the history has. */
  get graph(): Graph {
    return this.#findDependencies().graph;
  }

  /** Calls `onInvalid` before slow work, once the requested level is certainly violated. */
  run(onInvalid: () => void): void {
    const [transactions, roles, { tally, search }] = [this.#transactions, this.#roles, this];
    const findings = [...findingsOf(transactions, roles)];
    const torn = findings.length === 0 ? findTornAppend(transactions, roles) : null;
    const searched = [...searchedRules.keys()].filter((level) => tally.isOpen(level));
    const canSearch = findings.length === 0 && torn === null;
    // Even an accidental order within clients guides the search, and its witness serves the weaker levels.
    if (canSearch && this.#options.knownOrder === "none")
      search.decide("strong-session-serializable");
    // A witness for the strongest level rules out every anomaly.
    if (
      canSearch &&
      this.#options.assume.length === 0 &&
      search.decide(searched[0] as Level) === "valid"
    )
      return;

    const { graph, cyclic } = this.#findDependencies();
    for (const one of cyclic) tally.add("cyclic-versions", () => ofVersions(transactions, one));
    for (const finding of findings) tally.add(finding.name, () => ofFinding(transactions, finding));
    for (const cycle of findCycles(graph))
      tally.add(cycle.name, () => ofCycle(transactions, roles, cycle));
    if (torn !== null) this.#addIfNew(torn);
    // Any order of the writes that agrees with an acyclic graph satisfies these levels. Contradicting lists hide some of it.
    if (transactions.strays.size === 0)
      this.#provenWithoutSearch = impliedBy("strong-read-committed");
    if (tally.findings.count > 0) onInvalid();

    const refuted = searched.filter((level) => {
      const verdict = canSearch && tally.isOpen(level) ? search.decide(level) : null;
      if (verdict === "unknown") this.undecided.add(level);
      return verdict === "invalid";
    });
    this.#checkWeakLevels();
    this.#checkTransitiveReads();
    for (const level of refuted.reverse()) this.#addRefuted(level, onInvalid);
  }

  #addRefuted(level: Level, onInvalid: () => void): void {
    const { tally, search } = this;
    // Without predicate reads, Adya's repeatable read forbids the same cycles as serializability.
    const isTimeless = searchedRules.get(level)?.follows === "nothing";
    const excludes: Level[] = level === "serializable" ? [] : [level];
    if (isTimeless) excludes.push("repeatable-read");
    const isNew = (fallWith(excludes) & ~tally.fallen & ~tally.unchecked) !== 0;
    const isNeeded = isNew && tally.needs(excludes);
    tally.exclude(excludes);
    if (!isNeeded) return;
    if ((this.#options.allow ?? []).length === 0) onInvalid();
    const anomaly = search.explain(level, excludes);
    if (anomaly.isolation !== undefined) tally.add(anomaly.isolation.name, () => anomaly, excludes);
  }

  /** Weakest first, so that the anomaly with the simplest explanation is reported. */
  #checkWeakLevels(): void {
    const [transactions, roles, { tally }] = [this.#transactions, this.#roles, this];
    const open = [...visibilityAnomalies].filter(
      ([level]) => tally.isOpen(level) && !has(this.proven, level),
    );
    if (open.length === 0) return;
    const accesses = readsAndWritesOf(transactions, roles);
    const unrepeatable = findUnrepeatable(accesses);
    if (unrepeatable !== null) this.#addIfNew(unrepeatable);
    for (const [level, name] of open.reverse()) {
      if (!tally.isOpen(level)) continue;
      const result = checkVisibility(
        { transactions, roles, accesses, graph: this.graph },
        level,
        this.#limitsOf(level),
      );
      if (result === "unknown") this.undecided.add(level);
      else if (result !== "valid") {
        const reason = result.cycle.map((edge) => edge.reason).join("; ");
        const explain = () =>
          anomalyOf(transactions, name, result.rows, { reason, cycle: result.cycle });
        tally.add(name, tally.needs(excludedBy[name]) ? explain : null);
      } else if (transactions.keyKind !== "list-append")
        this.#provenWithoutSearch |= impliedBy(level);
    }
  }

  /** Parallel snapshot isolation includes causality without sessions. That is slow to check, so the level must be requested. */
  #checkTransitiveReads(): void {
    const [roles, { tally }, level] = [this.#roles, this, this.#options.consistency];
    if (level !== "parallel-snapshot-isolation" || !tally.isOpen(level)) return;
    const isCausal = tally.isOpen("causal") && !this.undecided.has("causal");
    if (isCausal || has(this.proven, level)) return;
    const process = this.#transactions.process.map((_, row) => row);
    const transactions = { ...this.#transactions, process };
    const accesses = readsAndWritesOf(transactions, roles);
    const input = { transactions, roles, accesses, graph: this.graph };
    const result = checkVisibility(input, "causal", this.#limitsOf(level));
    if (result === "unknown") this.undecided.add(level);
    if (typeof result === "string") return;
    const { rows, cycle } = result;
    const [name, excludes] = ["causality-violation", [level, "causal"]] as const;
    const details = { reason: cycle.map((edge) => edge.reason).join("; "), cycle, excludes };
    tally.add(name, () => anomalyOf(this.#transactions, name, rows, details), excludes);
  }

  /** Adds a finding that excludes further levels. It is explained only if no other anomaly violates the requested level. */
  #addIfNew(finding: IsolationFinding): void {
    const { tally } = this;
    const excludes = excludedBy[finding.name];
    if (!excludes.some((level) => tally.isOpen(level))) return;
    tally.add(
      finding.name,
      tally.needs(excludes) ? () => ofFinding(this.#transactions, finding) : null,
    );
  }

  #findDependencies(): { readonly graph: Graph; readonly cyclic: readonly CyclicVersions[] } {
    if (this.#dependencies !== null) return this.#dependencies;
    const [transactions, roles] = [this.#transactions, this.#roles];
    const builder = new GraphBuilder(transactions.count);
    const isList = transactions.keyKind === "list-append";
    if (isList) addListOrder(transactions, roles, builder);
    const cyclic = isList
      ? []
      : addRegisterOrder(transactions, roles, builder, this.#options.assume);
    addRealTime(transactions, builder);
    this.#dependencies = { graph: builder.finish(), cyclic };
    return this.#dependencies;
  }

  /** Only the level that decides the verdict gets the whole budget. */
  #limitsOf(level: Level | null): SearchLimits {
    const { stepsMax, shouldStop } = this.#budget;
    const isDeciding =
      level === decidingLevel(this.#options.consistency) && this.tally.findings.count === 0;
    const othersMax = 2_000_000 + 500 * this.#transactions.count;
    return { stepsMax: isDeciding ? stepsMax : Math.min(stepsMax, othersMax), shouldStop };
  }
}

/** The level whose check decides this one. */
export function decidingLevel(level: Level): Level {
  return level === "repeatable-read" ? "serializable" : level;
}

function* findingsOf(transactions: Transactions, roles: Roles): Generator<IsolationFinding> {
  yield* findWrongValues(transactions, roles);
  yield* findInternal(transactions);
  yield* findDirtyUpdates(transactions);
  yield* findLostUpdates(transactions, roles);
}

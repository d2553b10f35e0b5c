import type { Anomaly } from "../contracts/anomaly.ts";
import type { FastDecision } from "../contracts/fast-path.ts";
import type { Model } from "../contracts/model.ts";
import type { Operation } from "../history/operation.ts";
import { type Operations, operationAt, splitByKey } from "../history/operations.ts";
import { toColumns } from "../history/operations-of.ts";
import { decide } from "../linearizability/decide.ts";
import { minimalCore } from "../linearizability/minimal-core/minimal-core.ts";
import type { SearchTuning } from "../linearizability/search/machines/create-machine.ts";
import { WingGongSearch } from "../linearizability/search/wing-gong-search.ts";
import { verifyWitness } from "../linearizability/verify-witness.ts";
import { HistoryStream } from "../streaming/history-stream.ts";
import { OpFeed } from "../streaming/op-feed.ts";
import { isLinearizable } from "./brute-force.ts";
import { toOps } from "./lines.ts";
import { isCore, witnessProblem } from "./proofs.ts";
import type { Random } from "./random.ts";
import { unlimited } from "./script.ts";
import { type Draft, SmallHistories, type SmallHistory } from "./small-histories.ts";

/** Two engines that do not agree, or a certificate that proves nothing. */
export type Difference = {
  readonly model: string;
  readonly engine: string;
  readonly problem: string;
  readonly operations: readonly Operation[];
};

export class Tally {
  histories: number = 0;
  invalid: number = 0;
  /** Decided by the fast path, whose precondition held. */
  fast: number = 0;
  fastInvalid: number = 0;
  witnesses: number = 0;
  cores: number = 0;
  minimalCores: number = 0;
  /** How many of these cores were not proven minimal, because the budget of their probes ran out. */
  unproven: number = 0;
  /** Searches that took fewer steps because writes with no observed trace were ordered immediately. */
  vain: number = 0;
  streamed: number = 0;
  /** Batches in which a stream had too many configurations at one return: `unknown`. */
  givenUp: number = 0;
}

/** The number of histories checked together, each under a separate key. */
const batchSize = 16;
/** Checking a whole batch costs more than everything else, so it is done only for every second batch. */
const wholeEvery = 2;
/** One invalid history makes a batch invalid, so every eighth batch contains only correct histories. */
const correctEvery = 8;
const processesMax = 64;
/** The share of events that trigger a probe. A probe examines every key of the batch. */
const probeRate = 0.005;

/** Checks small random histories with every engine, and compares the results with the oracle. */
export class Comparison {
  readonly tally: Tally = new Tally();
  readonly differences: Difference[] = [];
  readonly #model: Model;
  readonly #random: Random;
  readonly #histories: SmallHistories;
  #batches = 0;
  // Searches are reused across histories, because allocating their buffers would take most of the time.
  readonly #search: ReusedSearch;
  /** For string models: a search with the optimization that normally applies only to larger partitions. */
  readonly #vainSearch: ReusedSearch | null;

  constructor(model: Model, random: Random) {
    this.#model = model;
    this.#random = random;
    this.#histories = new SmallHistories(model, random);
    this.#search = new ReusedSearch(model, {});
    this.#vainSearch = model.texts === undefined ? null : new ReusedSearch(model, { vainFrom: 0 });
  }

  /** Compares at least `count` more histories. */
  run(count: number): void {
    const size = this.#model.partitionByKey ? batchSize : 1;
    for (let done = 0; done < count; done += size) {
      const isCorrect = this.#batches % correctEvery === 0;
      this.#compare(Array.from({ length: size }, () => this.#histories.next(isCorrect)));
    }
  }

  #compare(batch: readonly SmallHistory[]): void {
    const operations = toColumns(interleave(batch));
    const { from, rows } = splitByKey(operations);
    const decideFast = this.#model.fastPath?.prepare(operations);
    const invalid = new Set<string>();
    const search = this.#search.over(operations);
    const vainSearch = this.#vainSearch?.over(operations);
    const isWhole = this.#batches++ % wholeEvery === 0;
    this.tally.histories += batch.length;
    for (let part = 0; part + 1 < from.length; part++) {
      const own = rows.subarray(from[part], from[part + 1]);
      const list = Array.from(own, (row) => operationAt(operations, row));
      const isValid = isLinearizable(this.#model, list);
      const key = list[0]?.key ?? "";
      if (!isValid) invalid.add(key);
      const { kind } = batch[Number(key.slice(1))] ?? { kind: "blind" };
      if (kind === "correct" && !isValid) this.#report("oracle", "false alarm", list);
      const decision = decideFast?.(own) ?? null;
      this.#checkFast(decision, own, list, isValid);
      if (isWhole && !isValid) {
        const hint = decision?.verdict === "invalid" ? decision.core() : null;
        this.#checkCore(operations, own, list, hint);
      }
      const steps = this.#checkSearch("search", search, own, list, isValid);
      if (vainSearch === undefined) continue;
      const fewer = this.#checkSearch("search of vain texts", vainSearch, own, list, isValid);
      if (fewer < steps) this.tally.vain++;
    }
    this.tally.invalid += invalid.size;
    if (!isWhole) return;
    const all = Array.from({ length: operations.count }, (_, row) => operationAt(operations, row));
    this.#checkDecide(operations, all, invalid);
    this.#checkStream(all, invalid);
  }

  #checkFast(
    decision: FastDecision | null,
    rows: Int32Array,
    list: readonly Operation[],
    isValid: boolean,
  ): void {
    if (decision === null) return;
    this.tally.fast++;
    if (decision.verdict === "invalid") this.tally.fastInvalid++;
    const engine = `fast path ${this.#model.fastPath?.name}`;
    if ((decision.verdict === "valid") !== isValid) {
      this.#report(engine, `says ${decision.verdict}`, list);
      return;
    }
    const at = (row: number): Operation => list[rows.indexOf(row)] as Operation;
    if (decision.verdict === "valid") {
      this.#replay(engine, list, Array.from(decision.witness(), at));
      return;
    }
    this.tally.cores++;
    const core = new Set(Array.from(decision.core(), at));
    if (!isCore(this.#model, list, core)) {
      const names = [...core].map((operation) => operation?.index).join(", ");
      this.#report(engine, `ops ${names} are no core`, list);
    }
  }

  /** Verifies that the core is a core and, if it claims to be minimal, that no operation can be removed. */
  #checkCore(
    operations: Operations,
    rows: Int32Array,
    list: readonly Operation[],
    hint: Int32Array | null,
  ): void {
    this.tally.minimalCores++;
    const core = minimalCore(this.#model, operations, rows, hint, 0, unlimited);
    if (core === null) throw new Error("nobody told it to stop");
    const kept = Array.from(core.rows, (row) => list[rows.indexOf(row)] as Operation);
    const names = kept.map((operation) => operation.index).join(", ");
    if (!isCore(this.#model, list, new Set(kept), core.areOthersTimely)) {
      this.#report("minimal core", `ops ${names} are no core`, list);
      return;
    }
    if (!core.isMinimal) {
      this.tally.unproven++;
      return;
    }
    for (const spared of kept) {
      const rest = new Set(kept.filter((operation) => operation !== spared));
      if (!isCore(this.#model, list, rest, core.areOthersTimely)) continue;
      this.#report("minimal core", `op ${spared.index} of ${names} can be spared`, list);
    }
  }

  /** Returns the number of steps taken. */
  #checkSearch(
    engine: string,
    search: WingGongSearch,
    rows: Int32Array,
    list: readonly Operation[],
    isValid: boolean,
  ): number {
    const before = search.steps;
    search.load(rows);
    const verdict = search.advance(Infinity, Infinity);
    if ((verdict === "valid") !== isValid) this.#report(engine, `says ${verdict}`, list);
    else if (isValid) {
      const order = Array.from(search.witness, (place) => list[place] as Operation);
      this.#replay(engine, list, order);
    }
    return search.steps - before;
  }

  #replay(engine: string, list: readonly Operation[], order: readonly Operation[]): void {
    this.tally.witnesses++;
    const problem = witnessProblem(this.#model, list, order);
    if (problem !== null) this.#report(engine, `witness: ${problem}`, list);
  }

  /** Checks the whole history at once, as users do. */
  #checkDecide(operations: Operations, all: readonly Operation[], invalid: Set<string>): void {
    const decision = decide(this.#model, operations, unlimited);
    if ((decision.verdict === "valid") !== (invalid.size === 0)) {
      this.#report("decide", `says ${decision.verdict}`, all);
      return;
    }
    if (decision.verdict !== "valid") return;
    const orders = [...decision.witnesses()];
    const problem = verifyWitness(this.#model, operations, orders);
    if (problem !== null) this.#report("decide", `witness: ${problem}`, all);
    const orderOf = new Map<string | undefined, Operation[]>();
    for (const witness of orders) {
      const order = Array.from(witness, (row) => all[row] as Operation);
      orderOf.set(order[0]?.key, order);
    }
    for (const key of operations.keys) {
      const own = all.filter((operation) => operation.key === key);
      this.#replay("decide", own, orderOf.get(key) ?? []);
    }
  }

  /** Checks event by event, with occasional probes. The refuted keys must be exactly those without an order. */
  #checkStream(all: readonly Operation[], invalid: ReadonlySet<string>): void {
    const refuted = new Set<string>();
    const onAnomaly = ({ key = "" }: Anomaly): void => void refuted.add(key);
    const stream = new HistoryStream(this.#model, { onAnomaly });
    const feed = new OpFeed(stream);
    for (const op of toOps(all)) {
      feed.push(op);
      if (this.#random.chance(probeRate)) stream.probe();
    }
    const isGivenUp = stream.finish().verdict === "unknown";
    if (isGivenUp) this.tally.givenUp++;
    for (const key of new Set(all.map((operation) => operation.key ?? ""))) {
      this.tally.streamed++;
      if (refuted.has(key) === invalid.has(key)) continue;
      // An abandoned key need not be refuted, but every refuted key must still be invalid.
      if (isGivenUp && !refuted.has(key)) continue;
      const says = refuted.has(key) ? "invalid" : "valid";
      const own = all.filter((operation) => (operation.key ?? "") === key);
      this.#report("stream", `says ${says}`, own);
    }
  }

  #report(engine: string, problem: string, operations: readonly Operation[]): void {
    this.differences.push({ model: this.#model.name, engine, problem, operations });
  }
}

/** A search that is reused for another history when possible. */
class ReusedSearch {
  readonly #model: Model;
  readonly #tuning: SearchTuning;
  #search: WingGongSearch | null = null;

  constructor(model: Model, tuning: SearchTuning) {
    this.#model = model;
    this.#tuning = tuning;
  }

  over(operations: Operations): WingGongSearch {
    if (this.#search?.turnTo(operations) !== true) {
      this.#search = new WingGongSearch(this.#model, operations, this.#tuning);
    }
    return this.#search;
  }
}

/** Interleaves all histories into one, in which history i uses the key `ki`. */
function interleave(batch: readonly SmallHistory[]): Operation[] {
  const all: Operation[] = [];
  for (const [place, { operations }] of batch.entries()) {
    const key = `k${place}`;
    for (const own of operations) {
      const call = own.call * batch.length + place;
      const joined: Draft = {
        index: call,
        process: own.process + place * processesMax,
        f: own.f,
        input: own.input,
        outcome: own.outcome,
        call,
        return: own.return * batch.length + place,
        key,
      };
      // Spreading would cost more than all engines together.
      if (own.output !== undefined) joined.output = own.output;
      if (own.error !== undefined) joined.error = own.error;
      all.push(joined);
    }
  }
  return all.sort((a, b) => a.call - b.call);
}

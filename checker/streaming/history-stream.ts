import { plural } from "../base/plural.ts";
import { Findings } from "../checkers/evidence/findings.ts";
import { withSkipped } from "../contracts/accounting.ts";
import type { Anomaly } from "../contracts/anomaly.ts";
import type { CheckResult, OpenOperation } from "../contracts/checker.ts";
import type { Model } from "../contracts/model.ts";
import { nothingToCheck } from "../contracts/nothing-to-check.ts";
import { worstFirst } from "../contracts/ranking.ts";
import { refuseFunction } from "../contracts/refuse-foreign.ts";
import { linearizableSummary } from "../linearizability/minimal-core/unexplained.ts";
import { describeProgress, listedMax, openOperation } from "../linearizability/progress.ts";
import type { WeakEvidence } from "../linearizability/weak-evidence.ts";
import { model as register } from "../models/register.ts";
import { model as versionedKv } from "../models/versioned-kv.ts";
import { FailedSetters } from "./failed-setters.ts";
import { FrontierMachine } from "./frontier-machine.ts";
import { RegisterMachine } from "./register-machine.ts";
import type { KeyMachine, StreamFinding } from "./stream-operation.ts";
import {
  beforeAll,
  type Partition,
  StreamOperation,
  type StreamOutcome,
  type Token,
  toOperation,
} from "./stream-operation.ts";
import { VersionedKvMachine } from "./versioned-kv-machine.ts";

export type StreamOptions = {
  /** Called immediately for each key whose operations no longer have a valid order. */
  readonly onAnomaly?: (anomaly: Anomaly) => void;
  /** The general machine's limit per key; more give `unknown`. A thousand take a few milliseconds. */
  readonly configurationsMax?: number;
};

type GivenUp = Extract<StreamFinding, { verdict: "unknown" }> & Pick<Partition, "key">;

const configurationsMaxDefault = 50_000;

/** The maximum number of anomalies kept of each class. Further ones are only counted. */
const anomaliesMax = 100;

/**
 * Decides whether a history is linearizable while it grows, event by event.
 *
 * Gives the same verdict as the `linearizable` checker on the whole history, or `unknown`. Memory grows with the number of
 * keys and with each key's operations in flight (see the machines for `versioned-kv` and `register`, and the general machine
 * for other models). A key is refuted at the first return that leaves no order. The general machine does so only once all
 * operations that overlapped that return have ended, or at `probe`.
 */
export class HistoryStream {
  readonly model: Model;
  readonly #onAnomaly: (anomaly: Anomaly) => void;
  readonly #partitions = new Map<string, Partition>();
  #keyless: Partition | undefined = undefined;
  readonly #findings = new Findings(anomaliesMax);
  /** The first key that was abandoned. */
  #givenUp: GivenUp | undefined = undefined;
  readonly #configurationsMax: number;
  readonly #isRegister: boolean;
  /** Two recently called functions that the model supports. Most histories have no third. */
  #recent: string | null = null;
  #recentBefore: string | null = null;
  readonly #failed = new FailedSetters();
  #undecided = 0;
  #operations = 0;
  #leftOut = 0;
  /** Reads that are in flight, or whose outcome is unknown. */
  #unanswered = 0;
  #weakEvidence: WeakEvidence | undefined = "no-outcomes";

  constructor(model: Model, options: StreamOptions = {}) {
    this.model = model;
    this.#isRegister = model === register;
    this.#onAnomaly = options.onAnomaly ?? (() => {});
    this.#configurationsMax = options.configurationsMax ?? configurationsMaxDefault;
  }

  /** The number of operations called so far. */
  get operations(): number {
    return this.#operations;
  }

  /** Set as long as no result could have contradicted the model. */
  get weakEvidence(): WeakEvidence | undefined {
    return this.#weakEvidence;
  }

  get anomalies(): readonly Anomaly[] {
    return this.#findings.anomalies;
  }

  /** The number of stored operations, values and configurations. Memory depends on this and on the number of keys. */
  get size(): number {
    let size = 0;
    for (const { machine } of this.#all()) size += machine?.size ?? 0;
    return size;
  }

  /** The number of operations in flight, and at most 16 of them, key by key in call order. */
  get underWay(): { readonly open: readonly OpenOperation[]; readonly openCount: number } {
    const open: OpenOperation[] = [];
    let openCount = 0;
    for (const { first } of this.#all()) {
      for (let one = first; one !== null; one = one.next) {
        openCount++;
        if (open.length < listedMax) open.push(openOperation(this.model, toOperation(one)));
      }
    }
    return { open, openCount };
  }

  /**
   * Records a call on a partition (see `partitionOf`) at `position`, which must be later than all earlier events. Throws
   * `HistoryError` for a function that the model does not support. `index` is used in messages and anomalies.
   */
  call(
    partition: Partition,
    position: number,
    index: number,
    process: number,
    f: string,
    key: string | undefined,
    input: Token | undefined,
    inputVersion: number,
  ): StreamOperation {
    if (f !== this.#recent && f !== this.#recentBefore) this.#refuseUnknown(f, index);
    this.#operations++;
    if (this.model.reads?.includes(f)) this.#unanswered++;
    const operation = new StreamOperation(
      index,
      process,
      f,
      key,
      input,
      inputVersion,
      position,
      partition,
    );
    operation.previous = partition.last;
    if (partition.last === null) partition.first = operation;
    else partition.last.next = operation;
    partition.last = operation;
    const { machine } = partition;
    machine?.call(operation);
    if (this.#isRegister && machine instanceof RegisterMachine && machine.isRepeated) {
      this.#replace(partition, machine);
    }
    return operation;
  }

  #refuseUnknown(f: string, index: number): void {
    const { functions, name } = this.model;
    if (!functions.includes(f)) refuseFunction(`model ${name}`, functions, { index, f });
    this.#recentBefore = this.#recent;
    this.#recent = f;
  }

  /**
   * Records that an operation in flight ends at `position`. The outcome `open` means that the result will never be known.
   * Throws `HistoryError` for a result that the model cannot read.
   */
  end(
    position: number,
    operation: StreamOperation,
    outcome: StreamOutcome,
    output: Token | undefined,
    outputVersion: number,
    error: string | undefined,
  ): void {
    operation.outcome = outcome;
    operation.output = output;
    operation.outputVersion = outputVersion;
    operation.error = error;
    if (outcome !== "open") operation.return = position;
    if (outcome !== "open" && this.model.reads?.includes(operation.f)) this.#unanswered--;
    if (this.#weakEvidence !== undefined && (outcome === "ok" || outcome === "refused")) {
      this.#weakEvidence = this.model.blindWrites?.includes(operation.f) ? "no-reads" : undefined;
    }
    if (outcome === "leftOut") {
      this.#leftOut++;
      this.#operations--;
      this.#failed.add(operation);
    }
    const { partition, previous, next } = operation;
    if (previous === null) partition.first = next;
    else previous.next = next;
    if (next === null) partition.last = previous;
    else next.previous = previous;
    operation.previous = null;
    operation.next = null;
    if (partition.machine === null) return;
    const oldest = partition.first === null ? position : partition.first.call;
    const finding = partition.machine.end(operation, oldest);
    if (finding?.verdict !== "invalid") this.#take(partition, finding);
    else {
      const anomaly = this.#failed.nameIn(finding.anomaly, operation);
      this.#take(partition, { ...finding, anomaly });
    }
  }

  /** Looks as far ahead as is possible now. This costs time, and only makes verdicts known sooner. */
  probe(): void {
    for (const partition of this.#all()) {
      this.#take(partition, partition.machine?.probe() ?? null);
    }
  }

  /** Ends the stream. Operations in flight stay open. */
  finish(): CheckResult {
    for (const partition of this.#all()) {
      this.#take(partition, partition.machine?.finish() ?? null);
    }
    return this.result();
  }

  /** The verdict on the events so far, as far as it is known. */
  result(): CheckResult {
    const accounting = { examined: this.#operations - this.#unanswered, skipped: {} };
    const result = withSkipped({ ...this.#verdict(), accounting }, "failed", this.#leftOut);
    return withSkipped(result, "without-a-response", this.#unanswered);
  }

  #verdict(): CheckResult {
    const operations = this.#operations;
    const partitions = this.#partitions.size + (this.#keyless === undefined ? 0 : 1);
    const stats = { model: this.model.name, operations, partitions, engine: "stream" };
    const anomalies = this.#findings.anomalies;
    const [anomaly] = worstFirst(anomalies);
    if (anomaly !== undefined) {
      const key = anomaly.key === undefined ? "" : ` on key ${anomaly.key}`;
      const more = plural(this.#findings.count - 1, "more key is", "more keys are");
      const others = this.#findings.count > 1 ? `; ${more} invalid` : "";
      const summary = `no order explains op ${anomaly.operation}${key}: ${anomaly.observed}${others}`;
      return { verdict: "invalid", summary, anomalies, stats };
    }
    if (this.#givenUp !== undefined) {
      const { key, reason, progress: known } = this.#givenUp;
      const where = key === undefined ? "" : ` on key ${key}`;
      const undecidedKeys = this.#undecided;
      if (known === undefined) {
        const summary = `${reason}${where}; ${undecidedKeys} of ${plural(partitions, "key")} undecided`;
        return { verdict: "unknown", summary, anomalies, stats };
      }
      const progress = { ...(key === undefined ? {} : { key }), ...known, undecidedKeys };
      const summary = `${reason}: ${describeProgress(progress)}`;
      return { verdict: "unknown", summary, anomalies, progress, stats };
    }
    if (operations === 0) {
      return { verdict: "vacuous", summary: nothingToCheck.summary, anomalies, stats };
    }
    const summary = linearizableSummary(operations, partitions);
    return { verdict: "valid", summary, anomalies, stats };
  }

  /** The partition that a key's operations belong to. */
  partitionOf(key: string | undefined): Partition {
    const isKeyless = key === undefined || !this.model.partitionByKey;
    let partition = isKeyless ? this.#keyless : this.#partitions.get(key);
    if (partition === undefined) {
      const machine = this.#createMachine();
      partition = { key: isKeyless ? undefined : key, machine, first: null, last: null };
      if (isKeyless) this.#keyless = partition;
      else this.#partitions.set(key, partition);
    }
    return partition;
  }

  #createMachine(): KeyMachine {
    if (this.model === versionedKv) return new VersionedKvMachine();
    if (this.#isRegister) return new RegisterMachine();
    return new FrontierMachine(this.model, this.#configurationsMax);
  }

  *#all(): Iterable<Partition> {
    if (this.#keyless !== undefined) yield this.#keyless;
    yield* this.#partitions.values();
  }

  #take(partition: Partition, finding: StreamFinding | null): void {
    if (finding === null) return;
    partition.machine = null;
    if (finding.verdict === "invalid") {
      this.#findings.include([finding.anomaly]);
      this.#onAnomaly(finding.anomaly);
      return;
    }
    this.#undecided++;
    this.#givenUp ??= { ...finding, key: partition.key };
  }

  /** The register machine cannot handle values written twice, so the general machine resumes from its restart point. */
  #replace(partition: Partition, machine: RegisterMachine): void {
    const { restart } = machine;
    if (restart === null) {
      const reason = "a value was written again while it could still be read";
      this.#take(partition, { verdict: "unknown", reason });
      return;
    }
    const { values, open, events } = restart;
    const states = values.map((value) => (typeof value === "number" ? value : JSON.parse(value)));
    const replacement = new FrontierMachine(this.model, this.#configurationsMax, { states, open });
    partition.machine = replacement;
    const called = new Set<StreamOperation>();
    for (const operation of events) {
      if (!called.has(operation)) replacement.call(operation);
      else this.#take(partition, replacement.end(operation, beforeAll));
      called.add(operation);
    }
  }
}

import { grown } from "../base/grown.ts";
import { fieldsOf } from "../base/json.ts";
import { nameOf } from "../formats/op-fields.ts";
import type { Call } from "./calls.ts";
import type { Log, Mark, Partition, Scan } from "./log.ts";
import { beginning, type Offset } from "./offsets.ts";
import { readPolled } from "./polled.ts";
import { boundsOf, commitsOf, groupOf, keysOf } from "./shapes.ts";

// A scan is a consumer's uninterrupted read of a partition from its beginning, and a batch is what one poll received from one
// partition. `quietAt` is the return of the last acknowledged send. From `blindAt` on, a group may have received messages that
// the history does not show.

/** Follows the consumer of one process through its operations, and records in the log what it saw. */
export class Consumer {
  readonly #log: Log;
  /** Null unless it subscribed. */
  #subscribed: readonly Partition[] | null = null;
  #group: string | null = null;
  readonly #positions = new Map<Partition, Mark>();
  readonly #scans = new Map<Partition, Scan>();
  /** The last `assign` or `subscribe`, unless it may have failed. */
  #opening: { readonly by: Call; readonly partitions: ReadonlySet<Partition> } | null = null;
  #sampledStep = -1;

  constructor(log: Log) {
    this.#log = log;
  }

  /** After this, the next poll may start anywhere. */
  reset(): void {
    this.#positions.clear();
    this.#scans.clear();
  }

  assign(call: Call, input: unknown): void {
    const partitions = keysOf(call, input).map((key) => this.#log.partition(key));
    const { seek = null } = fieldsOf(input);
    const isScan = nameOf(seek) === "beginning";
    this.#open(call, partitions);
    if (call.type !== "ok") return;
    this.#subscribed = this.#group = null;
    this.#log.mayHaveGaps ||= seek !== null && !isScan;
    for (const partition of isScan ? partitions : []) {
      const reached = { offset: beginning, by: call };
      const scan = { assign: call, reached, bounds: null, end: null, node: undefined };
      partition.scans.push(scan);
      this.#scans.set(partition, scan);
      this.#positions.set(partition, reached);
    }
  }

  subscribe(call: Call, input: unknown): void {
    const partitions = keysOf(call, input).map((key) => this.#log.partition(key));
    const group = Array.isArray(input) ? null : groupOf(call, input);
    this.#open(call, partitions);
    if (group !== null) this.#log.subscribedAt = Math.min(this.#log.subscribedAt, call.call);
    if (call.type !== "ok") return;
    this.#subscribed = partitions;
    this.#group = group;
    if (group === null) return;
    this.#log.mayHaveGaps = true;
    for (const partition of partitions) partition.group(group).isSubscribed = true;
  }

  commit(call: Call, input: unknown): void {
    const [offsets, name] = [commitsOf(call, input), groupOf(call, input)];
    this.#log.triesToCommit = true;
    if (call.type === "fail") return;
    this.#log.mayHaveGaps = true;
    for (const [key, offset] of offsets) {
      const group = this.#log.partition(key).group(name);
      group.commits.push({ offset, by: call });
      // The polls of an outsider are not counted for the group.
      if (name !== this.#group) group.blindAt = Math.min(group.blindAt, call.call);
    }
  }

  offsets(call: Call, partition: Partition, output: unknown): void {
    partition.bounds = boundsOf(call, output);
    const [{ starts }, { first }] = [partition, partition.bounds];
    if (first !== null) {
      while ((starts.at(-1)?.offset ?? -Infinity) >= first) starts.pop();
      starts.push({ offset: first, by: call });
    }
    const scan = this.#scans.get(partition);
    if (scan === undefined) return;
    if (scan.bounds === null) scan.node ??= call.node;
    scan.bounds ??= partition.bounds;
    advance(scan, { offset: beginning, by: call });
  }

  /** `result` is JSON, or undefined if the history omits it. */
  poll(call: Call, result: Uint8Array | undefined): void {
    const isUnrecorded = result === undefined && call.type === "ok";
    if (isUnrecorded) this.#log.unrecorded = call;
    // A group may rebalance during any poll, even between two polls of one transaction.
    if (this.#subscribed !== null || isUnrecorded) this.reset();
    if (call.type === "ok") for (const scan of this.#scans.values()) scan.node = call.node;
    if (result !== undefined)
      readPolled(this.#log, call, result, (partition, start, passed) =>
        this.#receive(call, partition, start, passed),
      );
    this.#log.mayHaveGaps ||= call.type !== "ok" || isUnrecorded;
    if (this.#group === null || call.type === "fail") return;
    const isKnown = this.#isProcessing(call) && result !== undefined;
    const isBlind = isUnrecorded || (call.type === "info" && !isKnown);
    for (const partition of this.#subscribed ?? []) {
      const group = partition.group(this.#group);
      if (isBlind) group.blindAt = Math.min(group.blindAt, call.call);
      if (call.sent !== null && !isKnown) group.commits.push({ offset: null, by: call });
    }
  }

  /** Records the positions after a poll, once in each step of the plots. */
  sample(by: Call, step: number): void {
    if (!(step > this.#sampledStep) || by.type !== "ok") return;
    for (const [partition, { offset }] of this.#positions) {
      // A final read starts far behind on purpose.
      if ((this.#scans.get(partition)?.assign.call ?? -1) > this.#log.quietAt) continue;
      partition.positions.push({ offset, by });
      this.#sampledStep = step;
    }
  }

  /** Whether the operation is a transaction that commits the offsets that it polled. */
  #isProcessing({ sent }: Call): boolean {
    return sent !== null && this.#log.guarantees.processesOnce;
  }

  #open(by: Call, partitions: readonly Partition[]): void {
    this.reset();
    this.#opening = by.type === "ok" ? { by, partitions: new Set(partitions) } : null;
  }

  #receive(by: Call, partition: Partition, start: number, passed: Offset | null): void {
    const { ofMessage, ofEntry, receipts, calls } = partition;
    const end = receipts.length;
    const scan = by.type === "ok" ? this.#scans.get(partition) : undefined;
    const group = this.#group === null ? null : partition.group(this.#group);
    if (group !== null) group.received = grown(group.received, ofMessage.texts.count);
    const opening = this.#opening;
    const isLate =
      by.type === "ok" && opening?.by.f === "assign" && opening.by.call > this.#log.quietAt;
    const mayBeUndone = this.#isProcessing(by) && by.type !== "ok";
    const [scannedAt, returnedAt] = [scan?.assign.call ?? -1, by.return];
    for (let row = start; row < end; row++) {
      const id = ofEntry.message.get(receipts.get(row));
      const first = calls.at(ofMessage.poll.get(id));
      if (first === null || returnedAt < first.return) ofMessage.poll.set(id, by.id);
      if (isLate) ofMessage.latePoll.set(id, by.id);
      if (scannedAt > ofMessage.scannedAt.get(id)) ofMessage.scannedAt.set(id, scannedAt);
      if (group !== null && !mayBeUndone) group.received[id] = 1;
    }
    const from = this.#positions.get(partition);
    const isSubscribed = this.#subscribed !== null;
    const excludedBy = opening === null || opening.partitions.has(partition) ? null : opening.by;
    partition.batches.push({ by, from, start, end, passed, isSubscribed, group, excludedBy, scan });
    const offset =
      (start < end ? ofEntry.offset[receipts.get(end - 1)] : from?.offset) ?? beginning;
    if (group !== null && start < end && this.#isProcessing(by) && by.type !== "fail") {
      if (group.commits.at(-1)?.by === by) group.commits.pop();
      group.commits.push({ offset, by });
    }
    const position = { offset: passed !== null && passed > offset ? passed : offset, by };
    this.#positions.set(partition, position);
    if (scan !== undefined) advance(scan, position);
  }
}

function advance(scan: Scan, position: Mark): void {
  if (position.offset > scan.reached.offset) scan.reached = position;
  if (scan.bounds !== null && scan.reached.offset >= scan.bounds.last) scan.end ??= position.by;
}

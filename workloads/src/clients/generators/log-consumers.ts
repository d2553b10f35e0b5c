// For the `partitioned-log` model, as in Kafka. A member is a consumer that has subscribed in a group, and so commits offsets.
import { compareOffsets } from "porcupine-ts/internal";
import type { Completion, Invocation } from "../../../../cluster/interfaces/system.ts";
import { listIn, mappingIn } from "../../yaml/yaml-source.ts";

export type Offset = number | string;

/** An entry without a value says that the consumer has passed the offset. */
type Entry = readonly [offset: Offset, value?: unknown];

type Consumer = {
  readonly group: string | undefined;
  uncommitted: Record<string, Offset>;
  /** Whether it is a member that still waits for its first message. */
  isJoining: boolean;
  /** Counts polls up during the join and down afterwards, so that a member works for as long as it has waited. */
  pollsOwed: number;
};

/** A generator has no clock. This lasts for seconds even if an empty poll returns within a millisecond. */
const joinPollsMax = 5000;

export function isOffset(value: unknown): value is Offset {
  return typeof value === "number" || typeof value === "string";
}

export function reaches(offset: unknown, goal: Offset): boolean {
  return isOffset(offset) && compareOffsets(offset, goal) >= 0;
}

/** What a poll returned for one partition. The checker reports malformed entries. */
export function entriesIn(polled: unknown, key: string): Entry[] {
  return listIn(mappingIn(polled)[key]).filter((one): one is Entry => isOffset(listIn(one)[0]));
}

/** Follows the consumer of each process, and what each group has received. */
export class LogConsumers {
  readonly #consumers = new Map<number, Consumer>();
  /** The offsets that members have received, by group and by each partition that the group has subscribed to. */
  readonly received: Map<string, Map<string, Set<Offset>>> = new Map();
  hasUnknownTransaction = false;

  has(process: number): boolean {
    return this.#consumers.has(process);
  }

  isMember(process: number): boolean {
    return this.#consumers.get(process)?.group !== undefined;
  }

  isJoining(process: number): boolean {
    return this.#consumers.get(process)?.isJoining === true;
  }

  /** Whether it is too early to replace this member. Joining a group takes seconds in Kafka. */
  mustStay(process: number): boolean {
    return this.isJoining(process) || (this.#consumers.get(process)?.pollsOwed ?? 0) > 0;
  }

  /** Null unless the process is in a group, and has polled something since its last commit. */
  commitOf(process: number): Invocation | null {
    const { group, uncommitted = {} } = this.#consumers.get(process) ?? {};
    if (Object.keys(uncommitted).length === 0) return null;
    return { f: "commit", value: { group, offsets: { ...uncommitted } } };
  }

  observe(process: number, { f, value }: Invocation, { type, value: result }: Completion): void {
    this.hasUnknownTransaction ||= f === "txn" && type === "info";
    const consumer = this.#consumers.get(process);
    if (type === "fail" && ["send", "offsets", "committed"].includes(f)) return;
    if (type === "fail" && f === "txn" && listIn(value).every((step) => listIn(step)[0] === "send"))
      return;
    // A failed poll may have moved the consumer past messages, which a later commit would acknowledge.
    if (type !== "ok" || f === "crash") this.#consumers.delete(process);
    else if (f === "assign" || f === "subscribe") this.#open(process, value);
    else if (consumer === undefined) return;
    else if (f === "commit") consumer.uncommitted = {};
    else if (f === "poll") this.#receive(consumer, result);
    else if (f === "txn")
      for (const step of listIn(result))
        if (listIn(step)[0] === "poll") this.#receive(consumer, listIn(step)[1]);
  }

  #open(process: number, value: unknown): void {
    const { keys, group } = value as { keys: string[]; group?: string };
    const isJoining = group !== undefined;
    this.#consumers.set(process, { group, uncommitted: {}, isJoining, pollsOwed: 0 });
    if (group === undefined) return;
    const partitions = this.received.get(group) ?? new Map();
    for (const key of keys) partitions.set(key, partitions.get(key) ?? new Set());
    this.received.set(group, partitions);
  }

  #receive(consumer: Consumer, polled: unknown): void {
    const { group, uncommitted } = consumer;
    if (group === undefined) return;
    for (const key of Object.keys(mappingIn(polled))) {
      for (const [offset, message] of entriesIn(polled, key)) {
        // A commit names a message, never a gap.
        if (message === undefined) continue;
        consumer.isJoining = false;
        this.received.get(group)?.get(key)?.add(offset);
        if (!reaches(uncommitted[key], offset)) uncommitted[key] = offset;
      }
    }
    consumer.pollsOwed += consumer.isJoining ? 1 : -1;
    if (consumer.pollsOwed >= joinPollsMax)
      Object.assign(consumer, { isJoining: false, pollsOwed: 0 });
  }
}

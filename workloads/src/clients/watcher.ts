import type { Completion, Invocation } from "../../../cluster/interfaces/system.ts";
import { mappingIn } from "../yaml/yaml-source.ts";
import { eventsIn, isGone, type Position, positionAfter } from "./generators/feed-events.ts";
import type { KeyValues } from "./key-values.ts";
import type { Worker } from "./workers.ts";

/** `empty`: a poll without a change of the run's keys. `gone`: the store no longer has its position. `closed`: any other failure. */
export type Outcome = "opened" | "events" | "empty" | "gone" | "closed";

export type Perform = (worker: Worker, call: Invocation, then: (end: Completion) => void) => void;

/** One client that follows a feed, and resumes after a failure. What it keeps decides how long a run waits, but no verdict. */
export class Watcher {
  readonly worker: Worker;
  /** The last read of each key, after the load. */
  reads: Map<string, unknown> = new Map();
  /** The last event of each key since it started from now. Null also if it only awaits one. */
  readonly values: Map<string, unknown> = new Map();
  readonly #perform: Perform;
  /** A read that times out ends its process, which must not close the watch. */
  readonly #reader: Worker;
  readonly #run: KeyValues;
  /** By key: the acknowledged changes minus the events. */
  readonly #owed = new Map<string, number>();
  /** The number of calls that had begun when it started from now. */
  #since = Infinity;
  /** The process whose watch is open. */
  #process: number | undefined;
  #position: Position | null = null;

  constructor(own: Record<"worker" | "reader", Worker>, perform: Perform, run: KeyValues) {
    this.worker = own.worker;
    this.#reader = own.reader;
    this.#perform = perform;
    this.#run = run;
  }

  get lacksEvents(): boolean {
    return [...this.#owed.values()].some((count) => count > 0);
  }

  /** Takes an acknowledged change, and the number of calls that began before it. */
  expect(key: string, earlierCalls: number): void {
    if (earlierCalls < this.#since) return;
    this.#owed.set(key, (this.#owed.get(key) ?? 0) + 1);
    if (!this.values.has(key)) this.values.set(key, null);
  }

  /** Polls the watch, or opens it if the client has none. */
  step(isFinal: boolean, then: (outcome: Outcome) => void): void {
    const { process } = this.worker;
    const isOpen = this.#process === process;
    const poll = { f: "poll", ...(isFinal && { value: { final: true } }) };
    const call = isOpen ? poll : { f: "watch", value: { after: this.#position } };
    this.#perform(this.worker, call, (end) => {
      this.#process = end.type === "ok" ? process : undefined;
      if (isGone(end)) this.#position = null;
      if (end.type !== "ok") then(isGone(end) ? "gone" : "closed");
      else then(isOpen ? this.#receive(end.value) : this.#open());
    });
  }

  read(key: string, then: (isServed: boolean) => void): void {
    this.#perform(this.#reader, { f: "get", key }, ({ type, value }) => {
      if (type === "ok") this.reads.set(key, mappingIn(value)["value"]);
      then(type === "ok");
    });
  }

  #open(): Outcome {
    if (this.#position !== null) return "opened";
    this.#since = this.#run.calls;
    this.values.clear();
    this.#owed.clear();
    return "opened";
  }

  #receive(polled: unknown): Outcome {
    const events = eventsIn(polled);
    this.#position = positionAfter(events, this.#position);
    const own = events.filter(({ key }) => this.#run.writtenKeys.has(key));
    for (const { key = "", value } of own) {
      this.values.set(key, value);
      this.#owed.set(key, (this.#owed.get(key) ?? 0) - 1);
    }
    return own.length > 0 ? "events" : "empty";
  }
}

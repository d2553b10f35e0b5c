import type { MutableCounters } from "../../../../interfaces/counters.ts";
import type { Disk, FileContent, Json } from "../../../../interfaces/node-env.ts";
import type { Rng } from "../../../../interfaces/utilities/rng.ts";
import type { BackgroundFaults } from "../background-faults.ts";
import { Call } from "../clocks.ts";
import type { Engine } from "../engine.ts";
import { below, between, isDrawn } from "../random-draws.ts";
import type { Incarnation } from "../sim-node.ts";
import type { FaultyDisk } from "./faulty-disk.ts";

type OnDurable = (error: Error | null) => void;

type Read = {
  readonly kind: "read";
  readonly file: string;
  readonly done: (content: FileContent) => void;
};
type Append = {
  readonly kind: "append";
  readonly file: string;
  readonly record: Json;
  readonly done: OnDurable;
  /** The next append that is written together with this append, if any. */
  behind: Append | null;
};
type Replace = {
  readonly kind: "replace";
  readonly file: string;
  readonly records: readonly Json[];
  readonly done: OnDurable;
};
type Task = Read | Append | Replace;

/**
 * One node's disk, which runs one task at a time, in order. As on the real disk, appends that are queued together are written
 * and synced together.
 */
export class DiskQueue {
  readonly contents: FaultyDisk;
  readonly #engine: Engine;
  readonly #rng: Rng;
  readonly #counters: MutableCounters;
  readonly #background: BackgroundFaults["disk"];
  #queue: Task[] = [];
  /** The task in flight. For a group of appends, this is the first append. */
  #task: Task | null = null;
  /** The result of writing that group of appends. */
  #error: Error | null = null;
  /** The event for the end of a task. All tasks of an incarnation reuse it. */
  #end: Call | null = null;

  constructor(
    engine: Engine,
    contents: FaultyDisk,
    rng: Rng,
    counters: MutableCounters,
    background: BackgroundFaults["disk"],
  ) {
    this.#engine = engine;
    this.contents = contents;
    this.#rng = rng;
    this.#counters = counters;
    this.#background = background;
  }

  /** Returns the disk as one process of the node sees it. `comeTo` kills that process if a `crash-point` fault waits there. */
  open(incarnation: Incarnation): Disk {
    const { node } = incarnation;
    this.#end = new Call(this.#engine, incarnation, () => this.#onEnd(incarnation));
    const enqueue = (task: Task): void => {
      if (!incarnation.isAlive) return;
      if (this.#task !== null) this.#queue.push(task);
      else this.#begin(task);
    };
    return {
      read: (file, done) => enqueue({ kind: "read", file, done }),
      append: (file, record, done) => {
        if (node.armed !== null) node.comeTo("before-append");
        enqueue({ kind: "append", file, record, done, behind: null });
      },
      replace: (file, records, done) => {
        if (node.armed !== null) node.comeTo("before-replace");
        enqueue({ kind: "replace", file, records, done });
      },
    };
  }

  /** Written data survives, and data queued in the process is lost. A rename in flight may or may not have happened. */
  onKill(): void {
    const task = this.#task;
    if (task?.kind === "replace" && isDrawn(this.#rng, 500)) {
      this.contents.replace(task.file, task.records);
    }
    this.contents.onKill();
    this.#queue = [];
    this.#task = null;
  }

  #next(): void {
    const task = this.#queue.shift();
    if (task !== undefined) this.#begin(task);
  }

  #begin(task: Task): void {
    this.#task = task;
    if (task.kind === "append") this.#writeGroup(task);
    this.#engine.queue.add(this.#delayNs(task), this.#end as Call);
  }

  /** Writes this append together with the appends to the same file that are queued directly behind it. */
  #writeGroup(first: Append): void {
    const queue = this.#queue;
    this.#error = this.contents.append(first.file, first.record);
    let last = first;
    for (let next = queue[0]; next?.kind === "append"; next = queue[0]) {
      if (next.file !== first.file) break;
      queue.shift();
      this.#error = this.contents.append(next.file, next.record) ?? this.#error;
      last.behind = next;
      last = next;
    }
  }

  #onEnd(incarnation: Incarnation): void {
    const task = this.#task;
    if (task === null) throw new Error("the disk finished a task that it had not started");
    this.#task = null;
    if (task.kind === "append") this.#onSynced(incarnation, task);
    else this.#onDone(incarnation, task);
  }

  #onSynced(incarnation: Incarnation, first: Append): void {
    const error = this.#error;
    if (error === null) {
      this.contents.sync(first.file);
      incarnation.node.comeTo("after-append");
    }
    this.#next();
    for (let append: Append | null = first; append !== null; append = append.behind) {
      append.done(error);
    }
  }

  #onDone(incarnation: Incarnation, task: Read | Replace): void {
    if (task.kind === "read") {
      const content = this.contents.read(task.file);
      this.#next();
      task.done(content);
    } else {
      const error = this.contents.replace(task.file, task.records);
      if (error === null) incarnation.node.comeTo("after-replace");
      this.#next();
      task.done(error);
    }
  }

  #delayNs(task: Task): number {
    const { delayMinUs, delayMaxUs, slowPermille, slowMaxUs } = this.#background;
    let ns = between(this.#rng, delayMinUs * 1000, delayMaxUs * 1000);
    if (isDrawn(this.#rng, slowPermille)) ns += below(this.#rng, slowMaxUs * 1000);
    const slowMs = this.contents.shape?.slowMs ?? 0;
    if (slowMs === 0 || task.kind === "read") return ns;
    this.#counters.writesSlowed += 1;
    return ns + slowMs * 1e6;
  }
}

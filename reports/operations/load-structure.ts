import type { Op } from "porcupine-ts";
import { checkedLines, isServed } from "porcupine-ts/internal";
import { printable } from "../wording/describe.ts";
import { latencyAt } from "./series.ts";

/** One phase of the load, with the figures of the operations that were invoked in it. Times are nanoseconds. */
export type Phase = {
  readonly name: string;
  readonly from: number;
  readonly to: number;
  /** The `index`es of its first and last history lines. Unlike times, they are never equal. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly operations: number;
  /** The operations that completed without being served, as the `service` checker counts them. */
  readonly errors: number;
  /** Of the served operations. Null if there are none. */
  readonly p99Ms: number | null;
};

/** The name of each process's client group. */
export type Groups = Readonly<Record<number, string>>;

/** Both parts are empty for a workload without phases and groups. */
export type LoadStructure = { readonly phases: readonly Phase[]; readonly groups: Groups };

export const plainLoad: LoadStructure = { phases: [], groups: {} };

type OpenPhase = { -readonly [field in keyof Omit<Phase, "p99Ms">]: Phase[field] } & {
  readonly tookMs: number[];
};

/** Follows the `phase` and `group` lines of a history. A phase of an interrupted run ends with the history. */
export class LoadScan {
  readonly #phases: OpenPhase[] = [];
  readonly #groups: Record<number, string> = {};
  readonly #calls = new Map<number, { readonly phase: OpenPhase; readonly time: number }>();
  #current: OpenPhase | null = null;

  /** While this is false, only nemesis lines matter. */
  get needsOperations(): boolean {
    return this.#current !== null || this.#calls.size > 0;
  }

  push(op: Op): void {
    const { process, type, time, index } = op;
    const phase = this.#current;
    if (phase !== null) [phase.to, phase.lastIndex] = [time, index];
    if (process === "nemesis") this.#onNemesis(op);
    else if (type !== "invoke") this.#onCompletion(process, op);
    else if (phase !== null) {
      phase.operations++;
      this.#calls.set(process, { phase, time });
    }
  }

  #onNemesis(op: Op): void {
    const line = checkedLines.read(op);
    if (line?.f !== "group" && line?.f !== "phase") return;
    const name = typeof line.value.name === "string" ? printable(line.value.name) : null;
    if (line.f === "group") {
      if (name !== null && typeof line.value.process === "number")
        this.#groups[line.value.process] = name;
      return;
    }
    const { time, index } = op;
    const span = { from: time, to: time, firstIndex: index, lastIndex: index };
    this.#current = name === null ? null : { name, ...span, operations: 0, errors: 0, tookMs: [] };
    if (this.#current !== null) this.#phases.push(this.#current);
  }

  #onCompletion(process: number, op: Op): void {
    const call = this.#calls.get(process);
    if (call === undefined) return;
    this.#calls.delete(process);
    if (isServed(op)) call.phase.tookMs.push((op.time - call.time) / 1e6);
    else call.phase.errors++;
  }

  result(): LoadStructure {
    const phases = this.#phases.map(({ tookMs, ...phase }) => {
      const sorted = tookMs.sort((a, b) => a - b);
      return { ...phase, p99Ms: latencyAt(sorted, 0.99) };
    });
    return { phases, groups: this.#groups };
  }
}

export function structureOf(ops: Iterable<Op>): LoadStructure {
  const scan = new LoadScan();
  for (const op of ops) scan.push(op);
  return scan.result();
}

/** `client 3 is in group readers, and client 0 is in group writers`. Empty if the clients have no groups. */
export function groupClause(groups: Groups, processes: readonly (number | undefined)[]): string {
  return [...new Set(processes)]
    .filter((process) => process !== undefined && groups[process] !== undefined)
    .map((process) => `client ${process} is in group ${groups[process ?? -1]}`)
    .join(", and ");
}

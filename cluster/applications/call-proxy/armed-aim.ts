// An aim is a fault that waits for one call, such as the second `COMMIT` on an edge (a caller and a callee). A gate is an aim
// that holds every matching call. Marks are the numbers of a trial's unique values, which tell its calls from others.
import type { Aim } from "../../interfaces/named-calls.ts";
import type { Call, Outcome, Side } from "./protocol.ts";

/** An aim, with its count across all connections of the edge. */
export class ArmedAim {
  readonly aim: Aim;
  readonly #counted = new Set<Call>();
  /** By connection, what continues the call that is held there. Only a gate holds several. */
  readonly held: Map<number, () => void> = new Map();

  constructor(aim: Aim) {
    this.aim = aim;
  }

  watches(side: Side): boolean {
    const watched = this.aim.fault.endsWith("-after") ? "responses" : "requests";
    return side === watched && (this.aim.isGate || this.#counted.size < this.aim.occurrence);
  }

  /** Counts the call if it matches, and returns whether it is the one to hit. */
  count(call: Call, outcome?: Outcome): boolean {
    const { name, marks, skipsEmpty, occurrence, isGate } = this.aim;
    if (call.named.name !== name || (skipsEmpty && outcome?.isEmpty)) return false;
    const seen = [...call.marks, ...(outcome?.marks ?? [])];
    if (marks !== undefined && !marks.some((mark) => seen.includes(mark))) return false;
    return isGate || this.#counted.add(call).size === occurrence;
  }

  /** Takes back the count of a call that will not reach its fault, unless the aim has already fired. */
  uncount(call: Call): void {
    if (this.watches("requests")) this.#counted.delete(call);
  }

  release(connection: number): void {
    const resume = this.held.get(connection);
    // The connection's next call may be held before `resume` returns.
    this.held.delete(connection);
    resume?.();
  }

  disarm(): void {
    for (const connection of [...this.held.keys()]) this.release(connection);
  }
}

import { refuse } from "../base/errors.ts";
import { int32Max, isCount } from "../base/numbers.ts";
import { checkers } from "../checkers.ts";
import { models } from "../models.ts";
import { nameOf, shown } from "./op-fields.ts";

/** The names of clients, by the process number that stands for each in results. */
export type ClientNames = Readonly<Record<number, string>>;

/** Far above the numbers that recorders assign, so that named and numbered clients can share a history. */
const firstNamed = 1_000_001;
/** `nemesis`, and `nemesis-2` or `nemesis_clock` where a test has several. */
const nemesisName = /^nemesis(?![a-z])/i;

/** Maps the `process` field of third-party histories to process numbers. A name such as `"api-1"` is a client. */
export class Processes {
  readonly names: Record<number, string> = {};
  readonly #numbers = new Map<string, number>();
  #next = firstNamed;

  /**
   * Returns null for a line that belongs to no operation: a line of the nemesis, or an `info` line of a name that has
   * never invoked anything. Throws `HistoryError` with the line.
   */
  numberOf(process: unknown, type: string, line: number): number | null {
    if (isCount(process)) return process < firstNamed ? process : this.#high(process, line);
    const name = nameOf(process);
    if (name === "") {
      refuse(line, `expected a non-negative integer or a name as :process, got ${shown(process)}`);
    }
    const known = this.#numbers.get(name);
    if (known !== undefined) return known;
    if (type === "info" || nemesisName.test(name)) return null;
    const number = this.#next++;
    if (number > int32Max) refuse(line, `no process number is left for the client ${shown(name)}`);
    this.#numbers.set(name, number);
    this.names[number] = name;
    return number;
  }

  #high(process: number, line: number): number {
    if (process > int32Max) refuse(line, `expected a process up to ${int32Max}, got ${process}`);
    const name = this.names[process];
    if (name !== undefined) {
      const advice = "use either names or numbers for all clients";
      refuse(
        line,
        `the number ${process} is already assigned to the client ${shown(name)}: ${advice}`,
      );
    }
    this.#next = Math.max(this.#next, process + 1);
    return process;
  }
}

const clientFunctions: ReadonlySet<string | null> = new Set(
  [...Object.values(models), ...Object.values(checkers)].flatMap(({ functions = [] }) => functions),
);

/**
 * Throws `HistoryError` if a line that `numberOf` skips looks like a client's operation, because a history without it can
 * get the wrong verdict. Lines of `nemesis` itself are always skipped, as in Jepsen.
 */
export function refuseSkippedOperation(process: unknown, f: string | null, line: number): void {
  const name = nameOf(process);
  if (name === "nemesis" || !clientFunctions.has(f)) return;
  const problem = nemesisName.test(name)
    ? `process ${shown(name)} is named like a nemesis, but "${f}" is a client function. If it is a client, rename it.`
    : `process ${shown(name)} completes a "${f}" that it never invoked. If it is a client, add the invocation.`;
  refuse(line, `${problem} To skip its lines, name it "nemesis".`);
}

/** Replaces `client 1000001` with `client api-1`, and likewise after `process`, in human-readable text. */
export function withClientNames(text: string, names: ClientNames = {}): string {
  return text.replace(
    /(?<=\b(?:[Pp]rocess|[Cc]lient) )\d{7,}\b/g,
    (number) => names[Number(number)] ?? number,
  );
}

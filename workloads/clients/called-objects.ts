import { isReadOnly, type Lookup, messageOf, type Op, type RecordedCall } from "porcupine-ts";
import type {
  Call,
  CustomOperations,
  Eventually,
  LookupResponse,
} from "../../cluster/interfaces/custom-operations.ts";
import { takenValues } from "./generators/custom.ts";

type MadeCall = RecordedCall & Call & { readonly eventually: Eventually };

/** The calls whose `eventually` sends the same request, in call order. */
export type CalledObject = { readonly request: string; readonly calls: [MadeCall, ...MadeCall[]] };

/** Groups the completed calls of a run by the object that they concern. */
export class CalledObjects {
  readonly byRequest: Map<string, CalledObject> = new Map();
  readonly #operations: CustomOperations;
  /** The writes without `eventually`, by each request and `from` value that may name their object. */
  readonly #others = new Map<unknown, number[]>();

  constructor(operations: CustomOperations) {
    this.#operations = operations;
  }

  add(invocation: Op, completion: Op): void {
    const { f, key, value } = invocation;
    const { eventually } = this.#operations.get(f) ?? {};
    if (completion.type === "fail" || isReadOnly(invocation)) return;
    if (eventually === undefined) this.#addOther(invocation);
    if (!eventually || (completion.type !== "ok" && eventually.needsResult === "request")) return;
    const call = { f, key, value, result: completion.value, invocation, completion, eventually };
    // If the template throws, it throws again in the lookup, which then reports the error.
    const request = requestOf(eventually, call) ?? `for ${f}`;
    const { calls } = this.byRequest.get(request) ?? {};
    if (calls === undefined) this.byRequest.set(request, { request, calls: [call] });
    else {
      const previous = calls.findLastIndex((one) => one.invocation.index < invocation.index);
      calls.splice(previous + 1, 0, call);
    }
  }

  #addOther(invocation: Op): void {
    const { f, key, value, index } = invocation;
    const own = this.#operations.get(f);
    const call = { f, value, key: own?.ignoresKey ? undefined : key };
    const requests = [...this.#operations.values()].flatMap(
      ({ eventually }) => (eventually && requestOf(eventually, call)) || [],
    );
    for (const name of [...requests, ...takenValues(own, value)]) {
      const indexes = this.#others.get(name) ?? [];
      indexes.push(index);
      this.#others.set(name, indexes);
    }
  }

  /** The writes without `eventually` that may have changed an object. */
  othersOf({ request, calls }: CalledObject): number[] {
    const values = calls.flatMap(({ value, result }) => leavesOf([value, result]));
    const names = new Set([request, ...values.filter((one) => request.includes(String(one)))]);
    return [...new Set([...names].flatMap((name) => this.#others.get(name) ?? []))];
  }
}

function leavesOf(value: unknown): unknown[] {
  return typeof value === "object" ? Object.values(value ?? {}).flatMap(leavesOf) : [value];
}

/** Null if the call lacks a value that the request needs. */
export function requestOf(eventually: Eventually, call: Call): string | null {
  try {
    return eventually.requestOf(call);
  } catch {
    return null;
  }
}

/** The value of a condition, or what it did instead of returning a boolean. */
export function evaluate(condition: () => unknown): boolean | string {
  try {
    const value = condition();
    return typeof value === "boolean" ? value : `returned ${JSON.stringify(value)?.slice(0, 80)}`;
  } catch (error) {
    return `threw "${messageOf(error)}"`;
  }
}

/** Evaluates the expressions of all calls of an object. A string stands for a failed lookup. */
export function examine({ request, calls }: CalledObject, seen: LookupResponse | string): Lookup {
  const holds: number[] = [];
  const lookup = { request, calls: calls.map(({ invocation }) => invocation.index), holds };
  if (typeof seen === "string") return { ...lookup, error: seen };
  const problems: Record<string, string> = {};
  for (const call of calls) {
    if (call.eventually.needsResult && call.completion?.type !== "ok") continue;
    const value = evaluate(() => call.eventually.holds(call, seen));
    if (value === true) holds.push(call.invocation.index);
    else if (value !== false) problems[call.f] = value;
  }
  const isAbsent = calls.some((one) => evaluate(() => one.eventually.isAbsent(one, seen)) === true);
  const hasProblems = Object.keys(problems).length > 0;
  return { ...lookup, ...(isAbsent && { isAbsent }), ...(hasProblems && { problems }) };
}

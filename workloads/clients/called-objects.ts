import { isReadOnly, type Op, type RecordedCall } from "porcupine-ts";
import type {
  Call,
  CustomOperations,
  Eventually,
} from "../../cluster/interfaces/custom-operations.ts";
import { takenValues } from "./objects.ts";

export type MadeCall = RecordedCall &
  Call & {
    readonly eventually: Eventually;
    /** The same call with other `unique` arguments. Absent if it has none. */
    readonly decoy: Call | undefined;
  };

/** The calls whose `eventually` sends the same request, in call order. */
export type CalledObject = {
  readonly request: string;
  readonly calls: MadeCall[];
  readonly rejected: MadeCall[];
};

const unusedValue = "v899999999";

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
    const { eventually, args = {} } = this.#operations.get(f) ?? {};
    const hasFailed = completion.type === "fail";
    if (isReadOnly(invocation)) return;
    if (eventually === undefined && !hasFailed) this.#addOther(invocation);
    if (!eventually || (completion.type !== "ok" && eventually.needsResult === "request")) return;
    const sent = { f, key, value, result: completion.value };
    const unique = Object.keys(args).filter((name) => args[name]?.kind === "unique");
    const unused = Object.fromEntries(unique.map((name) => [name, unusedValue]));
    const decoy =
      unique.length > 0 ? { ...sent, value: { ...Object(value), ...unused } } : undefined;
    // Only a unique value can prove that a rejected call took effect.
    if (hasFailed && !(completion.rejected && decoy && !eventually.needsResult)) return;
    // If the template throws, it throws again in the lookup, which then reports the error.
    const request = requestOf(eventually, sent) ?? `for ${f}`;
    const object = this.byRequest.get(request) ?? { request, calls: [], rejected: [] };
    this.byRequest.set(request, object);
    const calls = hasFailed ? object.rejected : object.calls;
    const previous = calls.findLastIndex((one) => one.invocation.index < invocation.index);
    calls.splice(previous + 1, 0, { ...sent, invocation, completion, eventually, decoy });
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

// A write's `eventually` declares a lookup, which is a request that reads the written object. That request identifies the object
// here. Copies are the retries of one idempotent call. `find` searches a list for the objects of calls that returned no id.
import type { Op } from "porcupine-ts";
import { isReadOnly, leavesOf, mayDelete, type RecordedCall } from "porcupine-ts/internal";
import type {
  Call,
  CustomOperations,
  Eventually,
  Scope,
} from "../../../../cluster/interfaces/custom-operations.ts";
import { uniqueValuesIn } from "../unique-values.ts";
import { isLaterStep } from "./journeys.ts";
import { takenValues } from "./objects.ts";

export type MadeCall = RecordedCall &
  Call & {
    readonly eventually: Eventually;
    /** The values of its `unique` arguments. */
    readonly uniques: readonly string[];
    /** Present if `find` gave it this result. `after` are the requests of the call's other objects, unless they come later. */
    readonly found?: { readonly after: readonly string[]; readonly mayHaveMoved: boolean };
    /** The same call with other `unique` arguments. Absent if it has none. */
    readonly decoy: Call | undefined;
    /** For a later step, such as a checkout: the same call with other random arguments, if it has any. */
    readonly variant: Call | undefined;
  };

/** The calls whose `eventually` sends the same request, in call order. */
export type CalledObject = {
  readonly request: string;
  readonly calls: MadeCall[];
  readonly rejected: MadeCall[];
  /** Present if it only stands for an acknowledgement without this value. */
  readonly lacks?: string | undefined;
  /** With a guessed scope, unless its journey created it: the objects of all users that may really be this one. */
  alike?: ReadonlySet<CalledObject>;
};

/** It has the form of a unique value, but no run counts this far. */
export const unusedValue = "v899999999";

/** Groups the completed calls of a run by the object that they concern. */
export class CalledObjects {
  readonly byRequest: Map<string, CalledObject> = new Map();
  /** The calls whose result names their object, or would have named it. */
  readonly creations: MadeCall[] = [];
  /** By invocation: the requests of the objects that only `find` gave it. */
  readonly found: Map<Op, string[]> = new Map();
  /** The objects that different users have behind one request, by that request. */
  readonly #alike = new Map<string | null, Set<CalledObject>>();
  /** Each user's latest session, for a call that was abandoned before its client named one. */
  readonly #sessions = new Map<string, number>();
  readonly #operations: CustomOperations;
  /** The writes without `eventually`, by each request and `from` value that may name their object. */
  readonly #others = new Map<unknown, number[]>();

  constructor(operations: CustomOperations) {
    this.#operations = operations;
  }

  add(invocation: Op, completion: Op): void {
    const { f, key, value, user, journey } = invocation;
    const sender = `${user} ${this.#operations.get(f)?.as}`;
    if (typeof completion.session === "number") this.#sessions.set(sender, completion.session);
    const sent = {
      f,
      key,
      value,
      user,
      journey,
      session: this.#sessions.get(sender),
      result: completion.value,
    };
    const { eventually, args = {} } = this.#operations.get(f) ?? {};
    const hasFailed = completion.type === "fail";
    if (isReadOnly(invocation)) return;
    if (eventually === undefined && !hasFailed) this.#addOther(sent, invocation);
    if (!eventually) return;
    const namesOf = (...kinds: string[]) =>
      Object.keys(args).filter((name) => kinds.includes(args[name]?.kind ?? ""));
    const unique = namesOf("unique");
    const decoy = unique.length > 0 ? withUnused(sent, unique) : undefined;
    const variant = isLaterStep(f, this.#operations)
      ? withUnused(sent, namesOf("range", "choice", "process"))
      : undefined;
    // Any other rejected call may expect a state that the object has by chance.
    const canShow = (decoy || variant) && (!eventually.needsResult || eventually.find);
    const isRefused = completion.rejected || (completion.session === "lost" && eventually.find);
    if (hasFailed && !(isRefused && canShow)) return;
    const uniques = unique
      .map((name) => Object(value)[name])
      .map((one) => uniqueValuesIn(one)[0] ?? one);
    const call = { ...sent, invocation, completion, eventually, uniques, decoy, variant };
    const isCreation = eventually.needsResult === "request";
    if (isCreation) this.creations.push(call);
    if (!isCreation || hasResult(call)) this.#place(call);
    else if (completion.type === "ok") {
      const request = `the response to ${f} (operation ${invocation.index})`;
      this.byRequest.set(request, {
        request,
        calls: [call],
        rejected: [],
        lacks: eventually.lacks(call),
      });
    }
  }

  #place(call: MadeCall): void {
    const { eventually, invocation, completion } = call;
    const request = nameOf(call);
    const object = this.byRequest.get(request) ?? { request, calls: [], rejected: [] };
    this.byRequest.set(request, object);
    if (eventually.scope)
      this.#alike.set(
        requestOf(eventually, call, "shared"),
        this.alike(eventually, call).add(object),
      );
    if (eventually.isScopeGuessed && !eventually.createdBy)
      object.alike = this.alike(eventually, call);
    const calls = completion?.type === "fail" ? object.rejected : object.calls;
    const previous = calls.findLastIndex((one) => one.invocation.index < invocation.index);
    calls.splice(previous + 1, 0, call);
  }

  /**
   * Replaces what `find` listed for a call and its copies. `listed` is the first copy with each result. `isListed`: the list has
   * the object that it returned. False if a result names an object that another call created, and that nothing can have deleted.
   */
  setFound(
    copies: readonly [MadeCall, ...MadeCall[]],
    listed: readonly MadeCall[],
    { isComplete, isListed }: Readonly<Record<"isComplete" | "isListed", boolean>>,
  ): boolean {
    if (!isComplete && listed.length === 0) return true;
    for (const { invocation } of copies) this.#withdraw(invocation);
    const [first] = copies;
    const own = hasResult(first) ? [nameOf(first)] : [];
    const requests: string[] = [];
    this.found.set(first.invocation, requests);
    for (const call of listed) {
      const [request, after] = [nameOf(call), [...own, ...requests]];
      if (after.includes(request)) continue;
      const { calls = [] } = this.byRequest.get(request) ?? {};
      const mayBeDeleted = calls.some(({ eventually }) => mayDelete(eventually));
      if (calls.some((one) => !areCopies(one, call)) && !mayBeDeleted) return false;
      const { result, decoy } = call;
      const found = { after, mayHaveMoved: own.length > 0 && !isListed };
      this.#place({ ...call, found, decoy: decoy && { ...decoy, result } });
      requests.push(request);
    }
    return true;
  }

  /** See `Lookup.wasRepeated`. */
  wasRepeated({ calls, lacks }: CalledObject): boolean {
    const hasCopy = (call: MadeCall) =>
      this.creations.filter((one) => areCopies(one, call) && one.completion?.type !== "fail")
        .length > 1;
    return calls.some((call) => (lacks ?? call.found) !== undefined && hasCopy(call));
  }

  #withdraw(invocation: Op): void {
    for (const request of this.found.get(invocation) ?? []) {
      const { calls = [], rejected = [] } = this.byRequest.get(request) ?? {};
      for (const all of [calls, rejected]) {
        const at = all.findIndex((one) => one.found && one.invocation === invocation);
        if (at >= 0) all.splice(at, 1);
      }
    }
    this.found.delete(invocation);
  }

  /** The objects of all users that have the same request as this call. */
  alike(eventually: Eventually, call: Call): Set<CalledObject> {
    return this.#alike.get(requestOf(eventually, call, "shared")) ?? new Set();
  }

  #addOther(sent: Call, { f, key, value, index }: Op): void {
    const own = this.#operations.get(f);
    const call = { ...sent, result: undefined, key: own?.ignoresKey ? undefined : key };
    const requests = [...this.#operations.values()].flatMap(
      ({ eventually }) => (eventually && requestOf(eventually, call)) || [],
    );
    for (const name of [
      ...requests,
      ...takenValues(own, value),
      ...leavesOf(sent.journey?.results ?? null),
    ]) {
      const indexes = this.#others.get(name) ?? [];
      indexes.push(index);
      this.#others.set(name, indexes);
    }
  }

  /** The writes without `eventually` that may have changed an object. */
  othersOf({ request, calls }: Pick<CalledObject, "request" | "calls">): number[] {
    const values = calls.flatMap(({ value, result, journey }) =>
      leavesOf([value, result, journey?.results]),
    );
    const names = new Set([request, ...values.filter((one) => request.includes(String(one)))]);
    return [...new Set([...names].flatMap((name) => this.#others.get(name) ?? []))];
  }
}

/** The same call, with a value that no run uses in these arguments. */
function withUnused(call: Call, names: readonly string[]): Call {
  if (names.length === 0) return call;
  const unused = Object.fromEntries(names.map((name) => [name, unusedValue]));
  return { ...call, value: { ...Object(call.value), ...unused } };
}

/** Null if the call lacks a value that the request needs. */
export function requestOf(eventually: Eventually, call: Call, scope?: Scope): string | null {
  try {
    return eventually.requestOf(call, scope);
  } catch {
    return null;
  }
}

export function areCopies(
  { invocation: one }: RecordedCall,
  { invocation: other }: MadeCall,
): boolean {
  return one === other || (one.callId !== undefined && one.callId === other.callId);
}

/** If the template throws, it throws again in the lookup, which then reports the error. */
export function nameOf(call: MadeCall): string {
  return requestOf(call.eventually, call) ?? `for ${call.f}`;
}

export function hasResult(call: MadeCall): boolean {
  return (
    call.found !== undefined ||
    (call.completion?.type === "ok" && call.eventually.lacks(call) === undefined)
  );
}

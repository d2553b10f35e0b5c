import { isReadOnly, leavesOf, type Op, type RecordedCall } from "porcupine-ts";
import type {
  Call,
  CustomOperations,
  Eventually,
  Scope,
} from "../../../cluster/interfaces/custom-operations.ts";
import { isLaterStep } from "../generators/journeys.ts";
import { takenValues } from "../objects.ts";

export type MadeCall = RecordedCall &
  Call & {
    readonly eventually: Eventually;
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
  /** With a guessed scope, unless its journey created it: the objects of all users that may really be this one. */
  alike?: ReadonlySet<CalledObject>;
};

export const unusedValue = "v899999999";

/** Groups the completed calls of a run by the object that they concern. */
export class CalledObjects {
  readonly byRequest: Map<string, CalledObject> = new Map();
  /** The calls with an unknown outcome whose result would have named their object. */
  readonly unplaced: MadeCall[] = [];
  /** The objects that different users have behind one request, by that request. */
  readonly #alike = new Map<string | null, Set<CalledObject>>();
  /** Each user's latest session, for a call that was abandoned before its client named one. */
  readonly #sessions = new Map<Op["user"], number>();
  readonly #operations: CustomOperations;
  /** The writes without `eventually`, by each request and `from` value that may name their object. */
  readonly #others = new Map<unknown, number[]>();

  constructor(operations: CustomOperations) {
    this.#operations = operations;
  }

  add(invocation: Op, completion: Op): void {
    const { f, key, value, user, journey } = invocation;
    if (typeof completion.session === "number") this.#sessions.set(user, completion.session);
    const sent = {
      f,
      key,
      value,
      user,
      journey,
      session: this.#sessions.get(user),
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
    if (hasFailed && !(completion.rejected && (decoy || variant) && !eventually.needsResult))
      return;
    const call = { ...sent, invocation, completion, eventually, decoy, variant };
    const isCreation = eventually.needsResult === "request";
    if (isCreation && completion.type !== "ok") return void this.unplaced.push(call);
    // If the template throws, it throws again in the lookup, which then reports the error.
    const request = requestOf(eventually, sent) ?? `for ${f}`;
    const object = this.byRequest.get(request) ?? { request, calls: [], rejected: [] };
    this.byRequest.set(request, object);
    if (eventually.scope)
      this.#alike.set(
        requestOf(eventually, sent, "shared"),
        this.alike(eventually, sent).add(object),
      );
    if (eventually.isScopeGuessed && !eventually.createdBy)
      object.alike = this.alike(eventually, sent);
    const calls = hasFailed ? object.rejected : object.calls;
    const previous = calls.findLastIndex((one) => one.invocation.index < invocation.index);
    calls.splice(previous + 1, 0, call);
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
  othersOf({ request, calls }: CalledObject): number[] {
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

// Turns the response to an `eventually` lookup into the facts that the checker needs. A call "holds" if its `expect` is true. To
// rule out chance, the call is compared with its `decoy` (other unique arguments), its `variant` (other random arguments), and
// the `control` of its operation (the lookup of a call that was never sent). `seen` is the response.
import {
  type Lookup,
  type LookupsLine,
  lookupStatusOf,
  messageOf,
  namedFields,
  precedes,
} from "porcupine-ts/internal";
import type { LookupResponse } from "../../../../cluster/interfaces/custom-operations.ts";
import {
  areCopies,
  type CalledObject,
  hasResult,
  type MadeCall,
  requestOf,
} from "./called-objects.ts";
import { cumulativeOperations } from "./cumulative-operations.ts";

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
export function examine(
  object: CalledObject,
  seen: LookupResponse | string,
  rules: LookupsLine["rules"],
): Lookup {
  const { request, calls } = object;
  const lookup = { request, calls: calls.map(indexOf), holds: [] };
  if (typeof seen === "string") return { ...lookup, error: seen };
  const held: MadeCall[] = [];
  const problems: Record<string, string> = {};
  const parts: Record<number, string> = {};
  for (const call of calls) {
    const part = partOf(call);
    if (part === null) return { ...lookup, error: `\`eventually.part\` of ${call.f} has no value` };
    if (part !== undefined) parts[indexOf(call)] = part;
    if (call.eventually.needsResult && !hasResult(call)) continue;
    const value = evaluate(() => call.eventually.holds(call, seen));
    if (value === true) held.push(call);
    else if (value !== false) problems[call.f] = value;
  }
  const cumulative = cumulativeOperations(
    isOneNumber(held, seen) ? [] : held,
    ({ eventually }, changed) => evaluate(() => eventually.holds(changed, seen)) === true,
  );
  const proven = appliedRejections(object, seen, rules);
  const rejected = (proven.length > 0 ? proven : appliedActions(object, seen)).map(indexOf);
  const partial = calls
    .filter((call) => indexOf(call) in parts && !held.includes(call) && hasOwnItem(call, seen))
    .map(indexOf);
  const unapplied = unappliedRejections(object, seen).map(indexOf);
  const others = calls.filter((call) => !held.includes(call));
  const traces = tracesIn(seen, others, rules).map(indexOf);
  const unconfirmed = unconfirmedCalls(others, calls, seen).map(indexOf);
  const found = calls.filter((call) => call.found).map(indexOf);
  const absent = calls.filter((call) => isAbsent(call, seen));
  const isWhole = (call: MadeCall) => !call.eventually.partOf;
  const details = Object.entries({
    problems,
    parts,
    cumulative,
    partial,
    traces,
    unconfirmed,
    found,
    rejected,
    unapplied,
  });
  const showsValue =
    rules[calls[0]?.f ?? ""]?.unproven && held.some((call) => showsOwnValue(call, seen));
  const examined: Lookup = {
    ...lookup,
    ...(showsValue && { showsValue }),
    ...(rejected.length > proven.length && { mayBeChance: true }),
    holds: held.map(indexOf),
    ...(absent.length > 0 && { isAbsent: true }),
    ...(absent.length > 0 &&
      calls.some(isWhole) &&
      !absent.some(isWhole) && { lacksOnlyItems: true }),
    ...Object.fromEntries(details.filter(([, some]) => Object.keys(some).length > 0)),
  };
  const all = [...calls, ...object.rejected];
  if (!seen.isUnauthorized || !all[0]?.eventually.sendsToken) return examined;
  // The status may be about the token, so it counts only where the object's own checks ask for it.
  const isAsked = all.some(({ eventually }) => eventually.statuses.includes(401));
  return isAsked && lookupStatusOf(examined, calls, rules) !== "unsettled"
    ? examined
    : { ...lookup, error: seen.summary };
}

/** Tests whether a response has a call's unique value. Only a whole word counts, because its number can match an id by chance. */
export function quotedIn({ values }: LookupResponse): (call: MadeCall) => boolean {
  const words = new Set(JSON.stringify(values).match(/[a-z\d]+/gi));
  return ({ uniques }) => uniques.some((one) => words.has(one));
}

function tracesIn(
  seen: LookupResponse,
  calls: readonly MadeCall[],
  rules: LookupsLine["rules"],
): MadeCall[] {
  if (calls.length === 0 || statusOf(seen) >= 400) return [];
  const isQuoted = quotedIn(seen);
  // A lookup may echo the value that it was asked for, so the control must tell the difference.
  const isEcho = (call: MadeCall) => hasOwnRequest(call) && !rules[call.f]?.control?.isAbsent;
  return calls.filter(
    (call) => (call.found || (isQuoted(call) && !isEcho(call))) && !isAbsent(call, seen),
  );
}

/** See `Lookup.unconfirmed`. `failing` are those of `all` that do not hold. */
function unconfirmedCalls(
  failing: readonly MadeCall[],
  all: readonly MadeCall[],
  seen: LookupResponse,
): MadeCall[] {
  const changed = [...new Set(all.map(({ eventually }) => eventually))].flatMap(
    ({ partOf, reads = [] }) => (partOf ? reads : []),
  );
  const isChanged = (path: readonly string[]) =>
    changed.some((other) => other.every((name, at) => name === (path[at] ?? name)));
  const whole = changed.length === 0 ? [] : all.filter(({ eventually }) => !eventually.partOf);
  if (whole.length === 0) return [];
  const ofParts = all.filter(({ eventually }) => eventually.partOf);
  const kept = ofParts.filter((call) => !failing.includes(call) && showsOwnValue(call, seen));
  const gap = failing.find(
    (call) => call.eventually.partOf && kept.some((one) => precedes(one, call)),
  );
  return whole.filter(
    (call) =>
      (gap && !precedes(call, gap)) ||
      (failing.includes(call) &&
        call.eventually.falseParts(call, seen).some(({ reads }) => !reads.some(isChanged))),
  );
}

/** Different arguments can give the same total, but a single number is no list of calls. */
function isOneNumber(held: readonly MadeCall[], seen: LookupResponse): boolean {
  const fields = namedFields(Object(seen.values).body, held[1]?.eventually.reads);
  return fields.some(([name, value]) => {
    if (typeof value !== "number") return false;
    const alone = { ...seen, values: { ...seen.values, body: { [name]: value } } };
    return held.every((call) => holdsIn(alone, call));
  });
}

export function indexOf({ invocation }: MadeCall): number {
  return invocation.index;
}

export function statusOf({ values }: LookupResponse): number {
  return Number(Object(values).status);
}

export function holdsIn(seen: LookupResponse | string, call: MadeCall): boolean {
  return typeof seen !== "string" && evaluate(() => call.eventually.holds(call, seen)) === true;
}

export function isAbsent(call: MadeCall, seen: LookupResponse): boolean {
  return evaluate(() => call.eventually.isAbsent(call, seen)) === true;
}

export function isPresent(call: MadeCall, seen: LookupResponse): boolean {
  return evaluate(() => call.eventually.isAbsent(call, seen)) === false;
}

/** Whether `absent` finds the call's unique values in the response, and would not find others. */
function hasOwnItem(call: MadeCall, seen: LookupResponse): boolean {
  return isPresent(call, seen) && isAbsent({ ...call, ...call.decoy }, seen);
}

/** Undefined for the whole object, and null if the template fails. */
function partOf(call: MadeCall): string | null | undefined {
  try {
    return call.eventually.partOf && (JSON.stringify(call.eventually.partOf(call)) ?? null);
  } catch {
    return null;
  }
}

/** For a call that holds: whether it does so because of its unique values, and not by chance. */
export function showsOwnValue({ eventually, decoy }: MadeCall, seen: LookupResponse): boolean {
  return decoy !== undefined && evaluate(() => eventually.holds(decoy, seen)) !== true;
}

/** Whether `expect` holds for a missing object and for this one, without a look at its content, or at the call's unique value in it. */
export function ignoresObject(call: MadeCall, seen: LookupResponse): boolean {
  if (statusOf(seen) >= 300 || !isPresent(call, seen) || !holdsIn(seen, call)) return false;
  if (!holdsIn({ ...seen, values: { ...seen.values, status: 404, body: {} } }, call)) return false;
  const readsContent = call.eventually.reads?.some(([name]) => name !== "status");
  return !readsContent || (quotedIn(seen)(call) && !showsOwnValue(call, seen));
}

/** Whether the lookup asks for one of the call's unique values. */
function hasOwnRequest(call: MadeCall): boolean {
  return requestOf(call.eventually, call.decoy ?? call) !== requestOf(call.eventually, call);
}

/** The calls that hold, and neither by chance nor because of another call of their operation. */
export function appliedCalls(
  { calls }: CalledObject,
  { holds, isAbsent }: Lookup,
  seen: LookupResponse,
  rules: LookupsLine["rules"],
): number[] {
  const held = isAbsent ? [] : calls.filter((call) => holds.includes(indexOf(call)));
  return held
    .filter((call) => {
      const { f, decoy, variant, value, eventually } = call;
      const { control } = rules[f] ?? {};
      if (showsOwnValue(call, seen)) return !control?.holds;
      // The control of a later step follows the earlier steps, so it does not show what an ignored journey leaves.
      if (variant && !eventually.declaresAbsent && !hasOwnRequest(call)) return false;
      return control?.holds === false && (decoy || (variant && variant.value === value));
    })
    .filter((call) => held.every((one) => one === call || one.f !== call.f))
    .map(indexOf);
}

/**
 * The rejected steps whose `expect` holds, although only earlier steps of their own pass wrote to the object. A random argument
 * may equal the initial state, so `expect` must also hold without it.
 */
function appliedActions(object: CalledObject, seen: LookupResponse): MadeCall[] {
  const calls = [...(object.alike ?? [object])].flatMap((one) => one.calls);
  return object.rejected.filter(
    (call) =>
      call.variant &&
      requestOf(call.eventually, call.variant) === object.request &&
      calls.every(({ f, journey }) => f !== call.f && journey?.id === call.journey?.id) &&
      !isAbsent(call, seen) &&
      [call, call.variant].every(
        (one) => evaluate(() => call.eventually.holds(one, seen)) === true,
      ),
  );
}

/** The rejected calls that left no trace. A later write to the same object or part could hide one. */
function unappliedRejections(object: CalledObject, seen: LookupResponse): MadeCall[] {
  if (object.rejected.length === 0) return [];
  const calls = [...(object.alike ?? [object])].flatMap((one) => one.calls);
  return object.rejected.filter((call) => {
    if (call.found) return false;
    if (calls.some((one) => areCopies(one, call))) return true;
    const part = call.decoy && partOf(call);
    const isLast = calls
      .filter((one) => !part || (partOf(one) ?? part) === part)
      .every(({ completion }) => completion?.type === "ok" && completion.index < indexOf(call));
    const { declaresAbsent, holds } = call.eventually;
    const isUnseen =
      isAbsent(call, seen) || (!declaresAbsent && evaluate(() => holds(call, seen)) === false);
    return isUnseen && (isLast || hasOwnRequest(call));
  });
}

function appliedRejections(
  { request, calls, rejected }: CalledObject,
  seen: LookupResponse,
  rules: LookupsLine["rules"],
): MadeCall[] {
  return rejected.filter((call) => {
    const { f, eventually, decoy = call } = call;
    if (isAbsent(call, seen) || calls.some((one) => areCopies(one, call))) return false;
    if (call.found) return true;
    const holds = holdsIn(seen, call);
    if (requestOf(eventually, decoy) === request)
      return hasOwnItem(call, seen) || (holds && showsOwnValue(call, seen));
    // A lookup may echo the value that it was asked for, so the control must tell the difference.
    return calls.length === 0 && rules[f]?.control?.isAbsent && (holds || isPresent(call, seen));
  });
}

import type { Op } from "../../../history/history.ts";
import { checkedLines } from "../../../history/nemesis-lines.ts";
import {
  indexOf,
  isAcknowledged,
  isIn,
  type LookedUp,
  type Lookup,
  partOf,
  type RecordedCall,
  ruleOf,
} from "./lookups.ts";

// Keeps the `eventually` checker from reporting a loss where an application may drop or page its objects on purpose. This applies
// only to an `eventually` that Whitewater inferred. A lookup is the request that reads an object at the end.

/** Among fewer objects, a lost one is often the oldest by chance. */
const objectsMin = 10;

/** An acknowledged creation, or the state that an action has set, such as `paid`. After a later call, it may be neither lost nor kept. */
type Effect = {
  readonly call: RecordedCall;
  readonly isAction: boolean;
  readonly isLost: boolean;
  readonly isKept: boolean;
};

/**
 * The operations with an inferred `eventually` whose effects the system may drop on purpose, as in a capped list or when `paid`
 * becomes `shipped`. There are two signs of that: the `control`, which has no faults, drops further effects, or exactly the oldest
 * ones are missing and no restart explains which. Operations may share one limit, so a sign counts for all with that kind of loss.
 */
export function findExpiring(
  objects: readonly LookedUp[],
  ops: readonly Op[],
  control: readonly Op[] = [],
): Set<string> {
  const effects = objects.flatMap(inferredEffectsOf);
  if (effects.filter(({ isAction }) => !isAction).length < objectsMin) return new Set();
  const kinds = new Set(droppedIn(control, objects).map(({ isAction }) => isAction));
  const alike = effects.filter(({ isLost, isAction }) => isLost && kinds.has(isAction));
  const seen = shownIn(ops.slice(checkedLines.named(ops, "healed").at(-1)?.index ?? ops.length));
  const restarts = lastRestartsIn(ops);
  const cuts = [...Map.groupBy(effects, ({ call }) => call.invocation.f)].flatMap(([f, same]) => {
    const { lastLost, firstKept } = cutIn(same);
    if (lastLost < 0 || lastLost > firstKept) return [];
    // No fault explains the loss of what a lookup still saw after the last one.
    if (same.some(({ call, isLost }) => isLost && seen.has(indexOf(call))))
      return { f, isWipe: false };
    // An action that never shows has not expired.
    if (firstKept === Infinity && same[0]?.isAction) return [];
    return { f, isWipe: restarts.some(({ from, to }) => lastLost < to && from < firstKept) };
  });
  return new Set([
    ...alike.map(({ call }) => call.invocation.f),
    ...(cuts.every(({ isWipe }) => isWipe) ? [] : cuts.map(({ f }) => f)),
  ]);
}

/** The effects that vanished during the control, although it left their objects alone. */
function droppedIn(control: readonly Op[], objects: readonly LookedUp[]): Effect[] {
  const later = new Map(lookupsIn(control).map((one) => [one.request, one]));
  const continued = new Set(control.flatMap(({ journey }) => journey?.id ?? []));
  return objects.flatMap((object) => {
    const lookup = later.get(object.lookup.request);
    const isContinued = object.calls.some((one) => continued.has(one.invocation.journey?.id ?? -1));
    if (lookup?.calls.length !== object.calls.length || lookup.others?.length || isContinued)
      return [];
    const before = inferredEffectsOf(object);
    return inferredEffectsOf({ ...object, lookup }).filter(
      ({ call, isLost }) => isLost && before.some((one) => one.call === call && one.isKept),
    );
  });
}

function inferredEffectsOf(object: LookedUp): Effect[] {
  const { isAbsent = false, holds, error, isSessionLost } = object.lookup;
  if (error !== undefined || isSessionLost) return [];
  const action = lastActionOf(object);
  const isShown = action !== undefined && isIn(holds, action);
  const [isLost, isKept] = [isAbsent && holds.length === 0, !isAbsent && holds.length > 0];
  return [
    { call: object.calls[0], isAction: false, isLost, isKept },
    { call: action, isAction: true, isLost: !isShown, isKept: isShown },
  ].flatMap(({ call, ...state }) =>
    call && isAcknowledged(call) && ruleOf(call, object)?.isInferred ? { call, ...state } : [],
  );
}

function lookupsIn(ops: readonly Op[]): Lookup[] {
  return checkedLines.named(ops, "lookups").flatMap(({ value }) => value.lookups);
}

/** The calls whose effect some lookup among these lines showed. */
export function shownIn(ops: readonly Op[]): Set<number> {
  return new Set(lookupsIn(ops).flatMap(({ holds, isAbsent }) => (isAbsent ? [] : holds)));
}

/** The lines at which the last lost call began, and the first kept one ended. */
function cutIn(effects: readonly Effect[]): { lastLost: number; firstKept: number } {
  let [lastLost, firstKept] = [-1, Infinity];
  for (const { call, isLost, isKept } of effects) {
    if (isLost) lastLost = Math.max(lastLost, indexOf(call));
    if (isKept) firstKept = Math.min(firstKept, call.completion?.index ?? 0);
  }
  return { lastLost, firstKept };
}

/** The faults that restart no node, for histories whose `inject` lines do not say so yet. */
const keptRunning = new Set(["dns", "cut-api"]);

/** Between which lines each node was last restarted by each kind of fault. An earlier wipe would have happened again. */
function lastRestartsIn(ops: readonly Op[]): { readonly from: number; readonly to: number }[] {
  const healed = checkedLines.named(ops, "healed");
  const all = checkedLines.named(ops, "inject").flatMap(({ index: from, value }) => {
    const { fault, detail, effect, keepsRunning = keptRunning.has(fault) } = Object(value);
    const to = healed.find((one) => one.value.id === value.id)?.index ?? from;
    // A rollout or a custom fault may restart the nodes that it impairs.
    const impaired = keepsRunning ? [] : effect?.impaired;
    const nodes: unknown[] = [effect?.down ?? effect?.upgraded ?? impaired ?? []].flat();
    return nodes.map((node) => [`${node} ${fault} ${detail?.signal}`, { from, to }] as const);
  });
  return [...new Map(all).values()];
}

/** Whether many journeys have written a part of one object, as they do to a list. A few may only have got the same id. */
export function isSharedList(object: LookedUp): boolean {
  const writers = object.calls
    .filter((call) => partOf(call, object) !== undefined)
    .map((call) => call.invocation.journey?.id ?? `call ${indexOf(call)}`);
  return new Set(writers).size >= objectsMin;
}

/** The last of several calls to an object that still exists, if that call has no arguments. */
export function lastActionOf({ calls, lookup }: LookedUp): RecordedCall | undefined {
  const last = calls.slice(1).at(-1);
  return !lookup.isAbsent && Object.keys(last?.invocation.value ?? {}).length === 0
    ? last
    : undefined;
}

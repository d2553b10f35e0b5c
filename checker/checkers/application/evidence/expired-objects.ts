import { groupBy } from "../../../base/group-by.ts";
import type { Op } from "../../../history/history.ts";
import { checkedLines } from "../../../history/nemesis-lines.ts";
import {
  indexOf,
  isAcknowledged,
  isIn,
  type LookedUp,
  type RecordedCall,
  ruleOf,
} from "./lookups.ts";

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
 * becomes `shipped`. There are two signs of that: an effect vanished after the last fault, or exactly the oldest ones are missing
 * and no restart explains which. Operations may share one limit, so a sign counts for all that have the same kind of loss.
 */
export function findExpiring(objects: readonly LookedUp[], ops: readonly Op[]): Set<string> {
  const effects = objects.flatMap(inferredEffectsOf);
  if (effects.filter(({ isAction }) => !isAction).length < objectsMin) return new Set();
  const seen = seenAfterFaults(ops);
  const lost = effects.filter(({ isLost }) => isLost);
  const faded = new Set(lost.flatMap((one) => (seen.has(indexOf(one.call)) ? one.isAction : [])));
  const cuts = [...groupBy(effects, ({ call }) => call.invocation.f)].flatMap(cutIn);
  const restarts = lastRestartsIn(ops);
  const isWiped = cuts.every(({ lastLost, firstKept }) =>
    restarts.some(({ from, to }) => lastLost < to && from < firstKept),
  );
  return new Set([
    ...lost.flatMap(({ call, isAction }) => (faded.has(isAction) ? call.invocation.f : [])),
    ...(isWiped ? [] : cuts.map(({ f }) => f)),
  ]);
}

function inferredEffectsOf(object: LookedUp): Effect[] {
  const { isAbsent = false, holds } = object.lookup;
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

/** The calls that a lookup showed after the last fault. */
function seenAfterFaults(ops: readonly Op[]): Set<number> {
  const late = ops.slice(checkedLines.named(ops, "healed").at(-1)?.index ?? ops.length);
  const lookups = checkedLines.named(late, "lookups").flatMap(({ value }) => value.lookups);
  return new Set(lookups.flatMap(({ holds, isAbsent }) => (isAbsent ? [] : holds)));
}

/** The lines between which an operation's lost effects end, if all kept ones are newer. */
function cutIn([f, effects]: [string, Effect[]]) {
  let [lastLost, firstKept] = [-1, Infinity];
  for (const { call, isLost, isKept } of effects) {
    if (isLost) lastLost = Math.max(lastLost, indexOf(call));
    if (isKept) firstKept = Math.min(firstKept, call.completion?.index ?? 0);
  }
  // An action that never shows has not expired.
  if (firstKept === Infinity && effects[0]?.isAction) return [];
  return lastLost >= 0 && lastLost < firstKept ? [{ f, lastLost, firstKept }] : [];
}

/** Between which lines each node was last restarted by each kind of fault. An earlier wipe would have happened again. */
function lastRestartsIn(ops: readonly Op[]): { readonly from: number; readonly to: number }[] {
  const healed = checkedLines.named(ops, "healed");
  const all = checkedLines.named(ops, "inject").flatMap(({ index: from, value }) => {
    const { fault, detail, effect } = Object(value);
    const to = healed.find((one) => one.value.id === value.id)?.index ?? from;
    const nodes: unknown[] = [effect?.down ?? effect?.upgraded ?? effect?.impaired ?? []].flat();
    return nodes.map((node) => [`${node} ${fault} ${detail?.signal}`, { from, to }] as const);
  });
  return [...new Map(all).values()];
}

/** The last of several calls to an object that still exists, if that call has no arguments. */
export function lastActionOf({ calls, lookup }: LookedUp): RecordedCall | undefined {
  const last = calls.slice(1).at(-1);
  return !lookup.isAbsent && Object.keys(last?.invocation.value ?? {}).length === 0
    ? last
    : undefined;
}

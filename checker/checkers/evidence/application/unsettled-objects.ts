import { groupBy } from "../../../base/group-by.ts";
import type { Anomaly } from "../../../contracts/anomaly.ts";
import { storyOf } from "../../../contracts/story.ts";
import { leavesOf, placedLeaves } from "./call-values.ts";
import {
  canBeLast,
  isAcknowledged,
  type Lookup,
  type LookupsLine,
  type RecordedCall,
  unsettledParts,
} from "./lookups.ts";

/** A lookup with the operations that it names. */
export type LookedUp = {
  readonly lookup: Lookup;
  readonly calls: readonly RecordedCall[];
  readonly others: readonly RecordedCall[];
  readonly rejected: readonly RecordedCall[];
  readonly rules: LookupsLine["rules"];
};

const storyCallsMax = 8;
const quotedCharsMax = 300;

/** Why an unsettled object may not be the system's fault, or null. `working` are the operations whose `expect` was ever true. */
export function findDoubt(object: LookedUp, working: ReadonlySet<string>): string | null {
  const { lookup, calls, others, rejected } = object;
  const { request, error, problems = {}, isAbsent } = lookup;
  if (error !== undefined) return `the lookup ${request} failed: ${error}`;
  if (Object.values(object.rules).some((rule) => rule.hidesLostSession))
    return `${quote(lookup)}, but the system seems to respond to a lost session as if the request had succeeded. Describe that response in \`users.loggedOut\``;
  if (rejected[0] && lookup.mayBeChance)
    return `${describe(rejected[0])} ${outcomeOf(rejected[0])}, but ${quote(lookup)}, as if it had taken effect. Either that is a bug, or the response means that it was already done, and belongs in \`ok\``;
  if (rejected.length > 0) return null;
  if (lookup.recreated)
    return `${quote(lookup)}, but a creation with an unknown outcome may have reused this id. Use a \`unique\` argument in the creation's \`expect\``;
  const ignored = failedCalls(object)
    .filter(isAcknowledged)
    .find(
      ({ invocation: { f, index } }) =>
        object.rules[f]?.acceptsLostSession && !object.rules[f].sessionRuledOut?.includes(index),
    );
  if (ignored !== undefined)
    return `${quote(lookup)}, but the run cannot tell whether the system acknowledged ${ignored.invocation.f} without a session, and ignored it. Describe the response to a lost session in \`users.loggedOut\``;
  const doubt = doubtOfScope(object) ?? doubtOfParts(object);
  if (doubt !== null) return doubt;
  const ignoring = isAbsent && adviceIfIgnored(object);
  if (ignoring) return `${quote(lookup)}. ${ignoring}. Otherwise add \`ignoredAfter: []\``;
  const other = canBeLast(calls, others)[0]?.invocation.f;
  if (other !== undefined) {
    return `${quote(lookup)}, but ${other} may have changed that object. Add \`eventually\` to ${other}, or \`eventually: false\` if no lookup sees its effect`;
  }
  // A correct expression may throw on the response for a missing object.
  if (isAbsent && calls.length === 1) return null;
  const broken = canBeLast(calls)
    .map(({ invocation }) => invocation.f)
    .find((f) => Object.hasOwn(problems, f) && !working.has(f));
  if (broken === undefined) return null;
  return `\`eventually.expect\` of ${broken} was never true, and ${problems[broken]} when ${quote(lookup)}. It must return true or false`;
}

function doubtOfScope(object: LookedUp): string | null {
  const { lookup, rules } = object;
  const failed = failedCalls(object).map(({ invocation }) => invocation.f);
  const advice = (scope: string) =>
    `If so, add \`scope: ${scope}\` to the \`eventually\` of ${failed[0]}`;
  if (lookup.fitsScope && !failed.some((f) => rules[f]?.isScopeConfirmed)) {
    const [fact, other] =
      lookup.fitsScope === "user"
        ? ["each account has its own", "shared"]
        : ["several users rightly wrote to that one", "user"];
    return `${quote(lookup)}, which is correct if ${fact} object. ${advice(lookup.fitsScope)}. Otherwise add \`scope: ${other}\``;
  }
  if (!lookup.isOtherSession || failed.some((f) => rules[f]?.outlivesSession)) return null;
  return `${quote(lookup)}, but that state may have lived only in a session that was lost. ${advice("session")}, and without a login also \`users.loggedOut\`. Otherwise add \`scope: user\` or \`scope: shared\``;
}

/** A removal that names its item by another `part` than the creation makes the item look lost. */
function doubtOfParts(object: LookedUp): string | null {
  const { lookup, calls } = object;
  const { parts = {}, holds } = lookup;
  const partOf = ({ invocation }: RecordedCall) => parts[invocation.index];
  const failed = failedCalls(object);
  const [first] = failed;
  if (first === undefined || partOf(first) === undefined) return null;
  const { f } = first.invocation;
  const byOperation = groupBy(calls, ({ invocation }) => invocation.f);
  const own = byOperation.get(f) ?? [];
  const ownParts = new Set([undefined, ...own.map(partOf)]);
  const strangers = [...byOperation]
    .filter(([other]) => !object.rules[other]?.changesField)
    .flatMap(([, theirs]) => (theirs.some((call) => ownParts.has(partOf(call))) ? [] : theirs))
    .map(({ invocation }) => invocation)
    .filter(({ index }) => holds.includes(index));
  const users = new Map(
    strangers.flatMap((one) =>
      leavesOf([one.value, one.journey?.results]).map((id) => [id, one.f]),
    ),
  );
  // A value that several items got in the same field, such as a version, is no id.
  const results = calls.flatMap((call) => chosenBySystem(call).map((one) => ({ ...one, call })));
  const ids = [
    ...groupBy(results, ({ call, path, leaf }) => `${call.invocation.f}${path} ${leaf}`).values(),
  ]
    .filter((same) => new Set(same.map(({ call }) => partOf(call))).size === 1)
    .flat();
  const userOf = new Map(
    ids.filter(({ leaf }) => users.has(leaf)).map(({ call, leaf }) => [call, users.get(leaf)]),
  );
  const others = failed.map((call) => userOf.get(call));
  if (others.includes(undefined)) return null;
  return `${quote(lookup)}, but ${others[0]} used the result of the missing ${f}, and may have removed its item. Give both the same \`part\`: an argument of ${f} that ${others[0]} takes with \`from\``;
}

function chosenBySystem({ invocation, completion }: RecordedCall) {
  const sent = leavesOf(invocation.value);
  return placedLeaves(completion?.value).filter(({ leaf }) => !sent.includes(leaf));
}

/** The calls that make an object unsettled. There is at least one. */
export function failedCalls({ lookup, calls, rejected, rules }: LookedUp): RecordedCall[] {
  const named = [...rejected, ...unsettledParts(lookup, calls, rules)];
  const last = calls.findLast(isAcknowledged) ?? calls.at(-1);
  return named.length > 0 || last === undefined ? named : [last];
}

/** The superseded call that the response fits. */
function staleCall({ lookup: { holds, parts = {} }, calls }: LookedUp, failed: RecordedCall) {
  const part = parts[failed.invocation.index];
  return calls.findLast(
    ({ invocation: { index } }) => holds.includes(index) && (parts[index] ?? part) === part,
  );
}

/** An API may accept a change to a deleted or closed object, and then drop it. The call that creates an object does not close it. */
function adviceIfIgnored(object: LookedUp): string | undefined {
  const [failed] = failedCalls(object) as [RecordedCall];
  const { f } = failed.invocation;
  const earlier = staleCall(object, failed)?.invocation.f ?? f;
  const isCreation = earlier === object.calls[0]?.invocation.f && !object.lookup.isAbsent;
  if (earlier === f || isCreation || object.rules[f]?.ignoredAfter) return undefined;
  return `If the system may ignore ${f} after ${earlier}, add \`ignoredAfter: [${earlier}]\` to the \`eventually\` of ${f}`;
}

function quote({ request, response = "" }: Lookup): string {
  const rest = response.length > quotedCharsMax ? "..." : "";
  return `${request} returned ${response.slice(0, quotedCharsMax)}${rest}`;
}

/** `journeys` has the calls of each pass, by its id. */
export function anomalyOf(
  object: LookedUp,
  time: number,
  advice: string,
  journeys: ReadonlyMap<number | undefined, readonly RecordedCall[]>,
): Anomaly {
  const { lookup, calls, rejected, rules } = object;
  const [call] = failedCalls(object) as [RecordedCall];
  const { f, key, index, callId, journey } = call.invocation;
  const steps = (journey && journeys.get(journey.id)) ?? [];
  const isRejected = rejected.length > 0;
  const stale = isRejected ? undefined : staleCall(object, call);
  const isLost = lookup.isAbsent && isAcknowledged(call) && !lookup.partial?.includes(index);
  const alternative = isAcknowledged(call) ? "" : ", or an absent object";
  const condition = rules[f]?.expect.replace(/^\$\{(.*)\}\s*$/s, "$1").trim();
  const expected = isRejected ? "no effect" : `\`${condition}\` to be true${alternative}`;
  const problem = lookup.problems?.[f];
  const copies = calls.filter(({ invocation }) => callId && invocation.callId === callId).length;
  const reason = [
    `${describe(call)} ${outcomeOf(call)}, but ${quote(lookup)}`,
    stale && `That fits the earlier call ${describe(stale)}`,
    `Expected ${expected}`,
    isRejected && "If the system keeps a record of rejected calls, make `absent` true for it",
    problem && `The expression ${problem}`,
    copies > 1 &&
      `The clients sent this call ${copies} times, because ${f} has \`idempotent: true\``,
    journey && `The journey ${journey.name} was: ${steps.map(describeStep).join(", ")}`,
    stale && adviceIfIgnored(object),
    advice,
  ]
    .filter(Boolean)
    .join(". ");
  const events = [...new Set([...steps, stale ?? call, call, ...calls.slice(-storyCallsMax)])].map(
    (one) => ({
      time: one.invocation.time,
      who: one.invocation.user === undefined ? "clients" : `user ${one.invocation.user}`,
      text: steps.includes(one) ? describeStep(one) : `${describe(one)} ${outcomeOf(one)}`,
    }),
  );
  const whenPresent = isAcknowledged(call) ? "wrong-final-state" : "half-done-call";
  return {
    kind: isLost ? "lost-write" : "custom",
    class: isRejected ? "rejected-call-applied" : isLost ? "lost-call" : whenPresent,
    ...(key !== undefined && lookup.request.includes(key) && { key }),
    time,
    operation: index,
    related: canBeLast(calls).flatMap((one) => (one === call ? [] : one.invocation.index)),
    expected,
    observed: `${lookup.request} returned ${lookup.response}`,
    reason,
    story: storyOf(
      journey
        ? `The journey ${journey.name}, and the last calls of the object`
        : "The last calls of the object",
      [...events, { time, who: "lookup", text: quote(lookup), mark: "wrong" }],
    ),
  };
}

export function describe({ invocation: { f, key, value } }: RecordedCall): string {
  return [f, key, JSON.stringify(value)].filter((part) => part !== undefined).join(" ");
}

function describeStep(call: RecordedCall): string {
  const { type, value, error, rejected } = call.completion ?? {};
  if (type === "fail" && !rejected) return `${describe(call)} failed (${error})`;
  const result = JSON.stringify(value);
  const isNews = result !== undefined && result !== JSON.stringify(call.invocation.value);
  return `${describe(call)} ${isNews ? `returned ${result.slice(0, quotedCharsMax)}` : outcomeOf(call)}`;
}

function outcomeOf(call: RecordedCall): string {
  if (call.completion?.type === "fail") return `was rejected (${call.completion.error})`;
  return isAcknowledged(call) ? "was acknowledged" : "had an unknown outcome";
}

import { groupBy } from "../base/group-by.ts";
import { formatLimit, plural } from "../base/plural.ts";
import type { Accounting } from "../contracts/accounting.ts";
import type { Anomaly } from "../contracts/anomaly.ts";
import type { Checker, CheckResult } from "../contracts/checker.ts";
import { part, type ShownResult, withParts } from "../contracts/parts.ts";
import { worstFirst } from "../contracts/ranking.ts";
import { exchangesOf } from "../history/exchanges.ts";
import type { Op } from "../history/history.ts";
import { type CheckedValues, checkedLines, type LineOf } from "../history/nemesis-lines.ts";
import {
  hiddenByParts,
  isAcknowledged,
  type LookupsLine,
  type RecordedCall,
  type Standing,
  standingOf,
} from "./evidence/application/lookups.ts";
import {
  findReusedAcrossFaults,
  findReusedId,
  findReusedItems,
} from "./evidence/application/reused-ids.ts";
import {
  anomalyOf,
  failedCalls,
  findDoubt,
  type LookedUp,
} from "./evidence/application/unsettled-objects.ts";
import { Findings } from "./evidence/findings.ts";

const parts = [part("all-calls", "the final state of every call")];

/**
 * Checks that each object ends in the state that one of its last calls expects. The run evaluates the expressions, and records
 * their values in `lookups` lines. A `drain` line says how the wait for the system ended.
 */
export const checker: Checker = {
  name: "eventually",
  summary: "acknowledged calls take effect, and no call stays half done",
  options: {},
  required: [],
  examinesCustom: true,
  soundOnPrefix: true,
  advice: "Check `eventually` in the system file",
  anomalyClasses: {
    "lost-call": {
      title: "Lost call",
      meaning: "The system acknowledged a call, but its object is absent.",
    },
    "half-done-call": {
      title: "Half-done call",
      meaning: "A call with an unknown outcome ended up neither complete nor absent.",
    },
    "rejected-call-applied": {
      title: "Rejected call applied",
      meaning: "The system rejected a call, but the call took effect.",
    },
    "wrong-final-state": {
      title: "Wrong final state",
      meaning:
        "An object fits none of the calls that can be its last. An effect is missing or was applied twice, or the response is stale.",
    },
  },
  parts: () => parts,
  check: (ops) => withParts(check(ops), parts),
};

function check(ops: readonly Op[]): ShownResult {
  const calls = new Map(
    exchangesOf(ops).map(({ call, end }) => [call.index, { invocation: call, completion: end }]),
  );
  const judgeAt = (stage: CheckedValues["drain"]["stage"]): CheckResult | undefined => {
    const line = checkedLines.named(ops, "drain").findLast(({ value }) => value.stage === stage);
    return line && judge(readEvidence(ops.slice(0, line.index), calls), line);
  };
  const warmUp = judgeAt("warm-up");
  if (warmUp?.verdict === "invalid") return warmUp;
  const end = judgeAt("end");
  if (end !== undefined) return end;
  if (warmUp !== undefined && warmUp.verdict !== "valid") return warmUp;
  const accounting = { examined: 0, skipped: { [notLookedUp]: calls.size } };
  const summary = "the run ended before the final lookups";
  return { verdict: "unknown", summary, anomalies: [], accounting };
}

type Evidence = {
  readonly unsettled: readonly LookedUp[];
  /** The operations whose `expect` was true at least once. */
  readonly working: ReadonlySet<string>;
  /** An operation without `part` whose calls add up, and of which one is missing. */
  readonly needsPart: string | undefined;
  /** For each object that may have replaced another one: the evidence. */
  readonly reused: readonly string[];
  /** The operations whose inferred `eventually` did not count against an object. */
  readonly dropped: ReadonlySet<string>;
  /** Why each call was skipped, or null if it was examined. */
  readonly reasons: ReadonlyMap<RecordedCall, string | null>;
};

const notLookedUp = "not-looked-up";
const withoutControl = "unknown-and-never-absent";
const withoutResult = "without-a-result";
const inLostSession = "in-a-lost-session";
const unproven = "inferred-and-unproven";
const alwaysTrue = "true-without-the-call";
const behindParts = "hidden-by-later-parts";
const rejectedUnchecked = "rejected-and-unchecked";
const notes: Readonly<Record<string, string>> = {
  [withoutControl]: "no lookup for a call that was never made met `eventually.absent`",
  [behindParts]:
    "the run cannot tell whether a call without `part` took effect: its `expect` is false after later calls, and earlier parts remain",
  [inLostSession]: "their state lived only in a session that was lost",
  [withoutResult]:
    "`eventually` uses `result`, and an outcome is unknown, so the run cannot tell what to expect",
};

function readEvidence(ops: readonly Op[], all: ReadonlyMap<number, RecordedCall>): Evidence {
  const lines = checkedLines.named(ops, "lookups").map(({ value }) => value);
  const rules = lines.at(-1)?.rules ?? {};
  const lookups = lines.flatMap((line) => line.lookups);
  const callsAt = (indexes: readonly number[] = []) => indexes.flatMap((at) => all.get(at) ?? []);
  const reasons = new Map<RecordedCall, string | null>();
  for (const call of all.values()) reasons.set(call, whyNoLookup(call, rules, ops.length));
  const unsettled: LookedUp[] = [];
  const objects: LookedUp[] = [];
  const dropped = new Set<string>();
  const cumulative = new Set(lookups.flatMap((one) => one.cumulative ?? []));
  let needsPart: string | undefined;
  for (const lookup of new Map(lookups.map((one) => [one.request, one])).values()) {
    const [others, rejected] = [callsAt(lookup.others), callsAt(lookup.rejected)];
    const object = { lookup, calls: callsAt(lookup.calls), others, rejected, rules };
    needsPart ??= object.calls
      .filter(isAcknowledged)
      .map(({ invocation }) => invocation)
      .find(({ f, index }) => cumulative.has(f) && !lookup.holds.includes(index))?.f;
    objects.push(object);
    const standing = standingOf(lookup, object.calls, rules);
    if (standing === "unsettled") unsettled.push(object);
    const reason = whySkipped(object, standing);
    for (const call of object.calls) {
      const { f } = call.invocation;
      const isDropped = rules[f]?.unproven && (reason === unproven || lookup.showsValue);
      if (isDropped) dropped.add(f);
      reasons.set(call, isDropped ? unproven : reason);
    }
    const hidden = standing === "holds" && hiddenByParts(lookup, object.calls);
    if (hidden) reasons.set(hidden, behindParts);
    for (const call of callsAt(lookup.unapplied)) reasons.set(call, "failed");
    for (const call of rejected) reasons.set(call, null);
  }
  const held = lookups.flatMap(({ holds }) => callsAt(holds));
  const faults = ops.flatMap(({ process, f, index }) =>
    process === "nemesis" && (f === "inject" || f === "heal") ? index : [],
  );
  return {
    needsPart,
    dropped,
    reused: [
      ...objects.flatMap((one) => findReusedId(one) ?? []),
      ...findReusedAcrossFaults(objects, faults),
      ...findReusedItems(objects, faults, cumulative),
    ],
    unsettled,
    reasons,
    working: new Set(held.map((one) => one.invocation.f)),
  };
}

function whyNoLookup(call: RecordedCall, rules: LookupsLine["rules"], endIndex: number): string {
  const { f, index } = call.invocation;
  if (!Object.hasOwn(rules, f)) return "without-eventually";
  if (call.completion?.type === "fail")
    return call.completion.rejected && index < endIndex ? rejectedUnchecked : "failed";
  if (index > endIndex) return "after-the-lookups";
  return rules[f]?.needsResult === "request" && !isAcknowledged(call) ? withoutResult : notLookedUp;
}

function whySkipped({ lookup, calls, rules }: LookedUp, standing: Standing) {
  if (standing === "no-control") return withoutControl;
  if (standing === "no-session") return inLostSession;
  if (standing === "no-result") return withoutResult;
  if (standing === "no-proof") return unproven;
  if (standing === "unsettled") return lookup.error === undefined ? null : notLookedUp;
  // If the lookup never showed a creation, it may confirm any deletion.
  if (rules[calls[0]?.invocation.f ?? ""]?.unproven && !lookup.showsValue) return unproven;
  // A deletion rightly expects an absent object, but that proves something only if another call created the object.
  return calls.every(({ invocation }) => rules[invocation.f]?.control?.holds) ? alwaysTrue : null;
}

function judge(evidence: Evidence, line: LineOf<CheckedValues, "drain">): CheckResult {
  const { needsPart, reused, dropped, unsettled, working, reasons } = evidence;
  const { stage, outcome, limitMs, excuse, drained = [] } = line.value;
  const accounting = account(reasons);
  const when = stage === "warm-up" ? "in the warm-up, without any fault, " : "";
  const unchecked = new Set(
    [...reasons].flatMap(([call, reason]) =>
      reason === rejectedUnchecked ? call.invocation.f : [],
    ),
  );
  const because: typeof notes = {
    ...notes,
    [rejectedUnchecked]: `the run cannot tell whether a rejected ${[...unchecked].join(" or ")} took effect. Give it a \`unique\` argument, and use that value in the request or \`part\` of an \`eventually\` without \`result\``,
    [unproven]: `the inferred \`eventually\` of ${[...dropped].join(", ")} never held without faults, and was dropped`,
  };
  const skips = Object.entries(accounting.skipped).flatMap(([reason, count]) =>
    reason in because ? `skipped ${plural(count, "call")}, because ${because[reason]}` : [],
  );
  const result = (verdict: CheckResult["verdict"], text: string): ShownResult => {
    // The skipped calls may be why nothing was examined.
    const summary = [when + text, ...(verdict === "vacuous" ? skips : [])].join("; ");
    const shown = { "all-calls": skips.join("; ") || accounting.examined };
    return { verdict, summary, anomalies: [], accounting, stats: { stage }, shown };
  };
  const limit = `\`timeouts.drain\` (${formatLimit(limitMs)})`;
  const wrong = unsettled.filter((object) => findDoubt(object, working) === null);
  const missed = `${plural(wrong.length || unsettled.length, "object")} did not settle within ${limit}`;
  if (wrong.length > 0 && outcome === "stuck") {
    const isIdle = drained.length > 0 && drained.every(({ output, expect }) => output === expect);
    const advice = when
      ? `That was still so after ${limit}. Either the bug needs no fault, or \`eventually\` is wrong`
      : isIdle
        ? "`drained` showed no pending work"
        : `If a missing effect may still be queued, raise ${limit} above the queue's redelivery timeout`;
    const journeys = groupBy(reasons.keys(), ({ invocation }) => invocation.journey?.id);
    const anomalies = examplesOf(wrong.map((one) => anomalyOf(one, line.time, advice, journeys)));
    const indexes = wrong.flatMap(failedCalls).map(({ invocation }) => invocation.index);
    const text = `${plural(wrong.length, "object")} did not settle: ${worstFirst(anomalies)[0]?.reason}`;
    return { ...result("invalid", text), anomalies, stats: { stage, failedCalls: indexes } };
  }
  const why = excuse ?? "the system was still making progress. Raise the limit, or lower `rate`";
  if (wrong.length > 0) return result("unknown", `${missed}, but ${why}`);
  if (unsettled[0]) return result("unknown", `${missed}: ${findDoubt(unsettled[0], working)}`);
  if (reused.length > 0) {
    const text = `different calls got the same result for ${plural(reused.length, "object")}: ${reused[0]}. If each call must create a new object, the system reused an id and lost the earlier object. Otherwise, identify the object by its arguments instead of \`result\``;
    return result("unknown", text);
  }
  if (needsPart !== undefined) {
    const text = `the objects keep some earlier ${needsPart} calls, but not all. Add \`part\` to its \`eventually\`: the item that a call adds, such as "\${value.item}", or a fixed name if only the last call must remain`;
    return result("unknown", text);
  }
  const unseen = accounting.skipped[notLookedUp];
  if (unseen) return result("unknown", `the lookups missed ${plural(unseen, "call")}`);
  const gap = whyVacuous(reasons);
  if (gap !== null) return result("vacuous", gap);
  return result("valid", `the objects of ${plural(accounting.examined, "call")} ended as expected`);
}

/** The first objects may all stem from one fault, so the examples are taken at even steps. */
function examplesOf(all: readonly Anomaly[]): Anomaly[] {
  const step = Math.ceil(all.length / 20);
  const passes = groupBy(all.entries(), ([at]) => at % step);
  const findings = new Findings();
  findings.include([...passes.values()].flat().map(([, anomaly]) => anomaly));
  return findings.anomalies;
}

function whyVacuous(reasons: Evidence["reasons"]): string | null {
  const functionsWith = (wanted: string | null): string[] =>
    [...reasons].flatMap(([call, reason]) =>
      reason === wanted && isAcknowledged(call) ? call.invocation.f : [],
    );
  const examined = new Set(functionsWith(null));
  const blind = functionsWith(alwaysTrue).find((f) => !examined.has(f));
  if (blind) return `\`eventually.expect\` of ${blind} is also true for a call that was never made`;
  if (examined.size === 0) return "no acknowledged call was examined";
  const skipped = functionsWith(withoutResult).find((f) => !examined.has(f));
  return skipped ? `no acknowledged ${skipped} was examined` : null;
}

function account(reasons: Evidence["reasons"]): Accounting {
  const skipped: Record<string, number> = {};
  let examined = 0;
  for (const reason of reasons.values()) {
    if (reason === null) examined += 1;
    else skipped[reason] = (skipped[reason] ?? 0) + 1;
  }
  return { examined, skipped };
}

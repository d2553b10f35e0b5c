import { formatLimit, plural } from "../../base/plural.ts";
import type { Accounting } from "../../contracts/accounting.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import type { Checker, CheckResult } from "../../contracts/checker.ts";
import { part, type ShownResult, withParts } from "../../contracts/parts.ts";
import { worstFirst } from "../../contracts/ranking.ts";
import { exchangesOf } from "../../history/exchanges.ts";
import type { Op } from "../../history/history.ts";
import { type CheckedValues, checkedLines, type LineOf } from "../../history/nemesis-lines.ts";
import { Findings } from "../evidence/findings.ts";
import type { RunFacts } from "./evidence/doubts.ts";
import { findExpiring, shownIn } from "./evidence/expired-objects.ts";
import {
  indexOf,
  isAcknowledged,
  isIn,
  type LookedUp,
  type LookupsLine,
  type RecordedCall,
} from "./evidence/lookups.ts";
import { anomaliesOf } from "./evidence/object-anomalies.ts";
import { findReusedIds } from "./evidence/reused-ids.ts";
import { weigh } from "./evidence/weigh.ts";

const reasonsMax = 4;

const parts = [part("all-calls", "the final state of every operation")];

/**
 * Checks that each object of an application ends in the state that one of its last calls expects. A lookup is a request that
 * reads one object. The run evaluates the `eventually` expressions on the responses, and records their values in `lookups` lines.
 * A `drain` line says how the wait for the system ended. A doubt is an assumption that would make a decision wrong.
 */
export const checker: Checker = {
  name: "eventually",
  summary: "acknowledged operations take effect, and no operation stays half done",
  options: {},
  required: [],
  examinesCustom: true,
  soundOnPrefix: true,
  advice: "Check `eventually` in the system file",
  anomalyClasses: {
    "lost-call": {
      title: "Lost call",
      meaning: "The system acknowledged an operation, but its object is absent.",
    },
    "half-done-call": {
      title: "Half-done call",
      meaning: "An operation with an unknown outcome ended up neither complete nor absent.",
    },
    "rejected-call-applied": {
      title: "Rejected call applied",
      meaning: "The system rejected an operation, but the operation took effect.",
    },
    "duplicate-call": {
      title: "Duplicated call",
      meaning: "A client sent a request once, and the system created several objects for it.",
    },
    "missing-result": {
      title: "Acknowledgement without a result",
      meaning:
        "The system acknowledged an operation, but its response lacked the id that other responses had.",
    },
    "wrong-final-state": {
      title: "Wrong final state",
      meaning:
        "An object fits none of the operations that can be its last. An effect is missing or was applied twice, or the response is stale.",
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
    return line && judge(readEvidence(ops, line, calls), line);
  };
  const warmUp = judgeAt("warm-up");
  if (warmUp?.verdict === "invalid") return warmUp;
  const end = judgeAt("end");
  if (end !== undefined) return end;
  if (warmUp !== undefined && warmUp.verdict !== "valid") return warmUp;
  const accounting = { examined: 0, skipped: { [notLookedUp]: calls.size } };
  const summary = "the run ended before the final `eventually` requests";
  return { verdict: "unknown", summary, anomalies: [], accounting };
}

/** Why a call was not examined. With `advice`, the user could change that, and the call counts as unchecked. */
type Skip = { readonly code: string; readonly advice?: string | undefined };

type Evidence = {
  /** The objects that no legal order explains, under any doubt. */
  readonly wrong: readonly LookedUp[];
  /** The doubts that make the verdict unknown. */
  readonly undecided: readonly Skip[];
  /** The indexes of the calls whose objects only a doubt explains. */
  readonly undecidedCalls: readonly number[];
  /** Null for a call that was examined. */
  readonly skips: ReadonlyMap<RecordedCall, Skip | null>;
  readonly rules: LookupsLine["rules"];
};

const notLookedUp = "not-looked-up";
const withoutResult = "without-a-result";

function readEvidence(
  history: readonly Op[],
  drain: LineOf<CheckedValues, "drain">,
  all: ReadonlyMap<number, RecordedCall>,
): Evidence {
  const ops = history.slice(0, drain.index);
  // The control is the rest of the history, which has no faults. It shows whether the system drops old objects by itself.
  const control = drain.value.stage === "end" ? history.slice(drain.index) : [];
  const lines = checkedLines.named(ops, "lookups").map(({ value }) => value);
  const rules = lines.at(-1)?.rules ?? {};
  const lookups = lines.flatMap((line) => line.lookups);
  const callsAt = (indexes: readonly number[] = []) => indexes.flatMap((at) => all.get(at) ?? []);
  const objects = [...new Map(lookups.map((one) => [one.request, one])).values()].map((lookup) => ({
    lookup,
    rules,
    calls: callsAt(lookup.calls),
    others: callsAt(lookup.others),
    rejected: callsAt(lookup.rejected),
  }));
  const faults = ops.flatMap(({ process, f, index }) =>
    process === "nemesis" && (f === "inject" || f === "heal") ? index : [],
  );
  const cumulative = new Set(lookups.flatMap((one) => one.cumulative ?? []));
  const facts: RunFacts = {
    cumulative,
    working: new Set(lookups.flatMap(({ holds }) => callsAt(holds)).map((one) => one.invocation.f)),
    expiring: findExpiring(objects, ops, control),
    shown: shownIn(ops),
    reused: findReusedIds(objects, faults, cumulative),
  };
  const skips = new Map(
    [...all.values()].map((call) => [call, whyNoLookup(call, rules, ops.length)]),
  );
  for (const { lookup, calls, rejected } of objects) {
    for (const call of callsAt(lookup.unapplied)) skips.set(call, { code: "failed" });
    for (const call of [...calls, ...rejected]) skips.set(call, null);
  }
  const weighed = objects.map((object) => weigh(object, facts));
  const doubts = weighed.flatMap((one) => one.doubts);
  for (const doubt of doubts.toReversed())
    for (const call of callsAt(doubt.calls.map(indexOf))) skips.set(call, doubt);
  const undecided = doubts.filter(({ consequence }) => consequence === "unknown");
  const undecidedCalls = doubts.flatMap((one) => (one.isExcuse ? one.calls.map(indexOf) : []));
  const wrong = weighed.flatMap((one) => one.wrong ?? []);
  return { wrong, undecided, undecidedCalls, skips, rules };
}

function whyNoLookup(
  call: RecordedCall,
  rules: LookupsLine["rules"],
  endIndex: number,
): Skip | null {
  const { f, index } = call.invocation;
  const { type, rejected } = call.completion ?? {};
  const { needsResult, search } = rules[f] ?? {};
  if (!Object.hasOwn(rules, f)) return { code: "without-eventually" };
  if (type === "fail" && (!rejected || index > endIndex)) return { code: "failed" };
  if (index > endIndex) return { code: "after-the-lookups" };
  if (isIn(search?.absent, call)) return null;
  const code = rejected ? "rejected-and-unchecked" : withoutResult;
  if (needsResult === "request" && type !== "ok") {
    const advice = search
      ? searchProblem(
          f,
          search.problem ?? "lists an item whose `eventually` request does not show that operation",
        )
      : `a ${f} without an acknowledgement has no \`result\` to look up. Add \`find\` to its \`eventually\``;
    return { code, advice };
  }
  const advice = `the run cannot tell whether a rejected ${f} took effect. Give it a \`unique\` argument, and use that value in the request or \`part\` of an \`eventually\` without \`result\``;
  return rejected ? { code, advice } : { code: notLookedUp };
}

function searchProblem(f: string, problem: string): string {
  return `\`eventually.find\` of ${f} ${problem}`;
}

/** How many calls stayed unchecked, and what would check them. Empty if nothing is left to say. */
function uncheckedIn({ skips, undecided, rules }: Evidence): { count: number; reason: string } {
  const open = [...skips.values()].flatMap((skip) => (skip?.advice ? skip : []));
  // These quote their object, so one example stands for all.
  const quoting = new Set(undecided.map(({ code }) => code));
  const groups = Map.groupBy(open, ({ code, advice }) => (quoting.has(code) ? code : advice));
  const reasons = [...groups.values()].map(
    (same) => `skipped ${plural(same.length, "operation")}, because ${same[0]?.advice}`,
  );
  for (const [f, { search }] of Object.entries(rules))
    if (search?.problem && !groups.has(searchProblem(f, search.problem)))
      reasons.push(`duplicates may be missed, because ${searchProblem(f, search.problem)}`);
  // One cause, such as a locked account, can give a reason for each operation.
  const more = reasons.splice(reasonsMax).length;
  if (more > 0) reasons.push(`and ${plural(more, "more reason")}`);
  return { count: open.length, reason: reasons.join("; ") };
}

function judge(evidence: Evidence, line: LineOf<CheckedValues, "drain">): CheckResult {
  const { wrong, undecided, undecidedCalls, skips } = evidence;
  const { stage, outcome, limitMs, excuse, drained = [] } = line.value;
  const accounting = account(skips);
  const unchecked = uncheckedIn(evidence);
  const stats = { stage, ...(unchecked.count > 0 && { unchecked }) };
  const when = stage === "warm-up" ? "in the warm-up, without any fault, " : "";
  const result = (verdict: CheckResult["verdict"], text: string): ShownResult => {
    const shown = { "all-calls": unchecked.reason || accounting.examined };
    return { verdict, summary: when + text, anomalies: [], accounting, stats, shown };
  };
  const limit = `\`timeouts.drain\` (${formatLimit(limitMs)})`;
  if (wrong.length > 0 && outcome === "stuck") {
    const isIdle = drained.length > 0 && drained.every(({ output, expect }) => output === expect);
    const advice = when
      ? `That was still so after ${limit}. Either the bug needs no fault, or \`eventually\` is wrong`
      : isIdle
        ? "`drained` showed no pending work"
        : `If a missing effect may still be queued, raise ${limit} above the queue's redelivery timeout`;
    const journeys = Map.groupBy(skips.keys(), ({ invocation }) => invocation.journey?.id);
    const found = wrong.flatMap((one) => anomaliesOf(one, { time: line.time, advice, journeys }));
    const anomalies = examplesOf(found.map(({ anomaly }) => anomaly));
    const indexesIn = (some: typeof found) => [
      ...new Set(some.flatMap(({ calls }) => calls.map(indexOf))),
    ];
    const byClass = [...Map.groupBy(found, ({ anomaly }) => anomaly.class)];
    const callsByClass = Object.fromEntries(byClass.map(([name, some]) => [name, indexesIn(some)]));
    const text = `${plural(wrong.length, "object")} did not settle: ${worstFirst(anomalies)[0]?.reason}`;
    return {
      ...result("invalid", text),
      anomalies,
      stats: { ...stats, failedCalls: indexesIn(found), callsByClass, undecidedCalls },
    };
  }
  const why = excuse ?? "the system was still making progress. Raise the limit, or lower `rate`";
  if (wrong.length > 0)
    return result(
      "unknown",
      `${plural(wrong.length, "object")} did not settle within ${limit}, but ${why}`,
    );
  if (undecided[0])
    return result(
      "unknown",
      `the run cannot decide ${plural(undecided.length, "object")}: ${undecided[0].advice}`,
    );
  const unseen = accounting.skipped[notLookedUp];
  if (unseen)
    return result("unknown", `the \`eventually\` requests missed ${plural(unseen, "operation")}`);
  const gap = whyVacuous(evidence);
  // The skipped calls may be why nothing was examined.
  if (gap !== null) return result("vacuous", [gap, unchecked.reason].filter(Boolean).join("; "));
  return result(
    "valid",
    `the objects of ${plural(accounting.examined, "operation")} ended as expected`,
  );
}

/** The first objects may all stem from one fault, so the examples are taken at even steps. */
function examplesOf(all: readonly Anomaly[]): Anomaly[] {
  const step = Math.ceil(all.length / 20);
  const passes = Map.groupBy(all.entries(), ([at]) => at % step);
  const findings = new Findings();
  findings.include([...passes.values()].flat().map(([, anomaly]) => anomaly));
  return findings.anomalies;
}

function whyVacuous({ skips, rules }: Evidence): string | null {
  const functionsWith = (code?: string): string[] =>
    [...skips].flatMap(([call, skip]) =>
      skip?.code === code && isAcknowledged(call) ? call.invocation.f : [],
    );
  const examined = new Set(functionsWith());
  const blind =
    functionsWith("true-without-the-call").find((f) => !examined.has(f)) ??
    [...examined].find((f) => rules[f]?.isAlwaysTrue);
  if (blind)
    return `\`eventually.expect\` of ${blind} is also true for an operation that never ran`;
  if (examined.size === 0) return "no acknowledged operation was examined";
  const skipped = functionsWith(withoutResult).find((f) => !examined.has(f));
  if (skipped) return `no acknowledged ${skipped} was examined`;
  // The calls that a fault interrupted are the likeliest to be half done. A guess, or the state of a session, promises nothing.
  const hit = [...skips].filter(([{ completion }]) => (completion?.type ?? "info") === "info");
  const tested = new Set(hit.flatMap(([{ invocation }, skip]) => (skip ? [] : invocation.f)));
  const untested = hit
    .flatMap(([{ invocation }, skip]) =>
      skip?.advice && skip.code !== "in-a-lost-session" ? invocation.f : [],
    )
    .find((f) => !tested.has(f) && !(rules[f]?.mayBeUnchecked ?? rules[f]?.isInferred));
  return untested
    ? `no ${untested} with an unknown outcome was examined, and its \`eventually\` lacks \`mayBeUnchecked: true\``
    : null;
}

function account(skips: Evidence["skips"]): Accounting {
  const skipped: Record<string, number> = {};
  let examined = 0;
  for (const skip of skips.values()) {
    if (skip === null) examined += 1;
    else skipped[skip.code] = (skipped[skip.code] ?? 0) + 1;
  }
  return { examined, skipped };
}

// Why a fault does not count as evidence, as far as its own probes tell. Each reason is a gap, which leaves the fault's claim
// untested. In a record, `unmet` says why a scheduled fault never began, and `missed` that it met none of the system's traffic.

import { hitsOnlyClients, linksIn } from "../../../../nemesis/effect.ts";
import { traitsOf } from "../../../../nemesis/known-faults.ts";
import { waitKind } from "../../../../nemesis/plan/triggers.ts";
import type { FaultRecord, Unmet } from "../../../../nemesis/verdict/fault-records.ts";
import { printable } from "../../../../reports/wording/describe.ts";
import { linkKey } from "../../../interfaces/control.ts";
import type { FaultWindow, Timeline } from "../evidence/timeline.ts";
import type { Gap } from "./family.ts";
import { faultCode } from "./family.ts";

const remediesIfUnmet: Readonly<Record<Unmet, string>> = {
  trigger: "Check that the workload causes this event, or set a longer `duration`",
  turns: "The load or phase must last until every node has had its turn and recovered",
  target: "Correct the selector, or check what `leader` or `status` reports in the system file",
  time: "Set a longer `duration`",
  phase: "Make that phase longer, unless the fault was skipped for another reason",
};

/** Another fault of the same kind does not make up for these. */
export function neverHappened(records: readonly FaultRecord[]): Gap[] {
  return records.flatMap(({ fault, unmet, skipped }) => {
    if (unmet === undefined) return [];
    const text =
      fault === waitKind
        ? `an event that a script waits for never came: ${skipped}. Make the schedule cause this event in time, or add \`optional: true\` to the step`
        : `a scheduled ${fault} fault never happened, because ${skipped}. ${remediesIfUnmet[unmet]}`;
    return { code: faultCode(`unmet-${unmet}`, fault), text: printable(text) };
  });
}

/** Why none of these faults of one kind had an effect that its probe observed, and what to change. */
export function whyNoEffect(kind: string, own: readonly FaultRecord[]): Gap {
  const idle = own.find(({ missed }) => missed !== undefined);
  if (idle !== undefined) {
    const usual =
      linksIn(idle.effect) === null
        ? "Target nodes that the clients use. A client program must connect to `ADDRESS` or `ADDRESSES`, not to nodes that its driver discovers"
        : "Target services that call each other";
    const advice = traitsOf(kind).adviceIfIneffective?.(idle) ?? usual;
    return noEffect(kind, `${kind} had no effect: ${idle.missed}. ${advice}`);
  }
  const failed = own.find(({ failure }) => failure !== undefined);
  if (failed !== undefined) return notInjected(failed);
  const advice = own
    .map((record) => record.skipped === null && traitsOf(kind).adviceIfIneffective?.(record))
    .find(Boolean);
  const none = `no ${kind} fault had an observable effect`;
  if (advice) return noEffect(kind, `${none}: ${advice}`);
  const skipped = [...new Set(own.flatMap(({ skipped }) => skipped ?? []))];
  const why = skipped.length > 0 ? ` (skipped: ${skipped.join("; ")})` : "";
  const remedy = own.some(({ effective }) => effective === false)
    ? "Run `npx whitewater doctor` to see which faults work on this machine"
    : `Set a longer \`duration\` for more attempts${skipped.length > 0 ? ", unless the reason for skipping is permanent" : ""}`;
  return noEffect(kind, `${none}${why}. ${own.map(checkFiles).find(Boolean) ?? remedy}`);
}

/** The faults of a trigger all went unverified, although other faults of their kind took effect. */
export function triggeredInVain(own: readonly FaultRecord[]): Gap[] {
  const effective = own.filter((record) => record.effective === true);
  return own.flatMap(({ fault, trigger }) => {
    if (trigger === undefined || effective.length === 0) return [];
    if (effective.some((other) => other.trigger?.event === trigger.event)) return [];
    const text = `no ${fault} fault after the trigger \`${trigger.event}\` had an observable effect. See their evidence in the report`;
    return noEffect(fault, printable(text));
  });
}

/** A fault was injected, its probe saw nothing, and no other fault at the time explains that. */
export function notSeen({ record, from, to }: FaultWindow, { windows }: Timeline): Gap[] {
  if (record.effective !== false) return [];
  const isExplained = windows.some(
    (other) =>
      other.record.effective === true &&
      other.from < to &&
      (from < other.to || mayStayAway(other.record)) &&
      hides(other.record, record),
  );
  if (isExplained) return [];
  if (record.failure !== undefined) return [notInjected(record)];
  const { id, fault, evidence } = record;
  const advice = traitsOf(fault).adviceIfIneffective?.(record);
  if (advice) return [noEffect(fault, `${id} had no effect: ${advice}`)];
  const remedy = checkFiles(record) ?? "Set a longer `for` to give it more time";
  return [noEffect(fault, `${id} was injected without effect: ${evidence}. ${remedy}`)];
}

function noEffect(kind: string, text: string): Gap {
  return { code: faultCode("no-effect", kind), text };
}

function mayStayAway({ effect }: FaultRecord): boolean {
  return (effect.retired ?? effect.damaged) !== undefined;
}

/** A longer fault does not help if its pattern matched no file. */
function checkFiles({ detail, effective }: FaultRecord): string | null {
  return detail["files"] === undefined || effective !== false
    ? null
    : "Check that `files` matches the node's files";
}

export function notInjected({ id, fault, failure }: FaultRecord): Gap {
  return {
    code: faultCode("not-injected", fault),
    text: `${id} could not be injected: ${failure}`,
  };
}

/** Whether the effect of `other` can keep that of `record` from being seen. */
function hides(other: FaultRecord, record: FaultRecord): boolean {
  const cut = new Set((record.effect.cut ?? []).map(linkKey));
  const nodes = new Set([
    ...record.targets,
    ...(record.effect.cut ?? []).flatMap(({ from, to }) => [from, to]),
  ]);
  const { down = [], paused = [], retired = [], skewed = [] } = other.effect;
  const {
    damaged = [],
    throttled = [],
    upgraded = [],
    impaired = [],
    away = [],
    joined,
  } = other.effect;
  if (joined && [...away, ...joined].some((node) => nodes.has(node))) return true;
  // Probes are client traffic too.
  const losesProbes = hitsOnlyClients(other.effect) && record.effect.cut === undefined;
  return (
    [...down, ...paused, ...retired, ...damaged, ...throttled, ...upgraded, ...impaired].some(
      (node) => nodes.has(node),
    ) ||
    (losesProbes && other.targets.some((node) => nodes.has(node))) ||
    (record.effect.skewed !== undefined && skewed.some(({ node }) => nodes.has(node))) ||
    (other.effect.cut ?? []).some((link) => cut.has(linkKey(link)))
  );
}

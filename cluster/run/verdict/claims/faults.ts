import { Stalls } from "porcupine-ts/internal";
import { linksIn } from "../../../../nemesis/effect.ts";
import { traitsOf } from "../../../../nemesis/known-faults.ts";
import { entriesOf, kindsRequested } from "../../../../nemesis/plan/fault-kinds.ts";
import type { NemesisSpec } from "../../../../nemesis/plan/nemesis-spec.ts";
import { hasSequence, isEpisode } from "../../../../nemesis/plan/sequence.ts";
import { waitKind } from "../../../../nemesis/plan/triggers.ts";
import { type FaultRecord, whyExcluded } from "../../../../nemesis/verdict/fault-records.ts";
import { formatMoment, plural } from "../../../../reports/wording/describe.ts";
import { whyNoDiskFaults } from "../../../interfaces/pods.ts";
import { kubeletRestarts } from "../checks/node-exits.ts";
import type { FaultWindow } from "../evidence/timeline.ts";
import {
  atSpeed,
  type ClaimRun,
  type Entry,
  type Evidence,
  type Family,
  type Gap,
  requiredIf,
} from "./family.ts";
import {
  neverHappened,
  notInjected,
  notSeen,
  triggeredInVain,
  whyNoEffect,
} from "./fault-effects.ts";
import { unlessStuck } from "./fault-targets.ts";
import { noOperations, tooFewUnder } from "./fault-traffic.ts";

// Each fault that took effect is a witness of its claim. A gap says what the run lacked, and makes it `vacuous`. More load can
// close a gap of the speed `too-little`. An episode is a short sequence of faults in a search, and a swarm is a schedule that
// each seed varies. `order` names an admin command, and `via` the member that runs a membership change.

/** One claim for each kind of fault: it took effect, and clients used the system meanwhile. */
export const faultClaims: Family = {
  list({ workload: { nemesis }, unpromisedFaults = [], hasOwnChecks, mayExceedLimits, hasPods }) {
    // An optional entry is listed by its situation, or by its faults if they happen.
    const planned = entriesOf(nemesis).filter(({ optional }) => !optional);
    const scheduled = [...new Set(planned.map(({ fault }) => fault))];
    const certain = hasOwnChecks || mayExceedLimits ? [] : kindsRequested(nemesis, []);
    // A sequential schedule adapts to the system, whose traffic may not pass the place of the fault.
    const mayMiss = (kind: string): boolean => {
      const { onEdge, onClientTraffic } = traitsOf(kind);
      return hasSequence(nemesis) && Boolean(onEdge ?? onClientTraffic);
    };
    const isSearch = nemesis.episodes !== undefined && !hasOwnChecks;
    const source = "not in `survives` of the system file";
    return [
      ...scheduled.map((kind) => entryOf(kind, certain.includes(kind) && !mayMiss(kind))),
      ...(isSearch ? maintenanceIn(nemesis) : []),
      ...unpromisedFaults.map(
        (kind): Entry => ({ ...entryOf(kind, false), need: "excluded", source }),
      ),
      ...(hasPods
        ? [{ ...entryOf("disk", false), need: "excluded", source: whyNoDiskFaults } as const]
        : []),
      ...(hasPods && (isSearch || certain.some(reachesPods)) ? [anyPodFault] : []),
    ];
  },
  // A step that only waits leaves a record too.
  discover: ({ records }) => [
    ...records.map(({ fault }) => entryOf(fault, false)),
    ...records.flatMap(({ detail }) => (detail["mayFail"] ? commandEntryOf(detail) : [])),
    ...(records.some(isJoin) ? [joinEntry] : []),
  ],
};

/** A system may reject some of an operator's commands. If it rejects this many, and accepts none in a campaign, the command is probably wrong. */
const attemptsMin = 3;
const neverBegun = "no fault sequence had the time or a target for it";

/** An episode without a target leaves no record, so the operator's actions are listed in advance. */
function maintenanceIn(nemesis: NemesisSpec): Entry[] {
  return entriesOf(nemesis).flatMap(({ fault, given }) => {
    if (given["mayFail"] && typeof given["order"] === "string") return commandEntryOf(given);
    const { usesMemberCommands, switchesVersion } = traitsOf(fault);
    return usesMemberCommands || switchesVersion ? entryOf(fault, false) : [];
  });
}

/** A command that may fail could be misspelled, and the successes of the other commands would hide that. */
function commandEntryOf({ order }: FaultRecord["detail"]): Entry {
  return {
    id: `fault/admin/command:${order}`,
    text: `the admin command ${order}`,
    need: "optional",
    source: "`nemesis`",
    settle({ records }) {
      const own = records.filter(({ detail }) => detail["order"] === order);
      const witnesses = own.filter(({ effective }) => effective).length;
      const shown = `${witnesses} of ${plural(own.length, "attempt")} succeeded`;
      // One attempt may only have met a stopped node.
      const errors = [...new Set(own.map(({ evidence }) => evidence))].slice(-3).join("; ");
      const lacking = own.length > 0 ? `it never succeeded: ${errors}` : neverBegun;
      return { witnesses, shown, lacking, isOwed: own.length >= attemptsMin };
    },
  };
}

function isJoin({ detail }: FaultRecord): boolean {
  return detail["via"] !== undefined && detail["as"] === "added";
}

/** The removals that succeed would hide a `join` that never works. */
const joinEntry: Entry = {
  id: "fault/membership/join",
  text: "a node that joins",
  need: "optional",
  source: "`nemesis`",
  settle({ records }) {
    const own = records.filter(isJoin);
    const witnesses = own.filter(({ effective }) => effective).length;
    const shown = `${witnesses} of ${plural(own.length, "attempt")} succeeded`;
    const lacking = `it never succeeded: ${own.at(-1)?.evidence}`;
    return { witnesses, shown, lacking, isOwed: own.length >= attemptsMin };
  },
};

function reachesPods(kind: string): boolean {
  return !traitsOf(kind).onClientTraffic;
}

/** Kubernetes may rule out each kind of fault, but a run in which it ruled out all has tested nothing. */
const anyPodFault: Entry = {
  id: "fault/pods/any",
  text: "any fault on a pod",
  need: "required",
  source: "`kubernetes`",
  settle({ records }) {
    const witnesses = records.filter(
      ({ fault, effective }) => effective && reachesPods(fault),
    ).length;
    const lacking =
      "no fault reached a pod. Pass `--allow agent`, or remove the reason why the faults are excluded";
    return { witnesses, shown: `${plural(witnesses, "fault")} reached a pod`, lacking };
  },
};

function entryOf(kind: string, isCertain: boolean): Entry {
  return {
    id: `fault/${kind}`,
    text: kind === waitKind ? "the events that a script waits for" : `${kind} faults`,
    need: requiredIf(isCertain),
    source: "`nemesis`",
    settle: (run) => evidenceOf(kind, run),
  };
}

function evidenceOf(kind: string, run: ClaimRun): Evidence {
  const own = run.records.filter(({ fault }) => fault === kind);
  const witnesses = own.filter(({ effective }) => effective === true).length;
  const absence = witnesses > 0 ? [] : [whyAbsent(kind, own, run)];
  const shortened = own.flatMap(({ id }) => {
    const { heldMs = 0, plannedMs } = run.load.shortened?.[id] ?? {};
    const seconds = (ms: number): string => formatMoment(ms * 1e6, 1);
    return plannedMs === undefined
      ? []
      : `${id} was healed ${seconds(heldMs)} after its injection, instead of ${seconds(plannedMs)}`;
  });
  const count = `${witnesses} of ${plural(own.length, `${kind} fault`)} took effect`;
  const evidence = {
    witnesses,
    shown: [count, ...shortened].join("; "),
    lacking: absence[0]?.text ?? "",
    excluded: whyExcluded(own),
    isOwed: own.filter(({ detail }) => detail["via"]).length >= attemptsMin,
  };
  if (run.hasOwnChecks) return evidence;
  // An episode with a fault that had no effect does not count, and the other episodes make up for it.
  const isOwn = (record: FaultRecord): boolean =>
    record.fault === kind && (!isOfEpisode(record, run) || isFailedUpgrade(record));
  // Without `via`, a membership change is repeated after the faults, so they do not explain why none worked.
  if (own.length > 0 && !own.some(isOwn))
    return own.some(({ effect, detail, failure }) => effect.joined && (failure ?? !detail["via"]))
      ? { ...evidence, gaps: absence }
      : evidence;
  const windows = run.timeline.windows.filter(({ record }) => isOwn(record));
  const isEachPromised = promisesEachFault(run);
  const unmet = neverHappened(own.filter(({ unmet }) => isEachPromised || unmet !== "trigger"));
  const gaps = [
    ...atSpeed("missed", unmet),
    ...atSpeed("too-little", isEachPromised && isOwed(kind, own, run) ? absence : []),
    ...windows.flatMap((window) => spoiled(window, run)),
    ...atSpeed("too-little", isEachPromised ? triggeredInVain(own.filter(isOwn)) : []),
    ...atSpeed("too-little", tooFewUnder(kind, windows, run)),
  ];
  return { ...evidence, gaps };
}

/** The rollback hides a node that did not become ready with the new version. */
function isFailedUpgrade({ effect, failure }: FaultRecord): boolean {
  return effect.upgraded !== undefined && failure !== undefined;
}

function isOfEpisode({ situation }: FaultRecord, { workload: { nemesis } }: ClaimRun): boolean {
  return nemesis.faults.some((entry) => isEpisode(nemesis, entry) && entry.situation === situation);
}

/** A swarm that follows events cannot plan for each entry to find a target. */
function promisesEachFault({ workload: { nemesis }, records }: ClaimRun): boolean {
  const isSwarm = nemesis.swarm === true && nemesis.phases === undefined;
  return !(isSwarm && records.some(({ trigger, effective }) => trigger?.kind && effective));
}

/** Whether the run has to show this kind, now that the swarm is chosen and the checked range is known. */
function isOwed(kind: string, own: readonly FaultRecord[], run: ClaimRun): boolean {
  const { workload, records, isWhole } = run;
  if (!(isWhole ? kindsRequested(workload.nemesis, records).includes(kind) : own.length > 0))
    return false;
  // `neverHappened` gives the reason.
  if (own.some(({ unmet }) => unmet) && own.every(({ skipped }) => skipped !== null)) return false;
  const idle = own.find(({ missed }) => missed !== undefined);
  const hasAdapted = hasSequence(workload.nemesis) && records.some(({ effective }) => effective);
  return !(idle && linksIn(idle.effect) === null && hasAdapted);
}

function whyAbsent(kind: string, own: readonly FaultRecord[], run: ClaimRun): Gap {
  if (!own.every(({ skipCode }) => skipCode === "too-late")) return whyNoEffect(kind, own);
  const requested = kindsRequested(run.workload.nemesis, run.records);
  if (!requested.includes(kind) && run.workload.nemesis.episodes)
    return { code: "not-drawn", text: `${neverBegun}. Check \`needs\` and \`spares\`` };
  if (!requested.includes(kind)) return { code: "not-drawn", text: "the seed left them out" };
  if (!run.isWhole)
    return { code: "not-started", text: "the checks ended before such a fault started" };
  const late = requested.filter((one) =>
    run.records.every(({ fault, skipCode }) => fault !== one || skipCode === "too-late"),
  );
  const advice = run.records.some(({ stuck }) => stuck)
    ? ", because the system did not recover"
    : ". Set a longer `duration`";
  const text = `the load ended before any ${late.join(" or ")} fault started${advice}`;
  // The schedule of an application has its own claim, which knows why it ended.
  const isEcho = run.topology.application !== undefined && hasSequence(run.workload.nemesis);
  return unlessStuck({ code: "not-started", text, isEcho }, kind, run);
}

function gapsIn(window: FaultWindow, run: ClaimRun): Gap[] {
  const { record } = window;
  if (isFailedUpgrade(record) && isOfEpisode(record, run)) return [notInjected(record)];
  const unseen = wasPreempted(window, run) ? [] : notSeen(window, run.timeline);
  return [...unseen, ...noOperations(window, run)];
}

/** Whether the kubelet stopped a target during this fault, or during one that was still active. The probes then prove nothing. */
function wasPreempted({ record, from, to }: FaultWindow, run: ClaimRun): boolean {
  if (record.effective !== false) return false;
  const sinceNs = Math.min(
    ...run.timeline.windows.flatMap((one) => (one.to >= from ? one.from : [])),
  );
  return kubeletRestarts(run, sinceNs, to).some(({ node }) => record.targets.includes(node));
}

/** In an extended run, a fault that a stall spoiled is made up for by another round in which every fault of the same entry worked. */
function spoiled(window: FaultWindow, run: ClaimRun): Gap[] {
  const { record, from, to } = window;
  const { roundStarts, origins } = run.load;
  const gaps = gapsIn(window, run);
  if (gaps.length === 0 || roundStarts === undefined || record.failure !== undefined)
    return atSpeed("missed", gaps);
  if (!new Stalls(run.ops).touch({ fromNs: from, toNs: to })) return atSpeed("missed", gaps);
  const originOf = ({ id }: FaultRecord): string => JSON.stringify(origins?.get(id) ?? id);
  const rounds = [0, ...roundStarts].map((start, at) => {
    const alike = run.records
      .slice(start, roundStarts[at])
      .filter((one) => originOf(one) === originOf(record));
    return run.timeline.windows.filter((one) => alike.includes(one.record));
  });
  // A round with fewer faults than the planned one may lack the very fault that was spoiled.
  const isComplete = (round: readonly FaultWindow[]): boolean =>
    round.length >= (rounds[0]?.length ?? 0) &&
    round.every((one) => one.record.effective !== null && gapsIn(one, run).length === 0) &&
    round.some((one) => one.record.effective);
  return rounds.some(isComplete) ? [] : atSpeed("too-little", gaps);
}

import { hitsOnlyClients } from "../../../../nemesis/effect.ts";
import type { Observation } from "../../../../nemesis/fault.ts";
import { traitsOf } from "../../../../nemesis/known-faults.ts";
import { entriesOf } from "../../../../nemesis/plan/fault-kinds.ts";
import type { FaultSpec } from "../../../../nemesis/plan/nemesis-spec.ts";
import { isDense } from "../../../../nemesis/plan/sequence.ts";
import { isRelative, isSubset, subsetName } from "../../../../nemesis/targets/subsets.ts";
import { type FaultRecord, whyExcluded } from "../../../../nemesis/verdict/fault-records.ts";
import { placeClaims } from "../../../../reports/claims/application-claims.ts";
import { groupBy } from "../../../../reports/group-by.ts";
import { plural, printable } from "../../../../reports/wording/describe.ts";
import { type Edge, edgeName } from "../../../interfaces/calls.ts";
import { observedEdges } from "../evidence/coverage.ts";
import {
  type ClaimPlan,
  type ClaimRun,
  type Entry,
  type Family,
  faultCode,
  type Gap,
  requiredIf,
} from "./family.ts";
import { whyNoEffect } from "./fault-effects.ts";

// An edge is the calls from one service to another. A fault hits a place if it targeted that place and took effect. Each hit is a
// witness of the place's claim. A gap says why a claim has none, and makes the run `vacuous`.

/** One claim for each role, zone and edge that the schedule names. A fault on one does not stand in for the same fault on another. */
export const targetClaims: Family = {
  list(plan) {
    if (plan.hasOwnChecks) return [];
    const { workload, topology } = plan;
    const { faults, sequential } = workload.nemesis;
    return [
      ...(sequential ? [scheduleEntry()] : []),
      // A situation has its own claim.
      ...faults
        .filter(({ situation, optional }) => !(situation ?? optional))
        .flatMap((entry) => [...subsetEntries(entry, plan), ...edgeEntries(entry, plan)]),
      ...callEntries(plan),
      ...(topology.application ? [] : Object.entries(topology.roles ?? {}).map(roleEntry)),
    ];
  },
  discover(run) {
    const {
      exercised: { application, fullRestarts },
      workload,
      allowsRestartAll,
    } = run;
    if (application)
      return [
        ...lateCallees(run),
        ...placeClaims(application).map((claim) => ({ ...claim, settle: () => claim })),
      ];
    const isOptedOut =
      workload.nemesis.sequential && allowsRestartAll === false && workload.nodes > 1;
    return isOptedOut && fullRestarts === 0 ? [noRestart] : [];
  },
};

/** A schedule that faults every edge has missed a whole dependency if its first call came after the warm-up. */
function lateCallees({ exercised, load, workload, topology }: ClaimRun): Entry[] {
  const edges = observedEdges(load);
  const isKnown = (service: string) =>
    Boolean(topology.entry?.some((node) => topology.roles?.[service]?.includes(node))) ||
    edges.some((one) => [one.caller, one.callee].includes(service) && one.perSecond > 0);
  if (!workload.nemesis.faults.some((entry) => isOnEveryEdge(entry, workload))) return [];
  return (exercised.application?.notTested ?? []).flatMap(({ place, reason }) => {
    if (reason !== "seen-late" || !("callee" in place) || isKnown(place.callee)) return [];
    const name = edgeName(place);
    const text = `the calls ${name} began after the warm-up, so they got no faults. Add an operation that causes them, or set \`faults: false\` for ${place.callee}`;
    const claim = {
      id: `fault/edge:${name}`,
      text: `faults on ${name}`,
      need: "required",
    } as const;
    return hitEntry(claim, () => false, { code: "seen-late", text });
  });
}

function isOnEveryEdge(
  { fault, parameters }: FaultSpec,
  { nemesis }: ClaimPlan["workload"],
): boolean {
  const { onEdge, onNamedCall, onStandIn } = traitsOf(fault);
  const isAimed = onNamedCall ?? onStandIn ?? parameters["caller"] ?? parameters["callee"];
  return Boolean(nemesis.sequential && onEdge && !isAimed);
}

const noRestart: Entry = {
  id: "fault/all-nodes/restart",
  text: "a restart of all nodes at once",
  need: "excluded",
  source: "`restartAll: false`",
};

/** The witnesses are the effective faults that `hits`. If there is none, `gap` applies to a required claim. */
function hitEntry(
  claim: Omit<Entry, "source">,
  hits: (record: FaultRecord, run: ClaimRun) => boolean,
  gap: Gap,
  kinds: { readonly planned?: string; readonly excluding?: string } = {},
): Entry {
  const settle = (run: ClaimRun) => {
    const { records, isWhole } = run;
    const witnesses = records.filter((record) => record.effective && hits(record, run)).length;
    const gaps = witnesses === 0 && isWhole && claim.need === "required" ? [gap] : [];
    const shown = `${plural(witnesses, "fault")} took effect`;
    return {
      witnesses,
      shown,
      lacking: claim.need === "required" ? gap.text : "no such fault took effect",
      gaps: gaps.map((one) => unlessStuck(one, kinds.planned, run)),
      excluded: whyExcluded(
        records.filter((one) => one.fault === kinds.excluding && (one.excluded || hits(one, run))),
      ),
    };
  };
  return { ...claim, source: "`nemesis`", settle };
}

/** Most roles never see client traffic. */
function roleEntry([role, nodes]: [string, readonly string[]]): Entry {
  return hitEntry(
    { id: `fault/role:${role}`, text: `faults on the role ${role}`, need: "optional" },
    ({ targets, effect }) =>
      !hitsOnlyClients(effect) && targets.some((node) => nodes.includes(node)),
    { code: "role-not-hit", text: "no fault took effect" },
  );
}

/** A list of selectors is a choice, and only the nodes know the members of a shard. */
function subsetEntries({ fault, unless, parameters }: FaultSpec, plan: ClaimPlan): Entry[] {
  const { topology, workload, mayExceedLimits } = plan;
  const subset = parameters["nodes"];
  if (!isSubset(subset) || subset.shard !== undefined || isRelative(subset)) return [];
  const { role, zone } = subset;
  const isInside = (node: string): boolean =>
    (role === undefined || topology.roles?.[role]?.includes(node) === true) &&
    (zone === undefined || topology.zones?.[zone]?.includes(node) === true);
  const name = subsetName(subset);
  const isCertain = unless !== "unavailable" && !workload.nemesis.swarm && !mayExceedLimits;
  const advice = workload.endsWithSchedule ? "" : ". Set a longer `duration`";
  const id = `fault/${fault}/${name.replace(" ", ":")}`;
  return [
    hitEntry(
      { id, text: `${fault} faults on the ${name}`, need: requiredIf(isCertain) },
      // An entry with `unless: covered` promises its fault to the role alone, from that entry or from an earlier one.
      (record) =>
        record.fault === fault && record.targets[unless === "covered" ? "every" : "some"](isInside),
      {
        code: faultCode("role-not-hit", fault),
        text: `no ${fault} fault targeted the ${name}${advice}`,
        speed: "too-little",
      },
      { planned: fault, excluding: fault },
    ),
  ];
}

/** In a sequential schedule, an entry without a caller and a callee names every edge that had traffic in the warm-up. */
function edgeEntries(entry: FaultSpec, plan: ClaimPlan): Entry[] {
  const { fault, parameters } = entry;
  const { workload, topology, beforeFaults } = plan;
  if (!traitsOf(fault).onEdge || traitsOf(fault).onNamedCall || workload.nemesis.swarm) return [];
  const entryOn = (edge: Partial<Edge>, kind: string | null): Entry => {
    const name = edgeName({
      caller: edge.caller ?? "any service",
      callee: edge.callee ?? "any service",
    });
    let routes: Partial<Edge>[] | undefined;
    const [prefix, words] = kind === null ? ["", ""] : [`${kind}/`, `${kind} `];
    const text = `no ${words}fault affected a call ${name}. Add an operation that causes such calls, or set a longer \`for\``;
    return hitEntry(
      { id: `fault/${prefix}edge:${name}`, text: `${words}faults on ${name}`, need: "required" },
      ({ fault, detail }, run) => {
        // After a failover, the faults follow the calls.
        routes ??= [edge, ...observedEdges(run.load).filter(({ replaces }) => replaces === name)];
        const isOn = ({ caller, callee }: Partial<Edge>) =>
          detail["caller"] === (caller ?? detail["caller"]) &&
          detail["callee"] === (callee ?? detail["callee"]);
        return fault === (kind ?? fault) && routes.some(isOn);
      },
      { code: faultCode("no-effect", fault), text, speed: "missed", isEcho: kind === null },
      { planned: fault },
    );
  };
  const excluded = topology.application?.excluded ?? [];
  const busy = (isOnEveryEdge(entry, workload) ? observedEdges({ ops: beforeFaults }) : []).filter(
    (edge) =>
      edge.perSecond > 0 && !excluded.includes(edge.caller) && !excluded.includes(edge.callee),
  );
  return [entryOn(parameters, fault), ...busy.map((edge) => entryOn(edge, null))];
}

/** A regression test must not pass because another entry hit another call. */
function callEntries({ workload: { nemesis } }: ClaimPlan): Entry[] {
  const nameOf = ({ how, call, occurrence, ...edge }: Observation): string =>
    printable(
      `${how} at ${call}${occurrence ? ` #${occurrence}` : ""} on ${edgeName(edge as Edge)}`,
    );
  const aimed = entriesOf(nemesis).filter(({ fault }) => traitsOf(fault).onNamedCall);
  return aimed.map(({ fault, given, optional }) => ({
    id: `fault/${fault}/call:${nameOf(given)}`,
    text: nameOf(given),
    need: requiredIf(!optional && !nemesis.swarm),
    source: "`nemesis`",
    settle({ records, isWhole }) {
      const own = records.filter(
        (one) => one.fault === fault && nameOf(one.detail) === nameOf(given),
      );
      const witnesses = own.filter(({ effective }) => effective).length;
      const unused = {
        code: faultCode("no-effect", fault),
        text: `${nameOf(given)} was never injected`,
      };
      const gap = own.length === 0 ? unused : whyNoEffect(fault, own);
      const gaps = witnesses === 0 && isWhole && !optional && !nemesis.swarm ? [gap] : [];
      return {
        witnesses,
        shown: `${plural(witnesses, "fault")} took effect`,
        lacking: gap.text,
        gaps,
      };
    },
  }));
}

/** A sequential schedule promises each of its entries, unless a `duration` cuts it short. */
function scheduleEntry(): Entry {
  return {
    id: "fault/schedule/whole",
    text: "the whole schedule",
    need: "optional",
    source: "`nemesis`",
    settle(run) {
      const records = run.records.filter(({ excluded }) => !excluded);
      const left = records.filter(({ skipped, missed }) => (missed ?? skipped) !== null);
      const lacking = groupBy(left, ({ skipped, missed }) => missed ?? skipped).map((all) => {
        const kinds = new Set(all.map(({ fault }) => fault));
        return `${[...kinds].join(", ")} (${all[0].missed ?? all[0].skipped})`;
      });
      return {
        witnesses: left.length === 0 ? records.length : 0,
        shown: `all ${plural(records.length, "fault")} were injected`,
        lacking: `it left out ${lacking.join("; ") || "every fault"}`,
        gaps: cutShort(run),
      };
    },
  };
}

function cutShort({ workload, topology, records: planned, isWhole: isChecked }: ClaimRun): Gap[] {
  const records = planned.filter(({ excluded }) => !excluded);
  const isWhole = workload.endsWithSchedule === true || topology.application !== undefined;
  const usual = workload.endsWithSchedule
    ? "The system did not recover from the previous fault within `timeouts.recovery`"
    : "Set a longer `duration`, or none";
  // Overlapping faults continue until the last moment, which may cancel one.
  const lateCount = records.filter(
    ({ skipCode, stuck }) => skipCode === "too-late" && (stuck || !isDense(workload.nemesis)),
  ).length;
  const stuck = records.find((one) => one.stuck)?.stuck;
  const failure = records.some(({ injectedAt }) => injectedAt !== null)
    ? "recover from the previous fault"
    : "keep up with the load";
  const advice = stuck
    ? `The system did not ${failure}: ${printable(stuck)}. Read its logs, and raise \`timeouts.recovery\` if it is only slow`
    : usual;
  const text = `the load ended before ${lateCount} of the faults began. ${advice}`;
  const gap = { code: "cut-short", text, speed: "missed" } as const;
  return isWhole && isChecked && lateCount > 0 ? [gap] : [];
}

/** If the schedule got stuck before a fault of this kind, any other advice would be wrong. */
export function unlessStuck(gap: Gap, kind: string | undefined, run: ClaimRun): Gap {
  const isStuck = run.workload.nemesis.sequential && run.records.some(({ stuck }) => stuck);
  const isLate = run.records.some((one) => one.fault === kind && one.skipCode === "too-late");
  const [cause] = isStuck && isLate ? cutShort(run) : [];
  return cause ? { ...gap, text: cause.text, isEcho: true } : gap;
}

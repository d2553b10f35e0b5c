import { countWhile, Stalls } from "porcupine-ts/internal";
import { faultLines } from "../../../../nemesis/verdict/fault-records.ts";
import { groupBy } from "../../../../reports/group-by.ts";
import type { LongestOutage } from "../../../../reports/result.ts";
import { firstFew, formatMoment } from "../../../../reports/wording/describe.ts";
import { describeLateOutage } from "../../../../reports/wording/outage.ts";
import { checkOption } from "../../../../workloads/src/check-option.ts";
import { formatDuration } from "../../../../workloads/src/yaml/units.ts";
import { edgeName } from "../../../interfaces/calls.ts";
import { membersOf } from "../../../interfaces/topology.ts";
import { damagedNodes } from "../checks/failed-restarts.ts";
import { observedEdges } from "../evidence/coverage.ts";
import { declareShards } from "../evidence/exercised.ts";
import { hasLimit } from "../evidence/longest-outages.ts";
import {
  atSpeed,
  type ClaimRun,
  type Entry,
  type Evidence,
  type Family,
  type Gap,
  requiredIf,
} from "./family.ts";
import { servedBy, shardsOf } from "./load.ts";
import { reconnectionEntries } from "./reconnections.ts";

// A claim holds if it has a witness, here a served request, and no gap. A gap makes the run `vacuous`, and not `invalid`. The
// history line `unready` names nodes that did not come back after a fault, and `unwritten` a fault during which writes failed.

/** That service returned in time after every fault, in the whole system and in each shard. */
export const recoveryClaims: Family = {
  list({ workload, leadership, isRealCluster, hasOwnChecks, hasSuite, mayExceedLimits }) {
    if (hasOwnChecks) return [];
    if (hasSuite && !hasLimit(workload))
      return [
        { ...whole, text: "the time to recover", need: "excluded", source: "a suite has pauses" },
      ];
    if (!hasLimit(workload))
      return [{ ...whole, need: "excluded", source: "`check` lacks `recovery`" }];
    const need = requiredIf(isRealCluster === true && !mayExceedLimits);
    return [{ ...whole, need, settle: ofSystem }, ...shardsOf(leadership).map(shardEntry)];
  },
  discover(run) {
    const { leadership, outages, exercised } = run;
    if (run.hasOwnChecks) return [];
    // Even without a limit, service has to return at some time.
    if (!hasLimit(run.workload)) {
      const gaps = neverReturned(run);
      return [
        ...rejoinEntries(run),
        ...reconnectionEntries(run),
        ...(gaps.length === 0 ? [] : [optional("return", "the return of service", { gaps })]),
      ];
    }
    const { shardsUnknown, claimants } = exercised;
    const shards = [...shardsOf(leadership), ...outages.flatMap(({ shard }) => shard ?? [])];
    const lacking = claimants ? declareShards(claimants) : "responses do not name their `shard`";
    return [
      ...shards.map(shardEntry),
      ...(shardsUnknown || claimants
        ? [optional("shards", "the availability of each shard", { lacking, isUndeclared: true })]
        : []),
      ...rejoinEntries(run),
      ...reconnectionEntries(run),
    ];
  },
};

const whole = { id: "recovery", text: "recovery", source: "the `recovery` check" };

function optional(name: string, text: string, evidence: Partial<Evidence>): Entry {
  const settle = () => ({ witnesses: 0, shown: "", lacking: "", ...evidence });
  return { id: `recovery/${name}`, text, need: "optional", source: "the system", settle };
}

function rejoinEntries({ records, exercised: { stayedDown = [] } }: ClaimRun): Entry[] {
  const count = records.filter(({ effect }) => effect.damaged !== undefined).length;
  const lacking = `${firstFew(stayedDown)} did not serve requests again, which is allowed`;
  const evidence = {
    witnesses: stayedDown.length > 0 ? 0 : count,
    shown: "the nodes came back",
    lacking,
  };
  return count === 0 ? [] : [optional("rejoin", "recovery from damaged files", evidence)];
}

function neverReturned(run: ClaimRun): Gap[] {
  return atSpeed("missed", [...unwritten(run), ...silentEdges(run), ...unmeasured(run)]);
}

/** An idle shard cannot show anything, so only an outage makes this claim required. */
function shardEntry(shard: string): Entry {
  return {
    id: `recovery/shard:${shard}`,
    text: `recovery of shard ${shard}`,
    need: "optional",
    source: "the `recovery` check",
    settle: (run) =>
      withinLimit(
        servedBy(shard, run.ops).length,
        run.outages.filter((one) => one.shard === shard),
        run,
      ),
  };
}

function ofSystem(run: ClaimRun): Evidence {
  const { gaps = [], ...evidence } = withinLimit(run.timeline.served.length, run.outages, run);
  return { ...evidence, gaps: [...neverReturned(run), ...gaps, ...unreadyNodes(run)] };
}

/** The other nodes keep serving, and a later restart hides the defect. Without situations, a schedule may leave a node out on purpose. */
function unreadyNodes({ workload, ops, records }: ClaimRun): Gap[] {
  const hasSituations = workload.nemesis.faults.some(({ situation }) => situation !== undefined);
  return faultLines
    .named(ops, "unready")
    .flatMap(({ time, value: { nodes, after, failsWrites } }) => {
      if (!hasSituations && !failsWrites) return [];
      const lack = failsWrites ? "kept failing writes" : "did not become ready again";
      const intact = nodes.filter((node) => !damagedNodes(records, time).has(node));
      const text = `${firstFew(intact)} ${lack} after ${after} was healed. Read the logs up to ${formatMoment(time, 0)}, and raise \`timeouts.recovery\`${failsWrites ? " and any `duration`" : ""} if the system is only slow`;
      return intact.length === 0 ? [] : ({ code: "unready", text, speed: "missed" } as const);
    });
}

/** The file may understate what the system `needs`, so this is no finding. */
function unwritten({ ops, records, topology, load }: ClaimRun): Gap[] {
  return faultLines.named(ops, "unwritten").flatMap(({ time, value }) => {
    if (value.isCutShort || damagedNodes(records, time).size > 0) return [];
    const {
      targets = [],
      effect,
      groups = topology.groups,
    } = records.find(({ id }) => id === value.during) ?? {};
    if (effect?.upgraded) {
      const text = `writes failed for ${formatDuration(value.withinMs)} after the upgrade of ${firstFew(targets)}. Read the logs up to ${formatMoment(time, 0)}, and raise \`timeouts.recovery\` if the system is only slow`;
      return { code: "unwritten", text };
    }
    const hit = groups.filter(({ nodes }) => nodes.some((node) => targets.includes(node)));
    const others = (hit[0] ? membersOf({ groups: hit }) : load.nodes).filter(
      (node) => !targets.includes(node),
    );
    const text =
      `without ${firstFew(targets)}, writes failed for ${formatDuration(value.withinMs)}, so one of ${firstFew(others)} may have stopped replicating. ` +
      `Read their logs up to ${formatMoment(time, 0)}. If the system needs more nodes or more time, set \`needs\` or \`timeouts.recovery\``;
    return { code: "unwritten", text };
  });
}

/** A simulated run is one of many, so that an outage over the limit only leaves its claim untested. */
function withinLimit(served: number, outages: readonly LongestOutage[], run: ClaimRun): Evidence {
  const late = outages.find(({ overLimit }) => overLimit !== undefined);
  const longest = groupBy(outages, ({ of }) => of).map(
    ([{ of, shard, fromNs, toNs, askedNs }]) => ({
      ns: askedNs ?? toNs - fromNs,
      what: shard === undefined ? of : `${of} in shard ${shard}`,
    }),
  );
  const limitNs = checkOption(run.workload, "recovery", "withinMs") * 1e6;
  const excuse = longest.some(({ ns }) => ns > limitNs)
    ? " (the system did not have to be available for all of that time)"
    : "";
  const lengths = longest.map(({ ns, what }) => `${formatMoment(ns, 1)} for ${what}`);
  const shown =
    lengths.length === 0 ? "no outage" : `longest outage: ${lengths.join(", ")}${excuse}`;
  if (late === undefined)
    return run.checks.some(
      ({ checker, verdict }) => checker === "recovery" && verdict === "invalid",
    )
      ? { witnesses: 0, shown, lacking: "the recovery check did not pass" }
      : { witnesses: served, shown, lacking: "it is not known to have served a request" };
  const text = describeLateOutage(late);
  // A busy machine is to blame only if its stalls left the system less than its limit.
  const isStalled = new Stalls(run.ops).excuse(late, limitNs / 1e6, false) !== undefined;
  const speed = isStalled ? "missed" : undefined;
  const gaps: Gap[] = run.isRealCluster ? [{ code: "outage", text, speed }] : [];
  return { witnesses: 0, shown, lacking: text, gaps };
}

/** The quorums were back for long enough, or for good on a real cluster, and still nothing succeeded. */
function unmeasured({ workload, timeline, isRealCluster, liveness }: ClaimRun): Gap[] {
  const { quorumLosses, served, endNs } = timeline;
  const withinNs = checkOption(workload, "recovery", "withinMs") * 1e6;
  const okTimes = served
    .flatMap(({ type, time }) => (type === "ok" ? time : []))
    .sort((a, b) => a - b);
  const returns = quorumLosses.map(({ to }, at) => {
    const next = quorumLosses[at + 1]?.from ?? endNs;
    const firstOk = okTimes[countWhile(okTimes.length, (place) => (okTimes[place] ?? to) < to)];
    return { to, lengthNs: next - to, isMeasured: firstOk !== undefined && firstOk <= next };
  });
  const needsOne = isRealCluster && liveness && !returns.some(({ isMeasured }) => isMeasured);
  return returns
    .filter(
      (one) =>
        !one.isMeasured && (one.lengthNs >= withinNs || (needsOne && one === returns.at(-1))),
    )
    .map(({ to, lengthNs }) => ({
      code: "no-recovery",
      speed: lengthNs >= withinNs ? "missed" : "too-little",
      text:
        `no operation succeeded in the ${formatMoment(lengthNs, 1)} after enough nodes were connected again at ${formatMoment(to, 1)}. ` +
        (lengthNs >= withinNs
          ? "The `recovery` check decides whether that is too long"
          : "Set a longer `nemesis.quiet.last`"),
    }));
}

function silentEdges({ topology, load, isWhole }: ClaimRun): Gap[] {
  const silent =
    topology.application && isWhole && observedEdges(load).find((edge) => edge.silentAfter);
  if (!silent) return [];
  const text =
    `the calls ${edgeName(silent)} did not resume after ${silent.silentAfter}, and no check noticed. ` +
    `Check that ${silent.caller} reconnects, and raise \`timeouts.recovery\` if it needs longer`;
  return [{ code: "cut-short", text, isFirst: true }];
}

import { isServed } from "porcupine-ts";
import type { LongestOutage } from "../../../../reports/result.ts";
import { firstFew, formatMoment } from "../../../../reports/wording/describe.ts";
import { describeLateOutage } from "../../../../reports/wording/outage.ts";
import { checkOption } from "../../../../workloads/check-option.ts";
import { edgeName } from "../../../interfaces/calls.ts";
import { declareShards } from "../exercised.ts";
import { observedEdges } from "../explain/coverage.ts";
import { isOk } from "../timeline.ts";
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

/** That service returned in time after every fault, in the whole system and in each shard. */
export const recoveryClaims: Family = {
  list({ workload, leadership, isRealCluster, hasOwnChecks, mayExceedLimits }) {
    if (hasOwnChecks) return [];
    const hasLimit = workload.check.some(({ checker }) => checker === "recovery");
    const need = requiredIf(hasLimit && isRealCluster === true && !mayExceedLimits);
    const whole = { id: "recovery", text: "recovery", need, source: "the `recovery` check" };
    return [{ ...whole, settle: ofSystem }, ...shardsOf(leadership).map(shardEntry)];
  },
  discover({ leadership, outages, hasOwnChecks, exercised }) {
    if (hasOwnChecks) return [];
    const { shardsUnknown, claimants, stayedDown = [] } = exercised;
    const shards = [...shardsOf(leadership), ...outages.flatMap(({ shard }) => shard ?? [])];
    const unnamed = claimants ? declareShards(claimants) : "responses do not name their `shard`";
    const away = `${firstFew(stayedDown)} did not serve requests again, which is allowed`;
    return [
      ...shards.map(shardEntry),
      ...(shardsUnknown || claimants
        ? [unseen("shards", "the availability of each shard", unnamed)]
        : []),
      ...(stayedDown.length > 0 ? [unseen("rejoin", "recovery from damaged files", away)] : []),
    ];
  },
};

function unseen(name: string, text: string, lacking: string): Entry {
  const settle = () => ({ witnesses: 0, shown: "", lacking });
  return { id: `recovery/${name}`, text, need: "optional", source: "the system", settle };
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
        servedBy(shard, run.ops),
        run.outages.filter((one) => one.shard === shard),
        run,
      ),
  };
}

function ofSystem(run: ClaimRun): Evidence {
  const served = run.timeline.exchanges.filter(({ end }) => end !== null && isServed(end));
  const own = run.outages.filter(({ shard }) => shard === undefined);
  const { gaps = [], ...evidence } = withinLimit(served.length, own, run);
  return {
    ...evidence,
    gaps: [...atSpeed("missed", [...silentEdges(run), ...unmeasured(run)]), ...gaps],
  };
}

/** A simulated run is one of many, so that an outage over the limit only leaves its claim untested. */
function withinLimit(served: number, outages: readonly LongestOutage[], run: ClaimRun): Evidence {
  const late = outages.find(({ overLimit }) => overLimit !== undefined);
  const lengths = outages.map(
    ({ of, fromNs, toNs, askedNs }) => `${formatMoment(askedNs ?? toNs - fromNs, 1)} for ${of}`,
  );
  const shown = lengths.length === 0 ? "no outage" : `longest outage: ${lengths.join(", ")}`;
  if (late === undefined) return { witnesses: served, shown, lacking: "no request was served" };
  const text = describeLateOutage(late);
  const gaps: Gap[] = run.isRealCluster ? [{ code: "outage", text, speed: "missed" }] : [];
  return { witnesses: 0, shown, lacking: text, gaps };
}

/** The quorums were back for long enough, or for good on a real cluster, and still nothing succeeded. */
function unmeasured({ workload, timeline, isRealCluster, liveness }: ClaimRun): Gap[] {
  const { quorumLosses, exchanges, endNs } = timeline;
  const withinNs = checkOption(workload, "recovery", "withinMs") * 1e6;
  const returns = quorumLosses.map(({ to }, at) => {
    const next = quorumLosses[at + 1]?.from ?? endNs;
    const isMeasured = exchanges.some(
      (one) => isOk(one) && one.end.time >= to && one.end.time <= next,
    );
    return { to, lengthNs: next - to, isMeasured };
  });
  const needsOne = isRealCluster && liveness && !returns.some(({ isMeasured }) => isMeasured);
  return returns
    .filter(
      (one) =>
        !one.isMeasured && (one.lengthNs >= withinNs || (needsOne && one === returns.at(-1))),
    )
    .map(({ to, lengthNs }) => ({
      code: "no-recovery",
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

import { electorateName } from "porcupine-ts";
import type { ApplicationResult } from "../application-result.ts";
import { whyNotTested } from "../claims/application-claims.ts";
import { groupBy } from "../group-by.ts";
import { faultBands } from "../nodes/fault-bands.ts";
import type { Exercised, RunResult } from "../result.ts";
import { describeCoverage } from "./accounting.ts";
import { firstFew, formatCount, formatMoment, plural } from "./describe.ts";
import { placeName } from "./node-list.ts";
import { describeOutage } from "./outage.ts";
import { shortageFigures } from "./overload.ts";

const shownMax = 6;

type Line = readonly [label: string, text: string];

/** What a run exercised, as labelled lines for the terminal, the page and Markdown. */
export function exercisedLines(result: RunResult): Line[] {
  const { exercised, nodes } = result;
  if (exercised === undefined) return leftOutOfOlderRun(result);
  const { restarts, fullRestarts, skipped, failoverNeedsMs } = exercised;
  const short = failoverNeedsMs === undefined ? "" : `; ${tooShortNote(failoverNeedsMs)}`;
  const full = fullRestarts === 0 ? "never" : fullRestarts === 1 ? "once" : `${fullRestarts} times`;
  const all = nodes.length === 1 || restarts === 0 ? "" : ` (all nodes at once: ${full})`;
  const reasons = [...new Set(skipped.map(({ reason }) => reason))].map((why) => {
    const faults = skipped.filter(({ reason }) => reason === why).map(({ fault }) => fault);
    return ["Skipped", `${[...new Set(faults)].join(", ")}: ${why}`] as const;
  });
  const coverage = describeCoverage(result);
  const ofCluster: Line[] = [
    ...(nodes.length === 1 ? [] : [["Failovers", describeFailovers(exercised) + short] as const]),
    ...describeShards(exercised),
    ["Restarts", restarts === 0 ? "none" : `${plural(restarts, "node restart")}${all}`],
    ...(exercised.stayedDown === undefined ? [] : [describeStayedDown(exercised.stayedDown)]),
    ...describeOutages(exercised),
  ];
  return [
    ...describeUncheckedEnd(result),
    ...describeEarlyStop(exercised),
    ...(exercised.application ? describeApplication(exercised.application) : ofCluster),
    ...describeOverload(result),
    ...describePowerLosses(result),
    ...describeShortened(result),
    ...reasons,
    ...(coverage === null ? [] : [["Examined", coverage] as const]),
  ];
}

function describeApplication({ services, edges, notTested }: ApplicationResult): Line[] {
  const share = (all: readonly { faults: object }[], noun: string) =>
    `${all.filter(({ faults }) => Object.keys(faults).length > 0).length} of ${plural(all.length, noun)}`;
  const lines: Line[] = [
    ["Tested", `${share(services, "service")} and ${share(edges, "edge")} got faults`],
  ];
  for (const all of groupBy(notTested, ({ reason }) => reason)) {
    const names = firstFew(all.map(({ place }) => placeName(place)));
    lines.push(["Not tested", `${names}: ${whyNotTested[all[0].reason]}`]);
  }
  for (const all of groupBy(edges, ({ silentAfter }) => silentAfter)) {
    const [names, id] = [firstFew(all.map(placeName)), all[0].silentAfter];
    if (id !== undefined)
      lines.push(["Silent", `${names}: the traffic did not resume after ${id}`]);
  }
  const exited = services.flatMap(({ service, exits }) => (exits ? `${exits} of ${service}` : []));
  if (exited.length > 0) lines.push(["Exits", `${firstFew(exited)}, covered by a restart policy`]);
  return lines;
}

function describeUncheckedEnd({ interrupted, driver, verdict, checks }: RunResult): Line[] {
  if (interrupted)
    return [
      ["Stopped", "by an interruption, so the verdict covers only what had happened by then"],
    ];
  const isChecked = checks.some(({ checker }) => ["availability", "operations"].includes(checker));
  if (isChecked || driver === "sim" || verdict !== "valid") return [];
  return [
    [
      "Not tested",
      "whether the system served requests at the end, and whether every key could still be read",
    ],
  ];
}

function describeEarlyStop({ stoppedEarly }: Exercised): Line[] {
  if (stoppedEarly === undefined) return [];
  const { atNs, notTested } = stoppedEarly;
  const why = `early, because the live check found an anomaly at ${formatMoment(atNs, 1)}`;
  const remaining = `${plural(notTested.length, "remaining fault")} (${[...new Set(notTested)].join(", ")})`;
  return [
    ["Stopped", `${why}. To run the whole schedule, pass --keep-going`],
    ...(notTested.length === 0 ? [] : [["Not tested", remaining] as const]),
  ];
}

/** The longest outage of writes and of reads, and the longest one that the faults do not excuse. */
function describeOutages({ outages = [] }: Exercised): Line[] {
  const longest = ["writes", "reads"].flatMap(
    (kind) => outages.find(({ of }) => of === kind) ?? [],
  );
  if (longest.length === 0) return [];
  const line: Line = ["Outage", longest.map(describeOutage).join("; ")];
  const late = outages.find(({ overLimit }) => overLimit !== undefined);
  if (late?.overLimit === undefined) return [line];
  const { owedMs, limitMs } = late.overLimit;
  const owed = `enough nodes were connected for ${formatMoment(owedMs * 1e6, 1)} of that time`;
  const advice = late.fault === undefined ? "" : ". If the system needs more nodes, set `needs`";
  const limit = `The recovery limit is ${formatMoment(limitMs * 1e6, 1)}${advice}`;
  return [line, ["Too long", `${describeOutage(late)}, although ${owed}. ${limit}`]];
}

function describeShortened({ faults }: RunResult): Line[] {
  const seconds = (ms: number): string => formatMoment(ms * 1e6, 1);
  const all = faults.flatMap(({ id, shortened: short }) =>
    short ? `${id} lasted ${seconds(short.heldMs)} of ${seconds(short.plannedMs)}` : [],
  );
  if (all.length === 0) return [];
  // The times of a fault elsewhere in the report include both.
  const shown = `${firstFew(all)} (not counting injection and healing)`;
  return [
    ["Shortened", `${plural(all.length, "fault")} started late or ran out of time: ${shown}`],
  ];
}

function describeOverload({ overload }: RunResult): Line[] {
  if (overload === undefined) return [];
  const { extendedMs: ms } = overload;
  const longer = ms === undefined ? "" : `; the load was extended by ${Math.round(ms / 1000)} s`;
  return [["Overload", shortageFigures(overload) + longer]];
}

function describeStayedDown(nodes: readonly string[]): Line {
  const what = `${nodes.join(", ")} did not serve requests again after losing data`;
  return ["Not rejoined", `${what}. That is allowed, but recovery from the damage was not tested`];
}

function describePowerLosses({ faults, exercised }: RunResult): Line[] {
  const why = exercised?.durabilityNotTested;
  if (why !== undefined) return [["Durability", `not tested: ${why}`]];
  const losses = faultBands(faults, 0).flatMap(({ from, unsyncedLostMs: ms }) =>
    ms === undefined ? [] : { at: formatMoment(from, 1), lost: formatMoment(ms * 1e6, 1) },
  );
  if (losses.length === 0) return [];
  const shown = losses
    .slice(0, shownMax)
    .map(({ at, lost }, place) =>
      place === 0 ? `at ${at} (${lost} of unsynced writes lost)` : `${at} (${lost})`,
    );
  const more = losses.length > shownMax ? ", …" : "";
  const count = plural(losses.length, "power loss", "power losses");
  return [["Durability", `${count} ${shown.join(", ")}${more}`]];
}

function leftOutOfOlderRun({ skippedFaults, unpromisedFaults = [] }: RunResult): Line[] {
  const line = (faults: readonly string[], reason: string): Line[] =>
    faults.length === 0 ? [] : [["Skipped", `${faults.join(", ")}: ${reason}`]];
  return [
    ...line(skippedFaults, "not supported by the driver"),
    ...line(unpromisedFaults, "not in `survives` of the system file"),
  ];
}

export function tooShortNote(needsMs: number): string {
  return `the run is too short to wait for a failover, which needs a duration of at least ${Math.ceil(needsMs / 1000)}s`;
}

function describeFailovers({ leader, failovers }: Exercised): string {
  if (leader === "several") return "not observable, because several nodes accept writes";
  if (leader === "unknown") return "not observable, because the leader is not known";
  if (failovers.length === 0) return "none observed";
  const all = failovers.map(({ from, to, at, ...electorate }) =>
    `${electorateName(electorate)} ${from} → ${to} by ${formatMoment(at, 1)}`.trim(),
  );
  const how = leader === "inferred" ? "inferred from writes" : "observed";
  return `${formatCount(failovers.length)} ${how} (${firstFew(all)})`;
}

function describeShards({ claimants = [], shardsLeftOut, shardsUnknown }: Exercised): Line[] {
  const { idle = [], overLimit = [], gone = [] } = shardsLeftOut ?? {};
  const leftOut = (names: readonly string[], why: string): Line[] =>
    names.length === 0
      ? []
      : [
          [
            "Not tested",
            `failover in ${plural(names.length, "shard")} ${why} (${firstFew(names)})`,
          ],
        ];
  return [
    ...(claimants.length === 0 ? [] : [["Shards", declareShards(claimants)] as const]),
    ...(shardsUnknown
      ? [
          [
            "Not tested",
            "the availability of each shard, because responses do not name their `shard`",
          ] as const,
        ]
      : []),
    ...leftOut(idle, "without writes"),
    ...leftOut(gone, "that disappeared during the run"),
    ...leftOut(overLimit, "over the limit `shards.failovers`"),
  ];
}

export function declareShards(claimants: readonly string[]): string {
  return `${firstFew(claimants)} claim to lead at the same time. If they lead different shards, report the \`shards\` in \`leader\` or in the client's \`status\``;
}

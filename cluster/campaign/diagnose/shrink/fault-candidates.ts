import { driverTraits } from "../../../../reports/drivers.ts";
import { durationIn, formatDuration } from "../../../../workloads/src/yaml/units.ts";
import {
  isMapping,
  listIn,
  type Mapping,
  mappingIn,
} from "../../../../workloads/src/yaml/yaml-source.ts";
import type { Rng } from "../../../interfaces/utilities/rng.ts";
import { byRole, sourceOf } from "./by-role.ts";
import {
  entriesIn,
  type FailingRun,
  type Injection,
  injectionsOf,
  isListed,
  scheduleMs,
  type Variation,
  withEntries,
  withFaults,
  without,
} from "./failing-run.ts";

// The candidates of `shrink` that have fewer faults. A candidate is a smaller workload, which is kept if it fails in the same
// way. An injection is one fault as it happened in the failing run, and an episode is a short sequence of faults in a search.

/** The load before the first fault, and after the last. */
export function marginMs({ result }: FailingRun): number {
  return driverTraits(result.driver).isDeterministic ? 500 : 2000;
}

function anomalyMs({ result, anomalyNs, loadMs }: FailingRun): number {
  return Math.min(loadMs, scheduleMs(result, anomalyNs));
}

/** The injections before the anomaly, closest first. */
function suspectsOf(run: FailingRun): Injection[] {
  const endMs = anomalyMs(run);
  const lastMs = ({ toMs, effective }: Injection) => Math.min(toMs, endMs) / (effective ? 1 : 2);
  // A write that is lost early may be missed only by the final reads. Its own time is then the better clue.
  const firstMs = scheduleMs(run.result, run.firstNs);
  // An application is checked only at the end, long after the faults that hit the failed calls.
  const blamed = run.result.checks.flatMap(({ attribution }) => attribution?.faults ?? []);
  const gapMs = (one: Injection) =>
    Math.min(endMs - lastMs(one), Math.max(one.fromMs - firstMs, firstMs - lastMs(one)));
  return injectionsOf(run)
    .filter(({ fromMs }) => fromMs <= endMs)
    .sort((one, other) => gapMs(one) - gapMs(other) || other.fromMs - one.fromMs)
    .sort((one, other) => Number(blamed.includes(other.id)) - Number(blamed.includes(one.id)));
}

/** No fault, then one, two and three of the closest faults, then more and more of them. */
export function systematicFaults(run: FailingRun): Variation[] {
  const suspects = suspectsOf(run);
  const subsets: Injection[][] = [[]];
  for (const one of suspects.slice(0, 4)) subsets.push(...subsets.map((set) => [...set, one]));
  subsets.push(...suspects.slice(4, 8).map((one) => [one]));
  subsets.sort((one, other) => one.length - other.length);
  const sizes = [6, 8, 12, 16, 32].filter((size) => size < suspects.length);
  const allButOne = suspects.map((one) => suspects.filter((other) => other !== one));
  const larger = [
    ...sizes.map((size) => suspects.slice(0, size)),
    ...(suspects.length <= 8 ? allButOne.reverse() : []),
    suspects,
  ];
  const listed = [...subsets, ...larger].map((kept) => listing(run, kept));
  return [...listed.toSpliced(1, 0, ...episodesAlone(run, suspects)), ...fewerEntries(run)];
}

/** The closest episodes of a search, each with only the first faults of its boot. Its steps keep the events that they wait for. */
function episodesAlone({ workload }: FailingRun, suspects: readonly Injection[]): Variation[] {
  const nemesis = mappingIn(workload["nemesis"]);
  // The episodes of a dense boot are single faults, which the other candidates cover in less time.
  const episodes =
    nemesis["episodes"] && !nemesis["overlap"]
      ? entriesIn(workload).filter(({ optional, until }) => optional || until === "end")
      : [];
  const closest = new Set(
    suspects.flatMap((one) => episodes.filter(({ situation }) => situation === one.situation)),
  );
  const opening = entriesIn(workload).filter(({ optional, until }) => !optional && until !== "end");
  return [...closest].slice(0, episodes.length > 1 ? 2 : 0).map((episode) => ({
    workload: withRelaxedChecks(withEntries(workload, [...opening, episode])),
    change: `only the fault sequence ${episode["situation"]}`,
    faults: suspects.filter(({ situation }) => situation === episode["situation"] || !situation)
      .length,
  }));
}

/** A random choice of at most `most` faults, which prefers the closest, with other times, targets, sizes or another seed. */
export function randomFaults(run: FailingRun, most: number, rng: Rng): Variation {
  const suspects = suspectsOf(run);
  const count = Math.min(most, rng.pick([1, 2, 2, 3, 3, 3, rng.int(3, 8), rng.int(0, most)]));
  const percent = rng.pick([35, 70, 90]);
  const near = suspects.slice(rng.chance(1, 4) ? rng.int(0, suspects.length) : 0);
  const chosen = new Set([...near.filter(() => rng.chance(percent, 100)), ...suspects]);
  const { workload, ...listed } = listing(run, [...chosen].slice(0, count), rng);
  // A smaller test is cheaper to run, and its clients are more likely to meet the faulty node and each other.
  const { nodes, keys } = workload;
  const smaller = {
    ...(rng.chance(1, 3) && !run.result.roles && { nodes: Math.min(3, Number(nodes)) }),
    ...(rng.chance(1, 3) && { keys: { ...mappingIn(keys), count: 1 } }),
  };
  const seed = rng.chance(1, 3) ? run.seed : rng.int(1, 99_999);
  return { ...listed, workload: { ...workload, ...smaller }, seed };
}

/** A schedule of one-time entries, moved to the start of a short run. `rng` varies it. */
function listing(run: FailingRun, chosen: readonly Injection[], rng?: Rng): Variation {
  const kept = chosen.toSorted((one, other) => one.fromMs - other.fromMs);
  const [margin, seenMs] = [marginMs(run), anomalyMs(run)];
  const isSimulated = driverTraits(run.result.driver).isDeterministic;
  const hasPhases = run.workload["phases"] !== undefined;
  // A fault that lasts for the whole load does not mark a moment.
  const brief = kept.filter(({ fromMs, toMs }) => toMs - fromMs < 0.8 * run.loadMs);
  const leadMs = rng === undefined ? margin : rng.int(margin / 2, margin * rng.pick([2, 4, 16]));
  const firstMs = brief[0]?.fromMs ?? seenMs - 4 * margin;
  const shiftMs = hasPhases ? 0 : Math.max(0, firstMs - leadMs);
  // On a real cluster, the damage may show only after the heal.
  const latestMs = seenMs + margin * (isSimulated ? 1 : 10);
  const healedMs = Math.min(latestMs, Math.max(firstMs, ...brief.map(({ toMs }) => toMs)));
  const waitMs = margin * (rng?.pick([1, 4, 16]) ?? (brief.length === 0 ? 4 : 1));
  const endMs = Math.max(healedMs, Math.min(seenMs, healedMs + waitMs)) + margin;
  const durationMs = Math.ceil((Math.min(endMs, run.loadMs) - shiftMs) / 100) * 100;
  // A real cluster cannot keep finer times.
  const time = (ms: number) => rounded(isSimulated ? ms : Math.ceil(ms / 100) * 100);
  const usesNames = rng?.chance(1, 3) ?? false;
  const faults = kept.map((one, at) => {
    const previous = brief.includes(one) ? kept[at - 1] : undefined;
    const { dueMs, ...trigger } = timingOf(run, one, previous, rng);
    const hasTrigger = "when" in trigger;
    const lastsMs = Math.min(one.toMs, endMs) - Math.max(one.fromMs, shiftMs);
    return {
      at: time(Math.max(0, dueMs - shiftMs)),
      ...trigger,
      ...byRole(run, one, { kept, hasTrigger, usesNames }),
      for: time(Math.max(1, lastsMs * (rng?.pick([0.5, 1, 1, 1, 2]) ?? 1))),
    };
  });
  const { swarm, faultLimits } = mappingIn(run.workload["nemesis"]);
  const nemesis = {
    ...(faults.length > 1 && { overlap: true }),
    ...(isSimulated && swarm === true && { swarm }),
    ...(faultLimits !== undefined && { faultLimits }),
    faults,
  };
  const ids = kept.length > 3 ? `${kept.length} faults` : kept.map(({ id }) => id).join(", ");
  return {
    workload: withSchedule(run.workload, nemesis, durationMs),
    change: kept.length === 0 ? "no faults" : `only ${ids}`,
    faults: kept.length,
  };
}

/** A trigger hits a short window more reliably than a time does, but its event may depend on a fault that was removed. */
function timingOf(run: FailingRun, injection: Injection, previous?: Injection, rng?: Rng) {
  const { trigger, fromMs } = injection;
  const { when: ofEntry, until } = sourceOf(run, injection);
  const when = trigger?.kind
    ? { event: trigger.kind }
    : (ofEntry ?? (isMapping(until) ? until : undefined));
  if (trigger === undefined || when === undefined || rng?.chance(1, 4)) return { dueMs: fromMs };
  const eventMs = fromMs - trigger.delayMs;
  const gapMs = Math.max(0, eventMs - (previous?.fromMs ?? eventMs));
  const earlyMs = gapMs * (rng?.pick([0, 0.25, 0.5, 1, 1]) ?? 0.5);
  const after = trigger.delayMs >= 1 && { after: rounded(trigger.delayMs) };
  return { dueMs: eventMs - earlyMs, when, ...after };
}

/** Rounds to about three digits. */
export function rounded(ms: number): string {
  const unit = ms < 200 ? 1 : 10;
  return formatDuration(Math.round(ms / unit) * unit);
}

function withSchedule(workload: Mapping, nemesis: Mapping, durationMs: number): Mapping {
  const duration = "phases" in workload ? {} : { duration: formatDuration(durationMs) };
  return withRelaxedChecks({ ...withFaults(workload, nemesis), ...duration });
}

/** A shorter run cannot reach the original minimum of writes, and it may have lost the phase that a check names. */
export function withRelaxedChecks(workload: Mapping): Mapping {
  const checks = listIn(workload["check"]).map(mappingIn);
  const stats = checks.find(({ checker }) => checker === "stats");
  const others = checks.filter((one) => one !== stats && (!one["phase"] || workload["phases"]));
  return { ...workload, check: [...others, { checker: "stats", ...stats, okAtLeast: 1 }] };
}

/** The original schedule without one of its repeating entries. A failure of that has fewer unrelated faults. */
function fewerEntries(run: FailingRun): Variation[] {
  const { workload } = run;
  const entries = isListed(workload) ? [] : entriesIn(workload);
  const faults = injectionsOf(run).length - 1;
  return entries.map((entry) => {
    const others = entries.filter((other) => other !== entry);
    const change = `without the entry for ${entry["fault"]}`;
    return { workload: withEntries(workload, others), change, faults };
  });
}

/** Parts of the recorded script, with their original nodes and times. The simulator repeats them exactly up to the first gap. */
export function recordedFaults(run: FailingRun, schedule: Mapping): Variation[] {
  const steps = listIn(schedule["script"]).map(mappingIn);
  const endMs = Math.ceil(Math.min(run.loadMs, anomalyMs(run) + marginMs(run)));
  const early = steps.filter(({ at }) => Number(durationIn(at)) <= endMs);
  const ids = early.filter(({ action }) => action === "inject").map(({ id }) => id);
  const gaps: unknown[][] = [[]];
  for (let size = Math.ceil(ids.length / 2); size >= 1; size = Math.floor(size / 2))
    for (let at = 0; at < ids.length; at += size) gaps.push(ids.slice(at, at + size));
  return gaps.map((gap) => {
    const script = early.filter(({ id }) => !gap.includes(id));
    const faults = ids.length - gap.length;
    const workload = withSchedule(run.workload, { ...without(schedule, "end"), script }, endMs);
    return { workload, change: `${faults} of the recorded faults`, faults };
  });
}

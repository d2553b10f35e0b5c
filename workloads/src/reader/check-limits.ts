import { formatCount } from "../../../cluster/interfaces/utilities/format-count.ts";
import { defaultClientsMax } from "../groups-and-phases.ts";
import { operationsMax } from "../workload.ts";
import { type Diagnostic, type Path, problemAt, unexpected } from "../yaml/diagnostic.ts";
import { withDefaults } from "../yaml/schema.ts";
import { durationIn, durationRangeIn, formatDuration, rateIn } from "../yaml/units.ts";
import { listIn, type Mapping, mappingIn } from "../yaml/yaml-source.ts";
import { parseRamp, phaseDurationMs } from "./load/convert.ts";
import { countsMax, loadKeys, phaseRatePattern } from "./load/schema.ts";
import type { Registries } from "./registries.ts";

// Values that are well-formed, but so large that a run would hang or run out of memory.

const dayMs = 24 * 3_600_000;
const defaultDurationMs = 60_000;
/** Every arrival costs CPU time, even one that is dropped. A short load may exceed the rate. */
const rateMax = 1_000_000;
const arrivalsMax = 100_000_000;
/** Low estimates of what a built-in store serves per second, so that no run that fits is refused. */
const perClientMin = 50;
const realClusterMin = 2000;
/** The most that one client of the simulator completes per second. */
const perSimulatedClient = 500;
/** The limit for one entry of a schedule. All instances are planned before the run starts. */
const instancesMax = 100_000;
/** A fault starts when the previous one has ended, so a short `every` is harmless up to this length of the fault. */
const creditedLengthMs = 500;
/** Beyond this, milliseconds are no longer exact integers. */
const durationHoursMax = 1_000_000_000;

/** Runs before the other checks, because some of them compare every group with every phase. */
export function checkCounts(written: unknown): Diagnostic[] {
  const { groups, phases } = mappingIn(written);
  const counts = { clients: 0, clientsMax: 0, phases: listIn(phases).length };
  for (const { clients = 1, clientsMax = defaultClientsMax(Number(clients)) } of listIn(groups).map(
    mappingIn,
  )) {
    counts.clients += Number(clients);
    counts.clientsMax += Number(clientsMax);
  }
  const names = ["phases", "clients", "clientsMax"] as const;
  const name = names.find((one) => counts[one] > countsMax[one]);
  if (name === undefined) return [];
  const key = name === "phases" ? name : "groups";
  const message = `${key}: expected at most ${formatCount(countsMax[name])} ${name} in total, got ${formatCount(counts[name])}`;
  return [{ path: [key], message, at: "key" }];
}

/** Takes the file's unvalidated value. `isSimulated`: the workload is known to run in the simulator. */
export function* checkLoadLimits(
  written: unknown,
  { systems, systemFiles }: Registries,
  isSimulated: boolean,
): Generator<Diagnostic> {
  const load = withDefaults(mappingIn(written), loadKeys);
  const { system, duration, rate, clients, after } = load;
  const { settle } = mappingIn(after);
  if (Number(durationIn(settle)) > dayMs)
    yield unexpected(["after", "settle"], "at most 24h", settle);
  const durationMs = durationIn(duration) ?? defaultDurationMs;
  if (durationMs === 0 || durationMs > dayMs) return;
  const isBuiltIn =
    systems.has(system as string) && ![...(systemFiles?.values() ?? [])].includes(system as string);
  if ("groups" in load || "phases" in load) {
    yield* checkTotal(
      load,
      durationMs,
      isBuiltIn && (isSimulated ? Number.POSITIVE_INFINITY : realClusterMin),
    );
    return;
  }
  const seconds = durationMs / 1000;
  const perSecond = rateIn(rate) ?? null;
  const fastest = Math.max(rateMax, Math.floor(arrivalsMax / Math.max(1, seconds)));
  if (perSecond !== null && perSecond > fastest) {
    const expected = `at most ${fastest}/s for a duration of ${roughDuration(durationMs)}`;
    yield unexpected(["rate"], expected, rate);
    return;
  }
  // The schema reports values of another type.
  if (!isBuiltIn || typeof clients !== "number") return;
  const clientsMax =
    typeof load["clientsMax"] === "number" ? load["clientsMax"] : defaultClientsMax(clients);
  const offered =
    perSecond === null
      ? clients * perClientMin
      : Math.min(perSecond, clientsMax * perSimulatedClient);
  const served = isSimulated ? offered : Math.min(offered, realClusterMin);
  if (!(served * seconds > operationsMax)) return;
  const limit = `a run of a built-in system is limited to ${formatCount(operationsMax)} operations`;
  if (duration === undefined) {
    const [key, value] = perSecond === null ? ["clients", clients] : ["rate", rate];
    yield unexpected([key], `a lower value or a shorter duration (${limit})`, value);
    return;
  }
  const longest = roughDuration(Math.floor(operationsMax / served) * 1000);
  const cause = perSecond === null ? `with ${clients} clients and no rate` : `at a rate of ${rate}`;
  yield unexpected(["duration"], `at most ${longest} ${cause} (${limit})`, duration);
}

/** The limits of a load with groups or phases. `servedMax` is false for a system that has no limit on its operations. */
function* checkTotal(
  load: Mapping,
  durationMs: number,
  servedMax: number | false,
): Generator<Diagnostic> {
  const groups = listIn(load["groups"] ?? [load]).map(mappingIn);
  const phases = listIn(load["phases"] ?? [{ duration: `${durationMs}ms` }]).map(mappingIn);
  let [arrivals, served, seconds] = [0, 0, 0];
  for (const phase of phases) {
    const running = groups.filter(({ name }) => listIn(phase["groups"] ?? [name]).includes(name));
    const own = running.map(
      ({ rate, clients = 1 }) => rateIn(rate) ?? Number(clients) * perClientMin,
    );
    const ramp =
      new RegExp(phaseRatePattern).test(String(phase["rate"])) && parseRamp(String(phase["rate"]));
    const perSecond = ramp ? (ramp.from + ramp.to) / 2 : own.reduce((sum, rate) => sum + rate, 0);
    const length = phaseDurationMs(phase) / 1000;
    seconds += length;
    arrivals += perSecond * length;
    // A phase that waits for an event may be much shorter than its limit.
    if (servedMax && !("until" in phase)) served += Math.min(perSecond, servedMax) * length;
  }
  const key = "phases" in load ? "phases" : "groups";
  const [count, limit] =
    served > operationsMax
      ? [served, operationsMax]
      : [arrivals, Math.max(arrivalsMax, rateMax * seconds)];
  if (!(count > limit)) return;
  const total = `about ${formatCount(Math.round(count))} operations, but the limit is ${formatCount(limit)}`;
  yield problemAt([key], `the load has ${total}; lower a rate or a duration`);
}

/** Takes the unvalidated value of `nemesis`. */
export function* checkScheduleLimits(
  written: Mapping,
  durationMs: number = defaultDurationMs,
): Generator<Diagnostic> {
  yield* checkLengths(
    { every: written["every"], ...(!written["sequential"] && { gap: written["gap"] }) },
    [],
  );
  yield* checkEvery(written["every"], 0, ["every"], durationMs);
  for (const list of ["faults", "script"]) {
    for (const [at, entry] of listIn(written[list]).map(mappingIn).entries()) {
      yield* checkLengths(entry, [list, at]);
      const lengthMs = meanMs(entry["for"]) ?? 0;
      yield* checkEvery(entry["every"], lengthMs, [list, at, "every"], durationMs);
      if (!written["sequential"] && entry["every"] === undefined)
        yield* checkEvery(written["gap"], lengthMs, ["gap"], durationMs);
    }
  }
}

function* checkEvery(
  every: unknown,
  lengthMs: number,
  path: Path,
  durationMs: number,
): Generator<Diagnostic> {
  const everyMs = meanMs(every);
  if (everyMs === undefined || durationMs > dayMs) return;
  const shortestMs = Math.ceil(durationMs / instancesMax);
  if (Math.max(1, everyMs, Math.min(lengthMs, creditedLengthMs)) >= shortestMs) return;
  const limit = `a fault can repeat at most ${formatCount(instancesMax)} times`;
  const expected = `at least ${formatDuration(shortestMs)} for a duration of ${roughDuration(durationMs)} (${limit})`;
  yield unexpected(path, expected, every);
}

function* checkLengths(entry: Mapping, path: Path): Generator<Diagnostic> {
  for (const [key, value] of Object.entries(entry)) {
    if ((durationRangeIn(value)?.to ?? 0) <= durationHoursMax * 3_600_000) continue;
    yield unexpected([...path, key], `at most ${durationHoursMax}h`, value);
  }
}

function meanMs(value: unknown): number | undefined {
  const range = durationRangeIn(value);
  return range && (range.from + range.to) / 2;
}

/** Formats a duration in the largest suitable unit, rounded down. */
function roughDuration(ms: number): string {
  if (ms > 0 && ms % 3_600_000 === 0) return `${ms / 3_600_000}h`;
  return ms >= 600_000 ? `${Math.floor(ms / 60_000)}m` : formatDuration(ms);
}

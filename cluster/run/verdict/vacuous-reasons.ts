import { isReadOnly, type Op } from "porcupine-ts";
import { linksIn } from "../../../nemesis/effect.ts";
import { traitsOf } from "../../../nemesis/known-faults.ts";
import { type FaultRecord, tooLate } from "../../../nemesis/verdict/fault-records.ts";
import { hasQuorums } from "../../../nemesis/verdict/quorums.ts";
import { lastingOf } from "../../../nemesis/verdict/survivable.ts";
import { formatCount, formatMoment } from "../../../reports/wording/describe.ts";
import { formatDuration } from "../../../workloads/yaml/units.ts";
import { currentName } from "../../interfaces/aliases.ts";
import { linkKey } from "../../interfaces/control.ts";
import type { Topology } from "../../interfaces/topology.ts";

/** The inputs for deciding whether a run is vacuous. Times are nanoseconds since the run began. */
export type VacuousOptions = {
  readonly ops: readonly Op[];
  readonly records: readonly FaultRecord[];
  /** Kinds of faults that the schedule asks for. */
  readonly kinds: readonly string[];
  readonly topology: Topology;
  readonly okAtLeast: number;
  /** How long the quorums must have been connected before a response is due. */
  readonly withinMs: number;
  /** The reason, if the schedule waited for a failover and none happened. */
  readonly noFailover?: readonly string[];
  /** A sequential schedule assesses faults on the leader by the failover, not by successful operations. */
  readonly isSequential?: boolean;
  /** Whether the schedule omits entries at random. */
  readonly isSwarm?: boolean;
};

/** A shorter window may pass without an operation, or without one that could succeed. */
const windowMinNs = 1e9;
const okPerKindMin = 10;

/** `text` says why a run is vacuous and what to change. `code` is the same for all runs with that cause. */
export type VacuousReason = {
  readonly code: string;
  readonly text: string;
  /** Present if a slow machine can be the cause. More load makes up for `too-little` evidence, but not for a `missed` event. */
  readonly speed?: "too-little" | "missed" | undefined;
};

function reason(code: string, text: string): VacuousReason {
  return { code, text };
}

/** Adds the calls, the faults' windows and the outages, which the rules in this file share. */
export function timelineOf(options: VacuousOptions): Run {
  const windows = windowsOf(options);
  const outages = outagesOf(options, windows);
  return { ...options, windows, outages, calls: pairCalls(options.ops) };
}

type Window = { readonly record: FaultRecord; readonly from: number; readonly to: number };
/** `okAt` is null when the operation did not end `ok`. */
type Call = {
  readonly isRead: boolean;
  readonly at: number;
  okAt: number | null;
  endAt: number;
  error?: string;
};
export type Run = VacuousOptions & {
  readonly windows: readonly Window[];
  readonly outages: readonly Outage[];
  /** In the order of their invocations. */
  readonly calls: readonly Call[];
};

/** Whether all writes, or all reads, already failed before the first fault. Then no fault is the cause. */
export function failedWithoutFaults({ calls, windows }: Run): boolean {
  const firstNs = Math.min(...windows.map(({ from }) => from));
  return [true, false].some((isRead) => {
    const early = calls.filter((call) => call.at < firstNs && call.isRead === isRead);
    return early.length >= okPerKindMin && !early.some(isOk);
  });
}

/** The kinds of fault for which the load was too short. */
function kindsNeverBegun({ kinds, records }: Run): string[] {
  return kinds.filter((kind) =>
    records.every(({ fault, skipped }) => fault !== kind || skipped === tooLate),
  );
}

export function neverBegun(run: Run, earlier: readonly VacuousReason[]): VacuousReason[] {
  const kinds = kindsNeverBegun(run);
  // `untestedEdges` knows why the schedule of an application ended.
  if (kinds.length === 0 || earlier.some(({ code }) => code === "cut-short")) return [];
  const text = `the load ended before any ${kinds.join(" or ")} fault started. Set a longer \`duration\``;
  return [reason("not-started", text)];
}

/** Fewer writes succeeded than the workload requires, or the workload reads and no read succeeded. */
export function tooFewOk({ calls, okAtLeast }: Run): VacuousReason[] {
  const writeCalls = calls.filter(({ isRead }) => !isRead);
  const readCalls = calls.filter(({ isRead }) => isRead);
  const written = writeCalls.filter(isOk).length;
  const few = `too few writes were acknowledged: ${formatCount(written)} (minimum ${formatCount(okAtLeast)})`;
  const isUnread = readCalls.length > 0 && !readCalls.some(isOk);
  return [
    ...(written < okAtLeast ? [reason("too-few-writes", `${few}. ${moreOk(writeCalls)}`)] : []),
    ...(isUnread ? [reason("no-reads", `no read succeeded. ${moreOk(readCalls)}`)] : []),
  ];
}

const errorLengthMax = 100;

/** Advice for getting more successful calls: run longer, unless most calls end with an error. */
function moreOk(calls: readonly Call[]): string {
  const counts = new Map<string, number>();
  for (const { error } of calls) {
    if (error !== undefined) counts.set(error, (counts.get(error) ?? 0) + 1);
  }
  const [error = "", count = 0] = [...counts].sort(([, a], [, b]) => b - a)[0] ?? [];
  if (count * 2 <= calls.length) {
    return "Set a longer `duration`, or lower `okAtLeast` in the `stats` check";
  }
  const text = `${formatCount(count)} of ${formatCount(calls.length)} ended with "${error.slice(0, errorLengthMax)}"`;
  return error === "timeout" ? `${text}. Set a longer \`timeout\`` : text;
}

/** A fault kind in the schedule never had an effect that its probe observed. */
export function neverEffective(run: Run): VacuousReason[] {
  const { kinds, records } = run;
  return kinds.flatMap((kind) => {
    if (kindsNeverBegun(run).includes(kind)) return [];
    const own = records.filter(({ fault }) => fault === kind);
    if (own.some(({ effective }) => effective === true)) return [];
    if (own.some(({ unmet }) => unmet) && own.every(({ skipped }) => skipped !== null)) return [];
    const idle = own.find(({ missed }) => missed !== undefined);
    if (idle !== undefined) return missedTraffic(run, idle);
    const failed = own.find(({ failure }) => failure !== undefined);
    if (failed !== undefined) return [notInjected(failed)];
    const advice = own
      .map((record) => record.skipped === null && traitsOf(kind).adviceIfIneffective?.(record))
      .find(Boolean);
    const none = `no ${currentName("faults", kind)} fault had an observable effect`;
    if (advice) return reason(`no-effect:${kind}`, `${none}: ${advice}`);
    const skipped = [...new Set(own.flatMap(({ skipped }) => skipped ?? []))];
    const why = skipped.length > 0 ? ` (skipped: ${skipped.join("; ")})` : "";
    const isUnseen = own.some(({ effective }) => effective === false);
    const remedy = isUnseen
      ? "Run `npx whitewater doctor` to see which faults work on this machine"
      : `Set a longer \`duration\` for more attempts${skipped.length > 0 ? ", unless the reason for skipping is permanent" : ""}`;
    return reason(
      `no-effect:${kind}`,
      `${none}${why}. ${own.map(checkFiles).find(Boolean) ?? remedy}`,
    );
  });
}

/** A sequential schedule adapts to the system, so it lists such a fault as skipped if another one took effect. */
function missedTraffic(
  { records, isSequential }: Run,
  { fault, missed, effect }: FaultRecord,
): VacuousReason[] {
  if (linksIn(effect) !== null) {
    const text = `${fault} had no effect: ${missed}. Target services that call each other`;
    return [reason(`no-effect:${fault}`, text)];
  }
  if (isSequential === true && records.some(({ effective }) => effective === true)) return [];
  return [
    reason(
      `no-effect:${fault}`,
      `${fault} had no effect: ${missed}. Target nodes that the clients use. ` +
        "A client program must connect to `ADDRESS` or `ADDRESSES`, not to nodes that its driver discovers",
    ),
  ];
}

/** A fault was injected, its probe saw nothing, and no other fault at the time explains that. */
export function notSeen({ windows }: Run, checked: readonly Window[]): VacuousReason[] {
  return checked.flatMap((window) => {
    const { record } = window;
    if (record.effective !== false) return [];
    const isExplained = windows.some(
      (other) =>
        other.record.effective === true &&
        other.from < window.to &&
        (window.from < other.to || mayStayAway(other.record)) &&
        hides(other.record, record),
    );
    if (isExplained) return [];
    if (record.failure !== undefined) return [notInjected(record)];
    const advice = traitsOf(record.fault).adviceIfIneffective?.(record);
    if (advice) return reason(`no-effect:${record.fault}`, `${record.id} had no effect: ${advice}`);
    const longer = "Set a longer `for` to give it more time";
    return reason(
      `no-effect:${record.fault}`,
      `${record.id} was injected without effect: ${record.evidence}. ${checkFiles(record) ?? longer}`,
    );
  });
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

function notInjected({ id, fault, failure }: FaultRecord): VacuousReason {
  return reason(`not-injected:${fault}`, `${id} could not be injected: ${failure}`);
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
  // A fault with no effect on nodes or links drops client traffic, which includes probes.
  const losesProbes = Object.keys(other.effect).length === 0 && record.effect.cut === undefined;
  return (
    [...down, ...paused, ...retired, ...damaged, ...throttled, ...upgraded, ...impaired].some(
      (node) => nodes.has(node),
    ) ||
    (losesProbes && other.targets.some((node) => nodes.has(node))) ||
    (record.effect.skewed !== undefined && skewed.some(({ node }) => nodes.has(node))) ||
    (other.effect.cut ?? []).some((link) => cut.has(linkKey(link)))
  );
}

/** No operation was invoked during a fault that lasted at least a second. */
export function noOperations(
  { calls, topology }: Run,
  checked: readonly Window[],
): VacuousReason[] {
  // All clients of an application may be waiting for the service that the fault has hit.
  // A fault on an edge is proven by the calls that it affected.
  return checked
    .filter(({ record }) => !traitsOf(record.fault).onEdge)
    .filter(
      ({ from }) =>
        !(topology.application && calls.some(({ at, endAt }) => at <= from && from <= endAt)),
    )
    .filter(({ from, to }) => to - from >= windowMinNs)
    .filter((window) => !calls.some(({ at }) => isWithin(at, window)))
    .map(({ record, from, to }) => {
      return reason(
        `no-operations:${record.fault}`,
        `no operation was invoked during ${record.id}, which lasted ${formatMoment(to - from, 1)}. ` +
          "Add `clients` or set a shorter `timeout`, so that a client is free to send requests. In a phase with `rate: 0/s`, keep faults under 1 s",
      );
    });
}

/**
 * Too few operations succeeded under a fault kind. Checked only if some window kept the quorums throughout. Successes in other
 * windows also count while those had the quorums.
 */
export function tooFewUnderKind({ windows, outages, calls, isSequential }: Run): VacuousReason[] {
  // No fault is to blame if nothing ever succeeded.
  if (!calls.some(isOk)) return [];
  return [...new Set(windows.map(({ record }) => record.fault))].flatMap((kind) => {
    const own = windows.filter(({ record }) => record.fault === kind);
    const isChecked = own.some(
      ({ from, to, record: { targets, leader = "" } }) =>
        !(isSequential === true && targets.includes(leader)) &&
        to - from >= windowMinNs &&
        !outages.some((outage) => outage.from < to && from < outage.to),
    );
    if (!isChecked) return [];
    const okCount = countIn(calls.filter(isOk), own, outages);
    if (okCount >= okPerKindMin) return [];
    const hasEnoughCalls = countIn(calls, own, outages) >= okPerKindMin;
    const remedy = hasEnoughCalls ? longerFault(own) : "Add `clients` to send more requests";
    return reason(
      `too-few-ok:${kind}`,
      `too few operations succeeded during ${currentName("faults", kind)} faults that left enough nodes connected: ` +
        `${okCount} (minimum ${okPerKindMin}). ${remedy}`,
    );
  });
}

/** A store must detect a lost node before it can continue, and some take longer than the fault lasted. */
function longerFault(windows: readonly Window[]): string {
  const longestNs = Math.max(...windows.map(({ from, to }) => to - from));
  const longer = formatDuration(Math.ceil((3 * longestNs) / 1e9) * 1000);
  return (
    `The longest fault lasted ${formatMoment(longestNs, 1)}, and the system may need longer to recover. ` +
    `Try \`for: ${longer}\``
  );
}

/** Counts the calls inside these windows and outside outages, stopping at the required number. */
function countIn(
  calls: readonly Call[],
  windows: readonly Window[],
  outages: readonly Outage[],
): number {
  let count = 0;
  for (const { at } of calls) {
    const isIn = (stretch: Outage): boolean => isWithin(at, stretch);
    if (windows.some(isIn) && !outages.some(isIn)) count += 1;
    if (count === okPerKindMin) break;
  }
  return count;
}

/** The quorums were back for long enough, and still nothing succeeded. */
export function noneAfterOutage(run: Run): VacuousReason[] {
  const { outages } = run;
  return outages.flatMap(({ to }, at) => {
    const next = outages[at + 1]?.from ?? endOf(run.ops);
    const isAnswered = run.calls.some(({ okAt }) => okAt !== null && okAt >= to && okAt <= next);
    if (isAnswered || next - to < run.withinMs * 1e6) return [];
    return reason(
      "no-recovery",
      `no operation succeeded in the ${formatMoment(next - to, 1)} after enough nodes were connected ` +
        `again at ${formatMoment(to, 1)}. The \`recovery\` check decides whether that is too long`,
    );
  });
}

type Outage = { readonly from: number; readonly to: number };

/** The time ranges in which a group has no quorum under all faults combined, in chronological order. */
function outagesOf({ topology, ops }: VacuousOptions, windows: readonly Window[]): Outage[] {
  const ends = windows.flatMap(({ from, to }) => [from, to]);
  // A permanent effect remains after the last window has ended.
  const times = [...new Set([...ends, endOf(ops)])].sort((a, b) => a - b);
  return times.slice(0, -1).flatMap((from, at) => {
    const to = times[at + 1] ?? from;
    const begun = windows.filter((window) => window.from <= from);
    const effects = begun.flatMap(({ record: { effect }, to: healed }) =>
      healed >= to ? [effect] : (lastingOf(effect) ?? []),
    );
    const { groups = topology.groups } = begun.at(-1)?.record ?? {};
    return hasQuorums({ groups }, effects) ? [] : [{ from, to }];
  });
}

/** A window lasts from the injection to the end of the heal, or to the end of the history if there was no heal. */
function windowsOf({ records, ops }: VacuousOptions): Window[] {
  return records.flatMap((record) =>
    record.injectedAt === null
      ? []
      : [{ record, from: record.injectedAt, to: record.healedAt ?? endOf(ops) }],
  );
}

function pairCalls(ops: readonly Op[]): Call[] {
  const calls: Call[] = [];
  const openByProcess = new Map<Op["process"], Call>();
  for (const op of ops) {
    const { process, type, time, error } = op;
    if (process === "nemesis") continue;
    if (type === "invoke") {
      const call = { isRead: isReadOnly(op), at: time, okAt: null, endAt: time };
      openByProcess.set(process, call);
      calls.push(call);
      continue;
    }
    const call = openByProcess.get(process);
    if (call !== undefined) call.endAt = time;
    if (type === "ok" && call !== undefined) call.okAt = time;
    else if (error !== undefined && call !== undefined) call.error = error;
    openByProcess.delete(process);
  }
  return calls;
}

function isOk({ okAt }: Call): boolean {
  return okAt !== null;
}

function isWithin(at: number, { from, to }: Outage): boolean {
  return at >= from && at <= to;
}

function endOf(ops: readonly Op[]): number {
  return ops.at(-1)?.time ?? 0;
}

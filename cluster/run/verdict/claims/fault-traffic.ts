// Why a fault does not count as evidence, although it took effect: the clients did too little meanwhile. Each reason is a gap,
// which leaves the fault's claim untested. A window is the time from a fault's injection to the end of its heal.

import type { Exchange } from "porcupine-ts/internal";
import { traitsOf } from "../../../../nemesis/known-faults.ts";
import { hasSequence } from "../../../../nemesis/plan/sequence.ts";
import { firstPlace } from "../../../../reports/first-place.ts";
import { formatMoment } from "../../../../reports/wording/describe.ts";
import { formatDuration } from "../../../../workloads/src/yaml/units.ts";
import { type FaultWindow, isOk, isWithin, type Span } from "../evidence/timeline.ts";
import { type ClaimRun, faultCode, type Gap, moreLoad } from "./family.ts";

/** A shorter window may pass without an operation, or without one that could succeed. */
const windowMinNs = 1e9;
const okPerKindMin = 10;

/** No operation was invoked during a fault that lasted at least a second. */
export function noOperations(window: FaultWindow, run: ClaimRun): Gap[] {
  const { timeline, topology, workload } = run;
  const { record, from, to } = window;
  // A fault on an edge is proven by the calls that it affected.
  if (traitsOf(record.fault).onEdge || to - from < windowMinNs) return [];
  // The claim of a situation counts the writes during all of its faults.
  if (record.situation !== undefined) return [];
  const { exchanges } = timeline;
  const first = firstPlace(exchanges.length, (at) => (exchanges[at] as Exchange).call.time >= from);
  if ((exchanges[first]?.call.time ?? Infinity) <= to) return [];
  // All clients may be waiting for the node that the fault has hit. Only a timed schedule of a cluster can allow for that.
  const isWaiting = ({ call, end }: Exchange) => call.time <= from && from <= (end ?? call).time;
  if ((topology.application || hasSequence(workload.nemesis)) && exchanges.some(isWaiting))
    return [];
  const text =
    `no operation was invoked during ${record.id}, which lasted ${formatMoment(to - from, 1)}. ` +
    moreLoad(
      run,
      "Add `clients` or set a shorter `timeout`, so that a client is free to send requests. In a phase with `rate: 0/s`, keep faults under 1 s",
    );
  return [{ code: faultCode("no-operations", record.fault), text }];
}

/**
 * Too few operations succeeded under the faults of one kind. Checked only if some window kept the quorums throughout. Successes
 * in other windows also count while those had the quorums.
 */
export function tooFewUnder(kind: string, own: readonly FaultWindow[], run: ClaimRun): Gap[] {
  const { exchanges, quorumLosses } = run.timeline;
  // A sequential schedule assesses faults on a leader by the failover. In a situation, a system may refuse all requests.
  const isSequential = hasSequence(run.workload.nemesis);
  const isChecked = own.some(
    ({ from, to, record: { targets, leader = "", leads = [], situation } }) =>
      !(isSequential && (targets.includes(leader) || leads.length > 0 || situation)) &&
      to - from >= windowMinNs &&
      !quorumLosses.some((loss) => loss.from < to && from < loss.to),
  );
  // No fault is to blame if nothing ever succeeded.
  if (!isChecked || !exchanges.some(isOk)) return [];
  const count = (counts: (exchange: Exchange) => boolean): number => {
    let found = 0;
    for (const exchange of exchanges) {
      const isIn = (span: Span): boolean => isWithin(exchange.call.time, span);
      const window = counts(exchange) ? own.find(isIn) : undefined;
      if (window && (window.record.effect.excused || !quorumLosses.some(isIn))) found += 1;
      if (found === okPerKindMin) break;
    }
    return found;
  };
  const okCount = count(isOk);
  if (okCount >= okPerKindMin) return [];
  const hasEnoughCalls = count(() => true) >= okPerKindMin;
  const text =
    `too few operations succeeded during ${kind} faults that left enough nodes connected: ` +
    `${okCount} (minimum ${okPerKindMin}). ${hasEnoughCalls ? longerFault(own) : moreLoad(run, "Add `clients` to send more requests")}`;
  return [{ code: faultCode("too-few-ok", kind), text }];
}

/** A store must detect a lost node before it can continue, and some take longer than the fault lasted. */
function longerFault(windows: readonly FaultWindow[]): string {
  const longestNs = Math.max(...windows.map(({ from, to }) => to - from));
  const longer = formatDuration(Math.ceil((3 * longestNs) / 1e9) * 1000);
  return (
    `The longest fault lasted ${formatMoment(longestNs, 1)}, and the system may need longer to recover. ` +
    `Try \`for: ${longer}\``
  );
}

import { groupBy } from "../group-by.ts";
import type { TimeWindow } from "../nodes/anomaly-windows.ts";
import { compareNodes } from "../nodes/node-order.ts";
import { firstFew, formatMoment, formatTook, plural } from "../wording/describe.ts";
import {
  type EventRecord,
  type KubernetesRecords,
  kubernetesFile,
  type PodRecord,
  type ServiceRecord,
} from "./records.ts";

export type KubernetesView = {
  readonly lanes: readonly KubernetesLane[];
  /** One for each Service that normally had one pod, and at times more. The window is the longest such time. */
  readonly overlaps: readonly (TimeWindow & { readonly sentence: string })[];
  /** What the lanes omit. */
  readonly notes: readonly string[];
};

export type KubernetesLane = {
  readonly heading: "Services" | "pods";
  readonly name: string;
  readonly spans: readonly Span[];
  readonly marks: readonly Mark[];
};

type Span = TimeWindow & {
  readonly look: "ready" | "unready" | "overlap";
  /** From the most to the least detailed. */
  readonly labels: readonly string[];
  readonly text: string;
};

export type Mark = {
  readonly at: number;
  readonly look: "event" | "warning" | "replacement";
  readonly text: string;
};

type Run = {
  readonly nodes: readonly string[];
  readonly endNs: number;
  readonly firstFaultNs: number | undefined;
};

const eventsMax = 2000;
/** With more Services or pods, only those that changed get a lane. */
const quietLanesMax = 7;
const periodsMax = 3;

/** What Kubernetes did during the load. Earlier records only set the initial state. */
export function kubernetesView(records: KubernetesRecords, run: Run): KubernetesView {
  const endNs = Math.min(run.endNs, records.truncatedAt ?? Infinity);
  const events = records.events.filter(({ time }) => time >= 0 && time <= endNs);
  const shown = events
    .sort((a, b) => Number(isWarning(b)) - Number(isWarning(a)))
    .slice(0, eventsMax);
  const services = groupBy(records.services, ({ service }) => service)
    .map((changes) => serviceLane(changes, { ...run, endNs }))
    .sort((a, b) => compareNodes(a.lane.name, b.lane.name));
  const pods = run.nodes.map((name) => {
    const isOwn = ({ node }: { node: string }): boolean => node === name;
    return podLane(name, records.pods.filter(isOwn), shown.filter(isOwn), endNs);
  });
  const others = shown.filter(({ node }) => !run.nodes.includes(node));
  const lanes = [services.map(({ lane }) => lane), pods].flatMap((group) =>
    group.filter(
      ({ spans, marks }) => group.length <= quietLanesMax || spans.length > 1 || marks.length > 0,
    ),
  );
  const notes = [
    lanes.length < services.length + pods.length &&
      "Services and pods that never changed have no lane.",
    shown.length < events.length &&
      `The timeline omits ${plural(events.length - shown.length, "Kubernetes event")}. See ${kubernetesFile}.`,
    endNs < run.endNs && `${kubernetesFile} is truncated, so its lanes end early.`,
  ];
  return {
    lanes: [...lanes, podLane("other objects", [], others, endNs)].filter(
      ({ spans, marks }) => spans.length + marks.length > 0,
    ),
    overlaps: services.flatMap(({ lane, overlaps }) => describeOverlaps(lane.name, overlaps)),
    notes: notes.flatMap((note) => note || []),
  };
}

function isWarning({ type }: EventRecord): boolean {
  return type === "Warning";
}

/** Each record holds until the next one. */
function periodsOf<Change extends { readonly time: number }>(
  changes: readonly Change[],
  endNs: number,
): (Change & TimeWindow)[] {
  return changes.flatMap((change, place) => {
    const from = Math.max(0, change.time);
    const to = Math.min(endNs, changes[place + 1]?.time ?? endNs);
    return from < to ? [{ ...change, from, to }] : [];
  });
}

function serviceLane(
  changes: readonly [ServiceRecord, ...ServiceRecord[]],
  { endNs, firstFaultNs = endNs }: Run,
) {
  const [{ service: name }] = changes;
  const countAt = (ns: number): number =>
    changes.findLast(({ time }) => time <= ns)?.nodes.length ?? 0;
  // Faults may last for most of a run, so the most frequent count is not the normal one. Replicas may still be joining at time 0.
  const isSingle = countAt(0) <= 1 && countAt(firstFaultNs) === 1;
  const isOverlap = ({ nodes }: ServiceRecord): boolean => isSingle && nodes.length > 1;
  const periods = periodsOf(changes, endNs);
  const spans = periods.map((period): Span => {
    const { from, to, nodes } = period;
    const [list, count] = [firstFew(nodes) || "no pod", plural(nodes.length, "pod")];
    const span = { from, to, text: `Service ${name} pointed to ${list}` };
    if (isOverlap(period))
      return { ...span, look: "overlap", labels: [`${count}: ${list}`, count] };
    return { ...span, look: nodes.length === 0 ? "unready" : "ready", labels: [list, count] };
  });
  const lane: KubernetesLane = { heading: "Services", name, spans, marks: [] };
  return { lane, overlaps: periods.filter(isOverlap) };
}

function describeOverlaps(
  service: string,
  periods: readonly (ServiceRecord & TimeWindow)[],
): KubernetesView["overlaps"] {
  const [longest] = [...periods].sort((a, b) => b.to - b.from - (a.to - a.from));
  if (longest === undefined) return [];
  const count = periods.every(({ nodes }) => nodes.length === 2) ? "two" : "several";
  const took = formatTook(periods.reduce((sum, { from, to }) => sum + to - from, 0));
  const times = periods.map(
    ({ from, to, nodes }) =>
      `from ${formatMoment(from)} to ${formatMoment(to)} (${firstFew(nodes)})`,
  );
  const sentence = `The Service ${service} normally pointed to one pod, but to ${count} pods for ${took}: ${firstFew(times, periodsMax)}.`;
  return [{ from: longest.from, to: longest.to, sentence }];
}

function podLane(
  name: string,
  records: readonly PodRecord[],
  events: readonly EventRecord[],
  endNs: number,
): KubernetesLane {
  // A StatefulSet reuses the names of its pods, so only the UID shows a replacement.
  const lives = groupBy(records, ({ uid }) => uid);
  // The old pod of a Deployment still terminates while its replacement starts.
  const changes = lives.flatMap((life, place) =>
    life.filter(({ time }) => time < (lives[place + 1]?.[0].time ?? Infinity)),
  );
  const spans = periodsOf(changes, endNs).map(({ from, to, pod, machine, state }): Span => {
    const placed = machine === "" ? pod : `${pod} on ${machine}`;
    const span = { from, to, text: `Pod ${placed} was ${state}` };
    if (state === "ready") return { ...span, look: "ready", labels: [placed, pod] };
    return { ...span, look: "unready", labels: [state] };
  });
  const replacements = lives.flatMap(([{ time, pod }], place): Mark[] => {
    const old = lives[place - 1]?.[0].pod;
    if (old === undefined || time < 0 || time > endNs) return [];
    const text = `Pod ${old} was replaced by ${pod === old ? "a new pod of the same name" : pod}`;
    return [{ at: time, look: "replacement", text }];
  });
  const marks = events.map((event): Mark => {
    const text = `${event.reason} (${event.object}): ${event.message}`;
    return { at: event.time, look: isWarning(event) ? "warning" : "event", text };
  });
  // The most important marks come first.
  return { heading: "pods", name, spans, marks: [...replacements, ...marks] };
}

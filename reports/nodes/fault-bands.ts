import type { FaultResult, LinkResult } from "../result.ts";
import { formatMoment, formatValue } from "../wording/describe.ts";
import { type ClusterShape, describeNodes, describeTargets } from "../wording/node-list.ts";
import type { TimeWindow } from "./anomaly-windows.ts";
import { type EffectWords, had, was } from "./effect-words.ts";
import { compareNodes } from "./node-order.ts";

/** One instance of a fault as a range on the time axis. */
export type FaultBand = {
  readonly id: string;
  readonly kind: string;
  /** Kind and shape: `kill SIGTERM`. */
  readonly name?: string;
  /** Kind, shape and targets in a few words. */
  readonly label: string;
  /** The partition shape, crash point, disk fault or admin command: `isolate-leader`, `after-replace`, `full`. */
  readonly shape?: string | null;
  readonly targets: readonly string[];
  /** The leader when the targets were chosen, if known. */
  readonly leader?: string;
  /** Nanoseconds since the run began. */
  readonly from: number;
  readonly to: number;
  /** When a crash at a file operation happened. */
  readonly stoppedAt?: number;
  readonly effective: boolean | null;
  /** For a power loss of real disks: the longest time whose unsynced writes a node lost. */
  readonly unsyncedLostMs?: number;
  readonly flippedBits?: FaultResult["flippedBits"];
  /** For a power loss with `survives: all`. */
  readonly keepsUnsynced?: true;
  /** The fault's effect on each affected node. */
  readonly touched: readonly NodeEffect[];
};

export type NodeEffect = EffectWords & {
  readonly node: string;
  /** `cut`: the node lost more than half of the nodes involved in the cut. `partly-cut`: it lost fewer. */
  readonly state:
    | "down"
    | "paused"
    | "cut"
    | "partly-cut"
    | "skewed"
    | "away"
    | "slow"
    | "lossy"
    | "reset"
    | "late"
    | "disk"
    | "impaired"
    | "throttled"
    | "low memory"
    | "upgraded"
    | "retired";
  readonly skew?: { readonly offsetMs: number; readonly rate: number };
  /** The node lost its links to all others, in both directions. */
  readonly isIsolated?: true;
  /** The period of the effect, if it differs from that of the fault. */
  readonly from?: number;
  readonly to?: number;
  /** The effect outlasts the fault, until the end of the run. */
  readonly isForGood?: true;
};

/** When the fault first took effect on a node. */
export function heldFrom({ from, touched }: FaultBand): number {
  return touched.length === 0 ? from : Math.min(...touched.map((effect) => effect.from ?? from));
}

/** The period of one of the fault's effects. It ends at `Infinity` if the effect outlasts the fault. */
export function heldDuring(
  band: Pick<FaultBand, "from" | "to">,
  { from = band.from, to = band.to, isForGood }: NodeEffect,
): TimeWindow {
  return { from, to: isForGood === true ? Number.POSITIVE_INFINITY : to };
}

/** `3.65 s to 7.24 s`, plus the requested time if the fault took effect later. */
export function formatTimes(band: FaultBand): string {
  const from = heldFrom(band);
  const asked = from === band.from ? "" : ` (requested at ${formatMoment(band.from)})`;
  return `${formatMoment(from)}${asked} to ${formatMoment(band.to)}`;
}

/** The targets. For a fault without targets, the nodes that it cut off, or failing that all affected nodes. */
export function nodesHit({ targets, touched }: FaultBand): string[] {
  if (targets.length > 0) return [...targets];
  const cut = touched.filter(({ state }) => state === "cut");
  return [...new Set((cut.length > 0 ? cut : touched).map(({ node }) => node))];
}

/** Distributes faults that are in time order over as few rows as keep them from overlapping. */
export function stacked(bands: readonly FaultBand[]): FaultBand[][] {
  const rows: FaultBand[][] = [];
  for (const band of bands) {
    const free = rows.find((row) => (row.at(-1)?.to ?? 0) <= band.from);
    if (free === undefined) rows.push([band]);
    else free.push(band);
  }
  return rows;
}

/** The injected faults, in time order. Skipped faults have no band. */
export function faultBands(
  faults: readonly FaultResult[],
  endNs: number,
  cluster: ClusterShape = {},
): FaultBand[] {
  const bands: FaultBand[] = [];
  for (const fault of faults) {
    if (fault.injectedAt === null || fault.skipped !== null) continue;
    const lostMs = Object.values(fault.unsyncedLostMs ?? {});
    bands.push({
      id: fault.id,
      kind: fault.fault,
      name: nameOf(fault),
      label: labelOf(fault, cluster),
      shape: shapeOf(fault),
      targets: fault.targets,
      ...(fault.leader !== undefined && { leader: fault.leader }),
      from: fault.injectedAt,
      to: Math.max(fault.injectedAt, fault.healedAt ?? endNs),
      ...(fault.stoppedAt !== undefined && { stoppedAt: fault.stoppedAt }),
      effective: fault.effective,
      ...(lostMs.length > 0 && { unsyncedLostMs: Math.max(...lostMs) }),
      ...(fault.flippedBits && { flippedBits: fault.flippedBits }),
      ...(fault.detail["survives"] === "all" && { keepsUnsynced: true }),
      touched: touchedNodes(fault, cluster),
    });
  }
  return bands.sort((a, b) => a.from - b.from);
}

function nameOf(fault: FaultResult): string {
  const [name, shape] = [fault.display?.name ?? fault.fault, shapeOf(fault)];
  return shape === null || shape === fault.fault ? name : `${name} ${shape}`;
}

function labelOf(fault: FaultResult, cluster: ClusterShape): string {
  return nameOf(fault) + (fault.targets.length > 0 ? ` ${describeTargets(fault, cluster)}` : "");
}

type Wording = NonNullable<FaultResult["display"]> &
  Partial<EffectWords> & { readonly state?: NodeEffect["state"] };

/** Stands in for what the records of older runs lack: their display text, and in the oldest runs their effect. */
const olderRuns = new Map<string, (detail: FaultResult["detail"]) => Wording>([
  ["kill", () => ({ state: "down", clause: "was down" })],
  ["pause", () => ({ state: "paused", clause: "was paused" })],
  ["clock", () => ({ state: "skewed", ...had("clock skew") })],
  ["partition", () => ({ state: "cut", clause: "was partitioned" })],
  ["throttle-cpu", ({ cpus }) => ({ clause: `was limited to ${cpus} CPUs` })],
  ["upgrade", ({ to = "next" }) => ({ shape: `${to}`, clause: `was upgraded to ${to}` })],
]);

function wordingOf({ fault, detail, display }: FaultResult): Wording {
  return display ?? olderRuns.get(fault)?.(detail) ?? {};
}

function ownWords(fault: FaultResult): EffectWords {
  // Older runs stored a clause without its participle.
  const { clause, noun, participle = clause?.match(/^was (.+)/)?.[1] } = wordingOf(fault);
  if (participle !== undefined) return was(participle);
  return clause === undefined ? had(`a ${fault.fault} fault`) : { clause, ...(noun && { noun }) };
}

function shapeOf(fault: FaultResult): string | null {
  const { shape: named, point, kind, order, signal } = fault.detail;
  const shape = wordingOf(fault).shape ?? named ?? point ?? kind ?? order ?? signal;
  return typeof shape === "string" ? shape : null;
}

function touchedNodes(fault: FaultResult, cluster: ClusterShape): NodeEffect[] {
  const effect = fault.effect;
  const { state, stop } = wordingOf(fault);
  const own = ownWords(fault);
  if (effect === undefined) return state ? fault.targets.map((one) => touch(one, state, own)) : [];
  const { down = [], memoryLimited: limited = [], throttled = [], upgraded = [] } = effect;
  const disk = diskTroubles[shapeOf(fault) ?? ""];
  const isUnreached = stop && !fault.effective && fault.detail["during"] === "load";
  // A node under a memory limit may exit, but it need not.
  const stopped = down.filter((node) => !limited.includes(node) && !isUnreached);
  return [
    ...(effect.disks ?? []).map((node) => touch(node, "disk", disk ? had(disk) : own)),
    ...stopped.map((node) => ({
      ...touch(node, "down", was(stop && fault.effective ? `down (${stop})` : "down")),
      ...(fault.stoppedAt !== undefined && { from: fault.stoppedAt }),
    })),
    ...limited.map((node) => touch(node, "low memory", was("under a memory limit"))),
    ...throttled.map((node) => touch(node, "throttled", own)),
    ...upgraded.map((node) => touch(node, "upgraded", own)),
    ...(effect.paused ?? []).map((node) => touch(node, "paused", was("paused"))),
    ...(effect.away ?? []).map((node) => touch(node, "away", was("not a voter"))),
    ...cutNodes(effect.cut ?? [], cluster),
    ...(effect.skewed ?? []).map(({ node, setting }) => ({
      ...touch(node, "skewed", had(`clock skew (${formatSetting(setting)})`)),
      skew: setting,
    })),
    ...(effect.impaired ?? []).map((node) => touch(node, "impaired", own)),
    ...ends(effect.degraded).map((node) => touch(node, "slow", own)),
    ...ends(effect.slow).map((node) => touch(node, "slow", had("slow links"))),
    ...ends(effect.lossy).map((node) => touch(node, "lossy", had("packet loss"))),
    ...ends(effect.reset).map((node) => touch(node, "reset", had("its connections reset"))),
    ...others((effect.late ?? []).map(({ to }) => to)).map((node) =>
      touch(node, "late", { clause: "received old messages" }),
    ),
    ...(effect.lateRequests ?? []).map((node) =>
      touch(node, "late", { clause: "received late client requests" }),
    ),
    ...(effect.retired ?? []).map((node) => ({
      ...touch(node, "retired", was("permanently down")),
      // A node that cannot know what its disk lost keeps running until the heal.
      ...(effect.down?.includes(node) !== true &&
        fault.healedAt !== null && { from: fault.healedAt }),
      isForGood: true as const,
    })),
  ];
}

const diskTroubles: Readonly<Record<string, string>> = {
  slow: "a slow disk",
  full: "a full disk",
  "write-errors": "disk write errors",
  "flush-errors": "disk flush errors",
  "read-errors": "disk read errors",
  stall: "a stalled disk",
  truncate: "a truncated file",
  delete: "a deleted file",
  rollback: "its files rolled back",
  rot: "disk corruption",
  "lost-writes": "a disk that lost writes",
  "misdirected-writes": "a disk that misdirected writes",
};

/** The nodes that any of these links leads from or to. */
function ends(links: readonly LinkResult[] = []): string[] {
  return others(links.flatMap(({ from, to }) => [from, to]));
}

/** A node is isolated if it lost all other nodes of the cluster. Otherwise its lost peers are listed. */
function cutNodes(links: readonly LinkResult[], cluster: ClusterShape): NodeEffect[] {
  const list = (nodes: readonly string[]) => describeNodes(nodes, cluster, ", ");
  const all = new Set(links.flatMap((link) => [link.from, link.to]));
  const isTotal = all.size > 2 && (cluster.nodes ?? []).every((node) => all.has(node));
  return [...all].sort(compareNodes).map((node) => {
    const hears = others(links.filter((link) => link.to === node).map((link) => link.from));
    const reaches = others(links.filter((link) => link.from === node).map((link) => link.to));
    const both = hears.filter((other) => reaches.includes(other));
    const lost = new Set([...hears, ...reaches]);
    const state = lost.size * 2 > all.size - 1 ? "cut" : "partly-cut";
    if (both.length === all.size - 1 && isTotal) {
      return { ...touch(node, state, was("isolated")), isIsolated: true };
    }
    if (both.length > 0) return touch(node, state, was(`cut off from ${list(both)}`));
    if (hears.length > 0)
      return touch(node, state, { clause: `could not receive from ${list(hears)}` });
    return touch(node, state, { clause: `could not reach ${list(reaches)}` });
  });
}

function others(nodes: readonly string[]): string[] {
  return [...new Set(nodes)].sort(compareNodes);
}

function touch(node: string, state: NodeEffect["state"], words: EffectWords): NodeEffect {
  return { node, state, ...words };
}

function formatSetting(setting: { readonly offsetMs: number; readonly rate: number }): string {
  const parts: string[] = [];
  if (setting.offsetMs !== 0) {
    parts.push(`${setting.offsetMs > 0 ? "+" : "−"}${Math.abs(setting.offsetMs) / 1000} s`);
  }
  if (setting.rate !== 1) parts.push(`rate ${formatValue(setting.rate)}`);
  return parts.join(", ") || "no change";
}

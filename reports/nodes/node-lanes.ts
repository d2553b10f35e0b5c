import { isOfRestarts } from "../explanation/nodes/node-checks.ts";
import type { CheckerResult, TraceLine } from "../result.ts";
import { formatKey } from "../wording/describe.ts";
import type { TimeWindow } from "./anomaly-windows.ts";
import { type FaultBand, heldDuring, type NodeEffect } from "./fault-bands.ts";
import type { Lives } from "./fault-holds.ts";
import type { ReportedRole, ReportedRoles } from "./reported-roles.ts";

/** A node's roles and states over time, for one row of the timeline. */
export type NodeLane = {
  readonly node: string;
  /** Its declared role and its only shard: `storage, shard a`. */
  readonly heading?: string;
  readonly zone?: string;
  readonly roles: readonly RoleSpan[];
  readonly states: readonly StateSpan[];
  /** The time from which the node no longer existed for the rest of the run. */
  readonly goneFrom: number | null;
  /** The commit indexes that the node reported periodically, in time order. */
  readonly commits: readonly { readonly at: number; readonly commitIndex: number }[];
};

export type RoleSpan = {
  readonly from: number;
  readonly to: number;
  /** `leader`, `follower`, `candidate`, or whatever the system calls it. `unknown`: it did not respond. */
  readonly role: string;
  readonly term: number | null;
  /** Shown instead of the role: `leader of 3 shards`. */
  readonly label?: string;
};

export type StateSpan = {
  readonly from: number;
  readonly to: number;
  /** `exited`: the node exited unexpectedly and was not seen again. */
  readonly state: NodeEffect["state"] | "exited";
  /** The fault's `id`, or empty if no fault caused the state. */
  readonly fault: string;
};

/** Builds one lane per node. Roles come from its trace or its status reports, and states come from the faults. */
export function nodeLanes(
  nodes: readonly string[],
  trace: Readonly<Record<string, readonly TraceLine[]>>,
  bands: readonly FaultBand[],
  endNs: number,
  checks: readonly CheckerResult[] = [],
  lives: Lives = {},
  reported: ReportedRoles = new Map(),
): NodeLane[] {
  return nodes.map((node) => {
    const lines = trace[node] ?? [];
    const planned = statesOf(node, bands, endNs);
    const known = [...planned, ...unplanned(lives[node] ?? [], planned)];
    const reports = reported.get(node) ?? [];
    const seenAt = [
      ...lines.map(({ mono }) => mono),
      ...reports.filter(({ role }) => role !== "unknown").map(({ at }) => at),
    ];
    const exitAt = lastExitOf(node, checks, seenAt);
    const retiredAt = known.find(({ state }) => state === "retired")?.from ?? null;
    const goneFrom = exitAt ?? retiredAt;
    // Faults on a node that is gone have no effect.
    const states = goneFrom === null ? known : known.filter(({ from }) => from <= goneFrom);
    const stayedDown = exitAt === lastExitOf(node, checks.filter(isOfRestarts), seenAt);
    const ended =
      exitAt === null ? states : (stayedDown ? downSince : endedAt)(exitAt, states, endNs);
    const traced = rolesOf(lines, ended, endNs);
    const roles = traced.length > 0 ? traced : reportedSpans(merged(reports), ended, endNs);
    return { node, roles, states: ended, goneFrom, commits: commitsOf(lines) };
  });
}

/** A node whose restart failed did not crash. It stayed down from the fault that stopped it. */
function downSince(failedAt: number, states: readonly StateSpan[], endNs: number): StateSpan[] {
  const stop = states.findLast(({ state }) => state === "down");
  if (stop === undefined) return endedAt(failedAt, states, endNs);
  return states.map((span) => (span === stop ? { ...span, to: endNs } : span));
}

/** When a node exited unexpectedly, if it showed no sign of life afterwards. */
function lastExitOf(
  node: string,
  checks: readonly CheckerResult[],
  seenAt: readonly number[],
): number | null {
  const exits = checks
    .flatMap(({ anomalies }) => anomalies)
    .filter(({ kind, nodes }) => kind === "gave-up" && nodes?.includes(node))
    .map(({ time }) => time ?? Infinity);
  const at = Math.max(...exits);
  return Number.isFinite(at) && !seenAt.some((seen) => seen > at) ? at : null;
}

function statesOf(node: string, bands: readonly FaultBand[], endNs: number): StateSpan[] {
  return bands.flatMap((band) =>
    band.touched
      .filter((effect) => effect.node === node)
      .map((effect) => {
        const { from, to } = heldDuring(band, effect);
        return { from, to: Math.min(to, endNs), state: effect.state, fault: band.id };
      }),
  );
}

/** A node is down between two incarnations even without a fault: it crashed, or was stopped while others had to serve. */
function unplanned(lives: readonly TimeWindow[], planned: readonly StateSpan[]): StateSpan[] {
  const downs = planned.filter(({ state }) => state === "down");
  return lives.slice(1).flatMap(({ from: to }, place) => {
    const from = lives[place]?.to ?? to;
    const isPlanned = downs.some((span) => span.from < to && span.to > from);
    return isPlanned ? [] : [{ from, to, state: "down" as const, fault: "" }];
  });
}

function commitsOf(lines: readonly TraceLine[]): NodeLane["commits"] {
  return lines.flatMap(({ mono, commitIndex }) =>
    typeof commitIndex === "number" ? [{ at: mono, commitIndex }] : [],
  );
}

function endedAt(exitAt: number, states: readonly StateSpan[], endNs: number): StateSpan[] {
  const until = states.map((span) => ({ ...span, to: Math.min(span.to, exitAt) }));
  return [...until, { from: exitAt, to: endNs, state: "exited", fault: "" }];
}

const endsRole: ReadonlySet<string> = new Set(["down", "exited"]);

function rolesOf(
  lines: readonly TraceLine[],
  states: readonly StateSpan[],
  endNs: number,
): RoleSpan[] {
  const spans: RoleSpan[] = [];
  const turns = lines.filter(({ kind }) => kind === "role" || kind === "start");
  for (const [position, line] of turns.entries()) {
    const from = Math.max(0, line.mono);
    const down = states.find(({ state, from: at }) => endsRole.has(state) && at >= from);
    const next = turns[position + 1]?.mono ?? endNs;
    const span: RoleSpan = {
      from,
      // A killed node leaves no line: its role ends where the kill began.
      to: Math.max(from, Math.min(next, down?.from ?? endNs)),
      role: typeof line["role"] === "string" ? line["role"] : "follower",
      term: typeof line.term === "number" ? line.term : null,
    };
    const previous = spans.at(-1);
    const continues =
      previous?.to === from && previous.role === span.role && previous.term === span.term;
    if (continues) spans[spans.length - 1] = { ...previous, to: span.to };
    else spans.push(span);
  }
  return spans;
}

type Turn = Omit<RoleSpan, "from" | "to"> & { readonly at: number };

/**
 * An electorate is a group of nodes with its own leader, such as a shard. A node in several has one lane, in which it is a leader
 * while it leads any of them.
 */
function merged(reports: readonly ReportedRole[]): readonly Turn[] {
  if (reports.every(({ electorate }) => electorate === reports[0]?.electorate)) return reports;
  const latest = new Map<string | undefined, ReportedRole>();
  const turns = reports.map((report): Turn => {
    const { at, electorate } = report;
    const held = [...latest.set(electorate, report).values()].filter(({ role }) => role !== "none");
    const led = held.filter(({ role }) => role === "leader");
    if (led.length === 0) return { at, role: held[0]?.role ?? "none", term: null };
    const count = led.filter(({ shard }) => shard !== undefined).length;
    const names = led.map(({ shard, electorate = "the cluster" }) =>
      shard !== undefined && count > 1 ? `${count} shards` : formatKey(electorate),
    );
    const label = `leader of ${[...new Set(names)].join(" and ")}`;
    return { at, role: "leader", term: null, label };
  });
  return turns.filter((turn, at) => roleName(turn) !== roleName(turns[at - 1] ?? { role: "" }));
}

/** Sampling notices a kill late and may miss a quick restart, so the times when the node was down are cut out. */
export function reportedSpans(
  reports: readonly Turn[],
  states: readonly StateSpan[],
  endNs: number,
): RoleSpan[] {
  const downs = states.filter(({ state }) => endsRole.has(state)).sort((a, b) => a.from - b.from);
  return reports.flatMap(({ at, role, term, label }, position) => {
    if (role === "none") return [];
    const held = { role, term, ...(label && { label }) };
    const to = Math.min(reports[position + 1]?.at ?? endNs, endNs);
    const spans: RoleSpan[] = [];
    let from = at;
    for (const down of downs.filter((one) => one.from < to && one.to > at)) {
      spans.push({ from, to: down.from, ...held });
      from = Math.max(from, down.to);
    }
    return [...spans, { from, to, ...held }].filter((span) => span.from < span.to);
  });
}

/** The display name of a role in a lane. */
export function roleName({ role, label }: Pick<RoleSpan, "role" | "label">): string {
  return role === "unknown" ? "no response" : (label ?? role);
}

import type { TraceLine } from "../../result.ts";
import { atMoment, formatStart } from "../../wording/describe.ts";

/** Trace lines by node, in time order. */
export type Traces = Readonly<Record<string, readonly TraceLine[]>>;

/** A node's role while it served an operation, according to all traces. */
export type Serving = {
  readonly node: string;
  /** `leader`, `follower`, `candidate`, `learner`. */
  readonly role: string;
  readonly term: number;
  /** When the node entered this role and term, in nanoseconds. */
  readonly since: number;
  /** For a leader, when it first committed an entry of its own term. Null if its trace shows no such commit. */
  readonly committedAt: number | null;
  /** When the node was restarted during the run. */
  readonly restartedAt: number | null;
  /** The leader of a later term that existed before the call, or null if no available trace shows one. */
  readonly successor: {
    readonly node: string;
    readonly term: number;
    /** The earliest time at which the leader's trace or a follower's trace shows it. */
    readonly since: number;
  } | null;
};

/**
 * The role in which `node` served a request between `from` and `until`. Returns null if the trace does not show it. If the
 * role changed meanwhile, it returns null unless the node led exactly once, since only leaders respond. Role and start lines
 * are reliable because they are written before any effect is visible.
 */
export function servingOf(
  traces: Traces,
  node: string,
  from: number,
  until: number,
): Serving | null {
  const turns = turnsOf(traces[node] ?? []);
  const atCall = turns.findLast(({ at }) => at <= from);
  if (atCall === undefined) return null;
  const meanwhile = [atCall, ...turns.filter(({ at }) => at > from && at <= until)];
  const last = servedAs(meanwhile);
  if (last === null) return null;
  const before = turns.slice(0, turns.indexOf(last) + 1);
  const same = before.findLastIndex(({ role, term }) => role !== last.role || term !== last.term);
  const since = before[same + 1]?.at ?? last.at;
  const starts = (traces[node] ?? []).filter(({ kind, mono }) => kind === "start" && mono <= from);
  return {
    node,
    role: last.role,
    term: last.term,
    since,
    committedAt: last.role === "leader" ? ownCommit(traces[node] ?? [], last.term, since) : null,
    restartedAt: starts.length > 1 ? (starts.at(-1)?.mono ?? null) : null,
    successor: highestLeader(traces, from, last.term),
  };
}

type Turn = { readonly at: number; readonly role: string; readonly term: number };

/** Picks the serving role from the roles that the node had during the operation, given in order. */
function servedAs(turns: readonly Turn[]): Turn | null {
  const isSame = (one: Turn, other: Turn) => one.role === other.role && one.term === other.term;
  const [first] = turns;
  if (first === undefined) return null;
  if (turns.every((turn) => isSame(turn, first))) return first;
  const led = turns.filter(({ role }) => role === "leader");
  const [leading] = led;
  return leading !== undefined && led.every((turn) => isSame(turn, leading)) ? leading : null;
}

function turnsOf(lines: readonly TraceLine[]): Turn[] {
  return lines.flatMap(({ kind, mono, term, role }) => {
    if (kind !== "role" && kind !== "start") return [];
    if (typeof term !== "number") return [];
    return [{ at: mono, role: typeof role === "string" ? role : "follower", term }];
  });
}

/** For each term that the node led, `lines` holds only the commit that is needed here. */
function ownCommit(lines: readonly TraceLine[], leads: number, since: number): number | null {
  const found = lines.find(
    ({ kind, mono, term }) => kind === "commit" && term === leads && mono >= since,
  );
  return found?.mono ?? null;
}

/** The earliest sign of the highest-term leader with a term above `above` that led before `at`. */
function highestLeader(traces: Traces, at: number, above: number): Serving["successor"] {
  const later = Object.entries(traces)
    .flatMap(([node, lines]) => leadersIn(node, lines))
    .filter(({ since, term }) => since <= at && term > above);
  return later.sort((a, b) => b.term - a.term || a.since - b.since)[0] ?? null;
}

/** The leaders that a node's trace shows: itself, and those that it followed, whose own traces may be missing. */
function leadersIn(
  node: string,
  lines: readonly TraceLine[],
): readonly NonNullable<Serving["successor"]>[] {
  return lines.flatMap(({ kind, mono, term, role, leader }) => {
    if (kind !== "role" && kind !== "status") return [];
    const led = role === "leader" ? node : leader;
    if (typeof led !== "string" || typeof term !== "number") return [];
    return [{ node: led, term, since: mono }];
  });
}

/** `whether n1 led a later term is unknown: the trace of n1 is missing`; empty where nothing is missing. */
export function gapClause(missing: readonly string[], node: string | null): string {
  if (missing.length === 0) return "";
  const names = missing.join(", ");
  const traces = missing.length === 1 ? `the trace of ${names} is` : `the traces of ${names} are`;
  return node !== null && missing.includes(node)
    ? `the role of ${node} is unknown because ${traces} missing`
    : `${missing.join(" or ")} may have led a later term, but ${traces} missing`;
}

/** For this long after its election, a leader is described as new. */
const freshNs = 2e9;

/** `was a deposed leader (term 4, n3 led term 5 since 11.2 s)`, which follows the node's name. */
export function servingClause({ role, term, since, successor }: Serving, at: number): string {
  if (role === "leader" && successor !== null) {
    const { node, term: current } = successor;
    return `was a deposed leader (term ${term}, ${node} led term ${current} since ${formatStart(successor.since)})`;
  }
  if (role !== "leader") return `was a ${role} (term ${term})`;
  return at - since < freshNs
    ? `had become leader of term ${term} ${atMoment(since)}`
    : `was the leader (term ${term})`;
}

/** Like `servingClause` for a leader that was not deposed, as an aside between commas. */
export function leaderAside({ term, since }: Serving, at: number): string {
  return at - since < freshNs
    ? `leader of term ${term} since ${formatStart(since)}`
    : `the leader of term ${term}`;
}

/** Whether the node believed that it was the leader while another node led a later term. */
export function isDeposed({ role, successor }: Serving): boolean {
  return role === "leader" && successor !== null;
}

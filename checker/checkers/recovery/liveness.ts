import { formatLimit, formatMs } from "../../base/plural.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import type { Checker, CheckOptions } from "../../contracts/checker.ts";
import { part, type ShownResult, withParts } from "../../contracts/parts.ts";
import type { Op } from "../../history/history.ts";
import { type CheckedValues, checkedLines, type LineOf } from "../../history/nemesis-lines.ts";
import { pairOperations } from "../../history/pairing.ts";
import { formatTime, silenceAt } from "../../history/unavailability.ts";
import { Stalls } from "../evidence/stalls.ts";

const withinMsDefault = 10_000;
const parts = [part("caught-up", "the catch-up of the replicas", "the replicas were not compared")];

/**
 * Checks that a core of the cluster (the nodes that were reconnected) serves requests again within a bound once it is
 * permanently healed.
 *
 * The nemesis line `liveness` in a run's last phase reports milliseconds since the core was healed, or null if the event did
 * not happen: `writtenMs` until a mutation was acknowledged, `caughtUpMs` until there was a leader and every live node had
 * applied its commits, and `tookMs` until the line was written. `missing` describes what was still awaited, and `others`
 * describes how the nodes outside the core were kept away. `heal` is `majority` if they were away from the end of the load.
 * With `idle`, `idleMs` is the time until the core had caught up without any request. `compared` is false if the nodes
 * report no log positions.
 * `deposed` describes how `leader`, which the whole core heard from in `term`, lost its leadership; an isolated node must not
 * cause that (Raft thesis §9.6). The verdict is `unknown` if the run ended before this line, or if a stall explains the delay.
 */
export const checker: Checker = {
  name: "liveness",
  summary: "a healed cluster elects a leader, accepts a write and catches up within a time limit",
  options: {
    withinMs: {
      type: "number",
      exclusiveMinimum: 0,
      default: withinMsDefault,
      description:
        "The time limit for every live node to catch up, counted from the final heal. Default: `10s`.",
    },
    heal: {
      type: "string",
      enum: ["all", "majority"],
      description:
        "Which nodes are reconnected when the load ends. With `majority`, only a majority is reconnected, and it must recover without the other nodes. Only the simulator supports `majority`. Default: `all`.",
    },
    idle: {
      type: "boolean",
      description:
        "Whether the nodes must elect a leader and catch up while no client sends requests, before the check sends its write. The nodes of a system file report no log positions, so they need only respond and have a leader. Default: `false`.",
    },
  },
  required: [],
  needsLiveness: true,
  parts: () => parts,
  check: (ops, options) => withParts(check(ops, options), parts),
};

function check(ops: readonly Op[], options: CheckOptions): ShownResult {
  pairOperations(ops);
  const withinMs = typeof options["withinMs"] === "number" ? options["withinMs"] : withinMsDefault;
  const line = checkedLines.named(ops, "liveness").at(-1);
  if (line === undefined) {
    return { verdict: "unknown", summary: "the run ended before the final heal", anomalies: [] };
  }
  const { core, writtenMs, caughtUpMs, deposed, heal, idleMs, compared } = line.value;
  const nodes = Array.isArray(core) ? core.join(", ") : "the cluster";
  const isMet = isWithin(writtenMs, withinMs) && isWithin(caughtUpMs, withinMs);
  const stats = { withinMs, writtenMs, caughtUpMs };
  if (isMet && typeof deposed !== "string") {
    if (options["heal"] === "majority" && heal !== "majority") {
      const summary = "`heal: majority` is set, but this run reconnected all nodes";
      return { verdict: "unknown", summary, anomalies: [], stats };
    }
    if (options["idle"] === true && idleMs === undefined) {
      const summary = "`idle` is set, but this run wrote before the nodes had to catch up";
      return { verdict: "unknown", summary, anomalies: [], stats };
    }
    const time = `${formatMs(Number(caughtUpMs))} (limit ${formatLimit(withinMs)})`;
    const summary =
      compared === false
        ? `accepted a write and responded in ${time}`
        : `${heal === "majority" ? `${nodes} alone ` : ""}caught up in ${time}`;
    const shown = { "caught-up": compared === false || !Array.isArray(core) ? 0 : core.length };
    return { verdict: "valid", summary, anomalies: [], stats, shown };
  }
  const { summary, ...seen } = isMet
    ? deposition(line, nodes)
    : missed(ops, line, { nodes, withinMs });
  const anomalies: Anomaly[] = [{ kind: "stuck", ...seen }];
  const excuse = new Stalls(ops).excuse({ fromNs: seen.since ?? 0, toNs: line.time }, withinMs);
  if (excuse) return { verdict: "unknown", summary: `${summary}, but ${excuse}`, anomalies, stats };
  return { verdict: "invalid", summary, anomalies, stats };
}

type Line = LineOf<CheckedValues, "liveness">;
/** The nodes that had to recover, and their deadline. */
type Demand = { readonly nodes: string; readonly withinMs: number };
type Finding = Omit<Anomaly, "kind"> & { readonly summary: string };

function deposition(line: Line, nodes: string): Finding {
  const { deposed, core, leader, term } = line.value;
  // Older histories have only the text description.
  const hasFields = typeof leader === "string" && typeof term === "number" && Array.isArray(core);
  return {
    ...(hasFields && { detail: { kind: "deposed", core, leader, term } }),
    time: line.time,
    related: [],
    // Without `detail`, reports recognize the anomaly by the older wording.
    expected: hasFields
      ? `the leader stays in office while all of ${nodes} can reach it${othersOf(line, " and ")}`
      : `the leader that all of ${nodes} heard leads on${othersOf(line, " while ")}`,
    observed: String(deposed),
    summary: `the leader was deposed although all of ${nodes} could reach it${othersOf(line, " (", ")")}: ${deposed}`,
  };
}

/** Reports either an outage that began before the heal, or what was missing after the heal. */
function missed(ops: readonly Op[], line: Line, { nodes, withinMs }: Demand): Finding {
  const { writtenMs, caughtUpMs, tookMs, missing, others, idleMs } = line.value;
  const since = line.time - (typeof tookMs === "number" ? tookMs : withinMs) * 1e6;
  const expected = `a leader, an acknowledged write and every live node caught up within ${formatLimit(withinMs)}${othersOf(line, " while ")}`;
  const away = typeof others === "string" ? { away: others } : {};
  const healed = `${nodes} had been healed at ${formatTime(since)}${othersOf(line, " (", ")")}`;
  const { last, next, startNs, text } = silenceAt(ops, line.index);
  // There may be no client requests between the end of the load and the heal.
  const hadRequests = ops.some(
    ({ process, type, time }) =>
      process !== "nemesis" && type === "invoke" && time > startNs && time < since,
  );
  if (typeof writtenMs !== "number" && idleMs !== null && hadRequests) {
    const related = [last, next].flatMap((operation) => operation?.index ?? []);
    const summary = `${text}, although ${healed}`;
    const detail = { kind: "silence", ...away } as const;
    return { since, related, expected, observed: text, summary, detail };
  }
  const observed =
    typeof missing === "string"
      ? `${missing}${idleMs === null ? " while no client sent requests" : ""}`
      : `catching up took ${formatMs(Math.ceil(Number(caughtUpMs) - withinMs))} too long`;
  const summary = `${formatLimit(withinMs)} after ${healed}, ${observed}`;
  const detail = { kind: "late", ...away } as const;
  return { since, time: line.time, related: [], expected, observed, summary, detail };
}

/** How the nodes outside the core were kept away, wrapped in `before` and `after`; empty if there were none. */
function othersOf(line: Line, before: string, after = ""): string {
  const { others } = line.value;
  return typeof others === "string" ? `${before}${others}${after}` : "";
}

function isWithin(ms: unknown, withinMs: number): boolean {
  return typeof ms === "number" && ms <= withinMs;
}

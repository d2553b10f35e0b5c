import type { Anomaly } from "porcupine-ts";
import type { TimeWindow } from "../../nodes/anomaly-windows.ts";
import { type FaultBand, heldDuring } from "../../nodes/fault-bands.ts";
import type { TraceLine } from "../../result.ts";
import { atMoment, formatMoment, formatStart, plural } from "../../wording/describe.ts";
import { absences } from "../nodes/absences.ts";
import type { Traces } from "../nodes/serving-role.ts";
import { detailOf } from "../older-results.ts";
import { likely, type Rule } from "./rules.ts";

// Names the Raft rule behind a liveness failure. `due` is the period in which the cluster had to serve requests and did not.
// `core` lists the nodes that could all hear the leader, and `bands` are the faults.

/** This many occurrences are not a coincidence. */
const oftenMin = 3;
/** A fault's effects can last this long after it is healed. */
const afterNs = 2e9;

type NodeLine = TraceLine & { readonly node: string };

/**
 * The rule that a stalled cluster violated, if the nodes' roles during the due period single one out. Otherwise null, because
 * leadership may have been fine and the cause may lie elsewhere, including in the clients.
 */
export function ruleOfStuck(
  anomaly: Anomaly,
  due: TimeWindow,
  { traces, bands = [] }: { readonly traces: Traces; readonly bands?: readonly FaultBand[] },
): Rule | null {
  const detail = detailOf(anomaly);
  if (detail?.kind === "deposed") return ruleOfDeposal(anomaly, traces);
  const lines = roleLines(traces).filter(({ mono }) => mono <= due.to);
  const away = detail?.kind === "silence" || detail?.kind === "late" ? detail.away : undefined;
  return ruleOfSplitVotes(lines, due) ?? ruleOfHeldUp(lines, due, { bands, away });
}

function ruleOfSplitVotes(lines: readonly NodeLine[], due: TimeWindow): Rule | null {
  const split = splitVotes(lines, due);
  if (split < oftenMin) return null;
  return likely(
    "election timeouts are randomized to prevent repeated split votes (Raft paper §5.2)",
    `several nodes were candidates in ${plural(split, "term")} ${during(due)}, and none won`,
  );
}

/** Detects leaders that sent nothing to reachable followers while another node was unable to respond. */
function ruleOfHeldUp(
  lines: readonly NodeLine[],
  due: TimeWindow,
  { bands, away }: { readonly bands: readonly FaultBand[]; readonly away: string | undefined },
): Rule | null {
  // A node that returned at the start of the period blocked nobody.
  const absent = absences(bands, { ...due, from: due.from + afterNs });
  const others = away ?? absent.map(({ clause }) => clause).join(", ");
  const lapses = lapsesOf(lines, due.from, bands);
  const unheard = unheardLeaders(lines, due.from, bands);
  if (Math.max(lapses, unheard) < oftenMin || others === "") return null;
  const silent =
    lapses < unheard
      ? `${plural(unheard, "leader")} won an election ${during(due)} but reached no follower`
      : `followers lost contact with their leader ${plural(lapses, "time")} ${during(due)} and regained it in the same term`;
  return likely(
    "a leader sends to all followers in parallel and retries, so an unavailable follower does not delay the others (Raft paper §5.1, §5.3)",
    `${silent}, while ${others}`,
  );
}

function during({ from, to }: TimeWindow): string {
  const until = to === Number.POSITIVE_INFINITY ? "onward" : `to ${formatMoment(to)}`;
  return `from ${formatStart(from)} ${until}`;
}

/** Returns null unless the traces show that a node outside the core ran against a leader that the core could hear. */
function ruleOfDeposal(anomaly: Anomaly, traces: Traces): Rule | null {
  const deposal = deposalOf(anomaly, traces);
  if (deposal === null || !deposal.isByOutsider) return null;
  return likely(
    "a partitioned node must not depose a working leader, which requires pre-vote and leader stickiness (Ongaro's thesis §4.2.3, §9.6)",
    deposal.clause,
  );
}

/** Who ran against a reachable leader and made it step down, and when. Null if no trace shows it. */
export function deposalOf(
  anomaly: Anomaly,
  traces: Traces,
): { readonly clause: string; readonly at: number; readonly isByOutsider: boolean } | null {
  const detail = detailOf(anomaly);
  if (detail?.kind !== "deposed") return null;
  const { core, leader, term } = detail;
  const later = roleLines(traces).filter((line) => Number(line.term) > term);
  const stood = later.find(({ role }) => role === "candidate");
  const gaveWay = later.find((line) => line.node === leader);
  if (stood === undefined || gaveWay === undefined || stood.mono > gaveWay.mono) return null;
  const clause = `${stood.node} started an election for term ${stood.term} ${atMoment(stood.mono, 3)}, and ${leader}, leader of term ${term}, stepped down ${atMoment(gaveWay.mono, 3)}`;
  return { clause, at: gaveWay.mono, isByOutsider: !core.includes(stood.node) };
}

/** The role lines of all nodes, in time order. */
function roleLines(traces: Traces): NodeLine[] {
  return Object.entries(traces)
    .flatMap(([node, own]) => own.map((line): NodeLine => ({ ...line, node })))
    .filter(({ kind }) => kind === "role")
    .sort((a, b) => a.mono - b.mono);
}

/** The number of terms with several candidates and no leader. */
function splitVotes(lines: readonly NodeLine[], { from }: TimeWindow): number {
  const candidates = new Map<TraceLine["term"], Set<string>>();
  for (const { node, role, term, mono } of lines) {
    if (role !== "candidate" || mono < from) continue;
    candidates.set(term, (candidates.get(term) ?? new Set()).add(node));
  }
  const won = new Set(lines.filter(({ role }) => role === "leader").map(({ term }) => term));
  return [...candidates].filter(([term, nodes]) => nodes.size > 1 && !won.has(term)).length;
}

/**
 * Counts how often a follower lost its leader and regained it in the same term, with no fault on either node. Each time, the
 * leader was still leading but had sent nothing.
 */
function lapsesOf(lines: readonly NodeLine[], from: number, bands: readonly FaultBand[]): number {
  const heard = new Map<string, NodeLine>();
  let lapses = 0;
  for (const line of lines) {
    const { node, term, leader, mono } = line;
    if (typeof leader !== "string" || leader === node) continue;
    const last = heard.get(node);
    const isAgain = last?.["leader"] === leader && last.term === term;
    if (isAgain && mono >= from && !isTouched([node, leader], mono, bands)) lapses += 1;
    heard.set(node, line);
  }
  return lapses;
}

/** Counts election winners, which a majority could reach, that nobody heard from although no fault affected them. */
function unheardLeaders(
  lines: readonly NodeLine[],
  from: number,
  bands: readonly FaultBand[],
): number {
  const heard = new Set(
    lines.flatMap(({ node, term, leader }) =>
      typeof leader === "string" && leader !== node ? [`${leader} ${term}`] : [],
    ),
  );
  const won = lines.filter(({ role, mono }) => role === "leader" && mono >= from);
  return won.filter(
    ({ node, term, mono }) => !heard.has(`${node} ${term}`) && !isTouched([node], mono, bands),
  ).length;
}

function isTouched(nodes: readonly string[], at: number, bands: readonly FaultBand[]): boolean {
  return bands.some((band) =>
    band.touched.some((effect) => {
      const held = heldDuring(band, effect);
      return nodes.includes(effect.node) && held.from <= at && held.to >= at - afterNs;
    }),
  );
}

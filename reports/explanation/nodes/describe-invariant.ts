import type { Anomaly } from "porcupine-ts";
import type { FaultBand } from "../../nodes/fault-bands.ts";
import { traitsOf } from "../../nodes/fault-traits.ts";
import type { AnomalyAnalysis } from "../anomaly-analysis.ts";
import { joinClauses } from "../join-clauses.ts";
import { detailOf } from "../older-results.ts";
import { invariantOf, recordClause, ruleOfInvariant } from "../raft/broken-invariant.ts";
import { likely, type Rule } from "../raft/rules.ts";
import type { Explained, RunFacts } from "../run-facts.ts";
import { duringBand, faultNear, heldEffects, type NearFault } from "./nearest-fault.ts";

// Builds the sentence for an anomaly inside a node: an invariant violation, a crash, a logged error or a failed restart. Each
// names the fault (`band`) that best explains it. The fault's `effect` is null if it did not affect the node in question.

/** Invariants that a node violates by losing state across a restart. */
const restartPromises: ReadonlySet<string> = new Set(["durability", "term-monotone"]);

/** Describes a violation inside the nodes, its time, the faults on the nodes that it names, and the rule. */
export function describeInvariantViolation(
  finding: AnomalyAnalysis,
  anomaly: Anomaly,
  facts: RunFacts,
): Explained {
  const { nodes = [], time = 0 } = anomaly;
  // State that was lost across a restart was lost when the node went down.
  const isRestart = restartPromises.has(invariantOf(anomaly)?.name ?? "");
  const down = isRestart ? lastDown(nodes, time, facts.bands) : null;
  const fault = down ?? faultAt(nodes, time, facts.bands);
  const text = ruleOfInvariant(anomaly);
  const rule: Rule | null =
    text === null ? null : { certainty: "proven", text, because: recordClause(anomaly) };
  return explained(finding, fault, rule);
}

/** Describes an unexpected exit and the earlier faults on that node. */
export function describeExit(
  finding: AnomalyAnalysis,
  anomaly: Anomaly,
  facts: RunFacts,
): Explained {
  const { nodes = [], time = 0 } = anomaly;
  const fault = lastDown(nodes, time, facts.bands) ?? faultAt(nodes, time, facts.bands);
  const detail = detailOf(anomaly);
  const [node = "the node"] = nodes;
  if (detail?.kind !== "exit") return explained(finding, fault, null);
  const { gap, isCorrupt } = detail;
  const because = `${node} could not recover from its files when it restarted`;
  if (gap === undefined) {
    const whole =
      "a node must write its persistent state to disk completely before it responds (Raft paper, figure 2)";
    return explained(finding, fault, isCorrupt ? likely(whole, because) : null);
  }
  const point =
    fault && traitsOf(fault.band.kind).armsAt === "point" ? (fault.band.shape ?? null) : null;
  const crashed = point === null ? "" : `, which had crashed ${point}`;
  const lost = `entries ${gap.from} to ${gap.to} are in neither the log nor the snapshot of ${node}${crashed}`;
  const text = `${lost}; ${finding.text}`;
  const order =
    "a node discards log entries only after the snapshot that replaces them is on disk (Raft paper §7)";
  return explained({ ...finding, text }, fault, likely(order, because));
}

/** Describes a log line and the nearest fault: one at that time, or otherwise the last one before it. */
export function describeLoggedError(
  finding: AnomalyAnalysis,
  { nodes = [], time }: Anomaly,
  { bands }: RunFacts,
): Explained {
  if (time === undefined) return explained(finding, null, null);
  const near = lastDown(nodes, time, bands) ?? faultAt(nodes, time, bands);
  const band = bands.findLast(({ from, effective }) => effective !== false && from <= time);
  return explained(finding, near ?? (band === undefined ? null : { band, effect: null }), null);
}

/** Describes a node that did not come back. The finding's text already names the fault. */
export function describeFailedRestart(
  finding: AnomalyAnalysis,
  { nodes: [node] = [], time = 0 }: Anomaly,
  { bands }: RunFacts,
): Explained {
  const fault = heldEffects(bands).findLast(
    ({ band, effect }) =>
      traitsOf(band.kind).cutsPower && effect.node === node && band.from <= time,
  );
  const sentence = joinClauses([finding.text]);
  return { ...finding, sentence, rule: null, serving: null, fault: fault ?? null };
}

function explained(
  finding: AnomalyAnalysis,
  fault: NearFault | null,
  rule: Rule | null,
): Explained {
  const broken = rule?.certainty === "proven" ? "violated rule" : "likely violated rule";
  const clauses = [
    finding.text,
    fault?.effect == null
      ? ""
      : `${fault.effect.node} ${fault.effect.clause} ${duringBand(fault.band, fault.effect)} (${nameOf(fault.band)})`,
    rule === null ? "" : `${broken}: ${rule.text}`,
    fault?.effect === null ? `${fault.band.label} was active ${duringBand(fault.band)}` : "",
  ];
  return { ...finding, sentence: joinClauses(clauses), rule, serving: null, fault };
}

/** `crash-point after-replace`, `disk full`. */
function nameOf({ kind, shape }: FaultBand): string {
  const { armsAt, breaksDisk } = traitsOf(kind);
  return (armsAt || breaksDisk) && shape != null ? `${kind} ${shape}` : kind;
}

/** The fault on the node that first showed the violation, or failing that on the nodes that it contradicts. */
function faultAt(
  nodes: readonly string[],
  time: number,
  bands: readonly FaultBand[],
): NearFault | null {
  const own = faultNear(nodes.slice(0, 1), time, time, bands);
  return own?.effect == null ? faultNear(nodes, time, time, bands) : own;
}

/** A node reveals lost state within this time after it starts. */
const startedNs = 2e9;

/** The latest downtime of any of the nodes, if it ended shortly before `time`. */
export function lastDown(
  nodes: readonly string[],
  time: number,
  bands: readonly FaultBand[],
): NearFault | null {
  const found = heldEffects(bands)
    .filter(({ effect }) => effect.state === "down" && nodes.includes(effect.node))
    .filter(({ held }) => held.from <= time && held.to >= time - startedNs)
    .sort((a, b) => a.held.from - b.held.from)
    .at(-1);
  return found === undefined ? null : { band: found.band, effect: found.effect };
}

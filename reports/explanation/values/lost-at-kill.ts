import { type FaultBand, heldDuring } from "../../nodes/fault-bands.ts";
import { holdsWithinNs } from "../../nodes/fault-holds.ts";
import { traitsOf } from "../../nodes/fault-traits.ts";
import type { PairedOperation } from "../../operations/operation.ts";
import { formatMoment, isRead } from "../../wording/describe.ts";
import type { AnomalyAnalysis } from "../anomaly-analysis.ts";
import type { NearFault } from "../nodes/nearest-fault.ts";
import type { RunFacts } from "../run-facts.ts";
import { valueWritten } from "./value-written.ts";
import { isSame, versionKnown } from "./versions.ts";

/**
 * Finds the kill in which the serving node lost its state for the key: it returned newer state before the kill, and older
 * state or nothing afterwards. If the client does not record the serving node, the kill must cover all nodes. Returns null
 * unless the history and the faults show all of this.
 */
export function lostAtKill(
  finding: AnomalyAnalysis,
  { lookup, bands, nodes = [] }: RunFacts,
): NearFault | null {
  const culprit =
    finding.culprit?.error === "ErrNoKey" ? readOfNothing(finding.culprit) : finding.culprit;
  if (culprit?.key == null || culprit.outcome !== "ok") return null;
  const { node, call } = culprit;
  const onKey = lookup.onKey(culprit.key);
  const own = onKey.filter(
    (other) => other.node === node && other.outcome === "ok" && (other.return ?? call) < call,
  );
  const lastNs = own
    .filter(knewMoreThan(culprit, onKey))
    .reduce((last, other) => Math.max(last, other.return ?? 0), Number.NEGATIVE_INFINITY);
  if (lastNs === Number.NEGATIVE_INFINITY) return null;
  for (const band of bands) {
    const effects = (node === null ? nodes : [node]).map((asked) =>
      band.touched.find((one) => one.node === asked && one.state === "down"),
    );
    const [effect] = effects;
    if (!traitsOf(band.kind).killsProcess || band.effective !== true) continue;
    if (effect === undefined || effects.includes(undefined)) continue;
    if (lastNs > (band.stoppedAt ?? band.from) + holdsWithinNs || call < band.to) continue;
    // The data may have been lost at an earlier failover, long before a read showed it.
    const isFirst = !bands.some(
      (other) => other.from < band.from && other.to > lastNs && mayLoseState(other, nodes),
    );
    const hasCommand = bands.some(
      ({ kind, from, to }) => traitsOf(kind).runsCommand && to > lastNs && from < call,
    );
    return isFirst && !hasCommand ? { band, effect } : null;
  }
  return null;
}

/** State can be lost in a restart, or in a failover, which a single node does not have. */
export function mayLoseState({ effective, touched }: FaultBand, nodes: readonly string[]): boolean {
  const states = [
    "down",
    "upgraded",
    "low memory",
    ...(nodes.length === 1 ? [] : ["cut", "paused"]),
  ];
  return effective === true && touched.some(({ state }) => states.includes(state));
}

/** Converts a "no such key" error into the equivalent read. */
function readOfNothing(refused: PairedOperation): PairedOperation {
  return { ...refused, f: "get", outcome: "ok", output: { value: null, version: 0 } };
}

/** `n2 had been killed at 9.1 s and started again at 12.0 s, and knew less of the key than before`. */
export function killClause({ band, effect }: NearFault, { culprit }: AnomalyAnalysis): string {
  if (effect === null) return "";
  const { from, to } = heldDuring(band, effect);
  const [killed, started] = [from, to].map((at) => formatMoment(at, 1));
  const point = band.stoppedAt !== undefined && band.shape ? ` ${band.shape}` : "";
  const down = band.touched.filter(({ state }) => state === "down").map(({ node }) => node);
  const isShared = down.length > 1;
  if (isShared && culprit?.node !== null)
    return `${down.join(", ")} had been killed${point} at ${killed}, and ${effect.node} restarted at ${started} with an older state of the key`;
  return `${isShared ? "all nodes" : effect.node} had been killed${point} at ${killed} and restarted at ${started} with an older state of the key`;
}

/** Returns a test of whether a response shows newer state than the response to `later`. It runs for every operation on the key. */
function knewMoreThan(
  later: PairedOperation,
  onKey: readonly PairedOperation[],
): (earlier: PairedOperation) => boolean {
  const version = isRead(later) ? versionKnown(later) : versionKnown(later) - 1;
  if (version >= 0) return (earlier) => versionKnown(earlier) > version;
  if (!isRead(later)) return () => false;
  const { output } = later;
  if (Array.isArray(output)) {
    const known = new Set(output.map((one) => JSON.stringify(one)));
    return (earlier) => elementsOf(earlier).some((one) => !known.has(JSON.stringify(one)));
  }
  const isEmpty = (value: unknown): boolean => value === null || value === "";
  if (isEmpty(output)) return (earlier) => !isEmpty(stateOf(earlier));
  // The state is older if its write ended before the other state was seen.
  const writer = onKey.find((write) => !isRead(write) && isSame(stateOf(write), output));
  const writtenNs = writer?.outcome === "ok" ? (writer.return ?? Infinity) : Infinity;
  return (earlier) => writtenNs <= earlier.call && !isSame(stateOf(earlier), output);
}

/** The key's state after the operation. */
function stateOf(operation: PairedOperation): unknown {
  return isRead(operation) ? operation.output : valueWritten(operation);
}

function elementsOf(operation: PairedOperation): readonly unknown[] {
  const { input, output } = operation;
  if (!isRead(operation)) return [input];
  return Array.isArray(output) ? output : [];
}

import type { Op } from "porcupine-ts";
import { claimsOf } from "../claims/claims-of.ts";
import { untestedInWords } from "../claims/word-claims.ts";
import { faultBands } from "../nodes/fault-bands.ts";
import { asFelt, type Lives } from "../nodes/fault-holds.ts";
import { reportedRoles } from "../nodes/reported-roles.ts";
import { structureOf } from "../operations/load-structure.ts";
import { locatorFor } from "../operations/locate.ts";
import type { OperationTable } from "../operations/operation-table.ts";
import { type Attempts, attemptsIn } from "../operations/request-attempts.ts";
import { tableOf } from "../operations/table-builder.ts";
import type { CheckerResult, FaultResult, RunResult } from "../result.ts";
import { checkName, phaseOf } from "../wording/check-name.ts";
import { plural, printable, withClients } from "../wording/describe.ts";
import { describeLoad, describeOutcomes } from "../wording/load.ts";
import type { ClusterShape } from "../wording/node-list.ts";
import { overloadSentence } from "../wording/overload.ts";
import { suspectClause } from "../wording/suspect.ts";
import { lookupOf } from "./anomaly-analysis.ts";
import { headlineOf } from "./anomaly-classes.ts";
import {
  anomalyKeys,
  dataSoundIn,
  describeAnomaly,
  insideOf,
  keyOf,
  raftHeldIn,
} from "./anomaly-sentence.ts";
import { headOf } from "./by-checker/explain-by-checker.ts";
import { isOfTrials } from "./by-checker/trial-view.ts";
import { describeCounts } from "./class-counts.ts";
import { missingTraces } from "./missing-evidence.ts";
import { type Crash, crashesOf, describeCrash } from "./nodes/crashes.ts";
import { shardsOf } from "./nodes/electorate.ts";
import { isOfRestarts } from "./nodes/node-checks.ts";
import type { Traces } from "./nodes/serving-role.ts";
import { withoutRepeats } from "./older-results.ts";
import { worstAnomaly, worstCheck } from "./ranking.ts";
import type { RunFacts } from "./run-facts.ts";
import { keysClause, totalsAside } from "./totals.ts";

/** The inputs of the summary: a result without its `sentence`, and the history. */
export type SentencePieces = ResultPieces &
  ClusterShape & {
    readonly ops: readonly Op[];
    /** Built from `ops` if absent. */
    readonly table?: OperationTable;
    /** Extracted from `ops` if absent. */
    readonly copies?: Attempts;
    /** The nodes' role and start lines. If absent, no role is named. */
    readonly traces?: Traces;
    /** When each node was up. If absent, faults are reported with their requested times. */
    readonly lives?: Lives;
    readonly clockErrorNs?: number;
    /** All nodes of the run, for detecting missing traces. */
    readonly nodes?: readonly string[];
  };

type ResultPieces = Pick<
  RunResult,
  "verdict" | "checks" | "faults" | "vacuous" | "operations" | "durationMs" | "environment"
> &
  Partial<Pick<RunResult, "loadMs" | "claims" | "exercised" | "overload" | "emptied">>;

/** A run's one-line summary. It names the anomaly, client, key, values, times and fault, or gives the statistics. */
export function sentenceFor(pieces: SentencePieces): string {
  return sentenceOf(pieces, () => {
    const { ops, checks, faults, nodes = [], traces = {}, lives = {} } = pieces;
    const table = pieces.table ?? tableOf(ops);
    const endNs = ops.at(-1)?.time ?? 0;
    return {
      lookup: lookupOf(table, locatorFor(ops, pieces)),
      bands: asFelt(faultBands(faults, endNs, pieces), { table, lives, endNs }),
      traces,
      groups: structureOf(ops).groups,
      reportedRoles: reportedRoles(ops),
      exercised: pieces.exercised,
      clockErrorNs: pieces.clockErrorNs ?? 0,
      nodes,
      missing: missingTraces(nodes, traces),
      inside: insideOf(checks),
      raftHeld: raftHeldIn(checks),
      isDataSound: dataSoundIn(checks),
      copies: pieces.copies ?? attemptsIn(ops, anomalyKeys(checks)),
    };
  });
}

/** Like `sentenceFor`, for a stored run. It calls `facts` only if something is wrong. */
export function sentenceOf(pieces: ResultPieces, facts: () => RunFacts): string {
  const first = pieces.overload?.isCause ? `${overloadSentence(pieces.overload)} ` : "";
  return printable(first + summaryOf(pieces, facts));
}

function summaryOf(pieces: ResultPieces, facts: () => RunFacts): string {
  switch (pieces.verdict) {
    case "invalid":
      return [invalidSentence(pieces, facts), ...describeEmptied(pieces)].join(" ");
    case "unknown":
      return `Inconclusive: ${unknownReason(pieces)}`;
    case "vacuous":
      return vacuousSentence(pieces);
    case "valid":
      return validSentence(pieces);
  }
}

/** Data in a temporary volume is a true finding, but its cause is in the manifests. */
export function describeEmptied({ emptied }: Pick<RunResult, "emptied">): string[] {
  if (emptied === undefined) return [];
  const nodes = emptied.map(({ node }) => node).join(", ");
  const paths = printable([...new Set(emptied.flatMap((one) => one.paths))].join(", "));
  return [
    `Whitewater replaced pods (${nodes}), which emptied their temporary volumes: ${paths}. If one holds data, move it to a volume claim, or name it in \`data\` to keep the pods.`,
  ];
}

/** The summary of a pass. It names the claims that the verdict does not cover. */
export function validSentence(pieces: ResultPieces): string {
  const explored = pieces.checks
    .filter(isOfTrials)
    .map(({ summary }) => summary)
    .join(". ");
  const figures = explored
    ? [`No anomalies: ${explored}`]
    : [
        `No anomalies in ${describeLoad(pieces)} (${describeOutcomes(pieces.operations)})`,
        faultFigures(pieces.faults),
      ];
  const sentences = [...figures, ...untestedInWords(claimsOf(pieces))];
  return printable(`${sentences.filter((sentence) => sentence !== "").join(". ")}.`);
}

function faultFigures(faults: readonly FaultResult[]): string {
  const effective = faults.filter((fault) => fault.effective === true);
  if (effective.length === 0) return "No faults were injected";
  const kinds = [...new Set(effective.map(({ fault, display }) => display?.name ?? fault))].sort();
  return `${plural(effective.length, "fault")} took effect (${kinds.join(", ")})`;
}

function vacuousSentence(pieces: ResultPieces): string {
  const [first, ...rest] = pieces.vacuous;
  if (first === undefined) return "Not a pass: a required claim was not tested.";
  const more = rest.length === 0 ? "" : ` (and ${plural(rest.length, "more reason")})`;
  return `Not a pass: ${withoutStop(first)}${more}.`;
}

function unknownReason(pieces: ResultPieces): string {
  const check = pieces.checks.find(({ verdict }) => verdict === "unknown");
  if (check !== undefined)
    return `${checkName(check)}: ${withoutStop(withClients(check.summary))}.`;
  const claim = pieces.claims?.find((one) => one.status === "undecided");
  if (claim?.status === "undecided") return `${withoutStop(claim.reason)}.`;
  return `${withoutStop(pieces.environment[0] ?? "no check reached a verdict")}.`;
}

/** The anomaly's name, its extent, one example, then the rest of the finding. No length limit drops a crash. */
function invalidSentence({ checks, faults }: ResultPieces, facts: () => RunFacts): string {
  const check = worstCheck(checks);
  if (check === undefined) return "A check failed.";
  const phase = phaseOf(check);
  const { extent, others } = describeCounts(check, checks);
  const clauses = [
    (phase === null ? "" : `In phase ${phase}: `) + withoutStop(exampleOf(check, extent, facts)),
    checks.some(({ checker }) => checker === "warm-up")
      ? "this happened in the warm-up, so either the check is wrong or the bug needs no fault"
      : suspectClause(check.attribution, faultBands(faults, 0)),
    others,
    keysClause(checks),
    otherCrashes(checks).map(describeCrash).join(", "),
    otherFailedRestarts(checks, check),
  ];
  return `${clauses.filter((clause) => clause !== "").join("; ")}.`;
}

function otherFailedRestarts(checks: readonly CheckerResult[], leading: CheckerResult): string {
  const check = checks.find(isOfRestarts);
  const failed = check?.anomalies.slice(check === leading ? 1 : 0) ?? [];
  const nodes = failed.flatMap(({ nodes = [] }) => nodes);
  return nodes.length === 0
    ? ""
    : `${nodes.join(", ")} ${check === leading ? "also " : ""}failed to restart`;
}

function exampleOf(check: CheckerResult, extent: string, facts: () => RunFacts): string {
  const anomaly = worstAnomaly(check);
  if (anomaly === undefined)
    return withoutRepeats(withoutStop(withClients(check.summary))) + totalsAside(extent);
  const explained = describeAnomaly(check, anomaly, facts());
  const { title } = headOf(explained.class, anomaly.isolation, anomaly.nodes);
  const shards = shardsOf(explained);
  const headline = headlineOf(title, keyOf(anomaly, explained), explained.after, shards);
  return `${headline}${totalsAside(extent, shards)}: ${explained.sentence}`;
}

/** The crashes that the summary's example does not describe or count. */
export function otherCrashes(checks: readonly CheckerResult[]): Crash[] {
  const leading = worstCheck(checks);
  const isExample = leading?.anomalies[0]?.kind === "gave-up" && !isOfRestarts(leading);
  return crashesOf(checks).filter(({ count }, place) => !isExample || place > 0 || count > 1);
}

function withoutStop(sentence: string): string {
  return sentence.replace(/\.\s*$/, "");
}

import type { Anomaly } from "porcupine-ts";
import type { TimeWindow } from "../../nodes/anomaly-windows.ts";
import { reportsAt } from "../../nodes/reported-roles.ts";
import type { PairedOperation } from "../../operations/operation.ts";
import { formatMoment } from "../../wording/describe.ts";
import { describeReports } from "../../wording/outage.ts";
import {
  type AnomalyAnalysis,
  type Case,
  type Explanation,
  endOf,
  type Lookup,
  named,
  outcomeOf,
} from "../anomaly-analysis.ts";
import { joinClauses } from "../join-clauses.ts";
import { inWords } from "../model-texts.ts";
import { insideClause } from "../raft/broken-invariant.ts";
import { ruleOf } from "../raft/rules.ts";
import { deposalOf, ruleOfStuck } from "../raft/stuck-rule.ts";
import type { Explained, RunFacts } from "../run-facts.ts";
import { absences } from "./absences.ts";

// Explains a liveness failure. The culprit is the first request that waited for the stalled cluster, and the rival is the last
// success before the stall. `bands` are the faults, and `inside` is an invariant violation in the nodes' traces.

/** Explains a cluster that did not recover: when it stalled, and the first operation that waited for it. */
export function explainStuck({ anomaly, culprit, lookup }: Case): Explanation | null {
  if (anomaly.kind !== "stuck" || anomaly.observed === undefined) return null;
  const since = formatMoment(anomaly.since ?? culprit.call);
  const waited = `a later request, ${named(culprit)}, ${outcomeOf(culprit)}`;
  const text = `${inWords(anomaly.observed)}, although enough nodes were available from ${since}; ${waited}`;
  return { class: "stuck", text, rival: lastServed(anomaly, lookup) };
}

/** The last operation that was acknowledged before the cluster stalled, or null if unknown. */
export function lastServed(
  { since = 0, related }: Anomaly,
  lookup: Lookup,
): PairedOperation | null {
  const served = related.flatMap((index) => lookup.at(index) ?? []);
  return served.find((operation) => endOf(operation) <= since) ?? null;
}

/** Outages within this time of the start of a stall are reported with it. */
const beginsNs = 1e9;
/** An outage that lasted until this shortly before the majority returned is what delayed it. */
const backNs = 0.1e9;

/** Describes a stalled cluster, the nodes that were out when it stalled, and the rule that the roles suggest. */
export function describeStall(
  finding: AnomalyAnalysis,
  anomaly: Anomaly,
  facts: RunFacts,
): Explained {
  const { traces, bands, inside, lookup } = facts;
  const { culprit, rival } = finding;
  const deposal = deposalOf(anomaly, traces);
  const from = rival === null ? null : endOf(rival);
  const { since } = anomaly;
  const kept = since === undefined ? [] : absences(bands, { from: since - backNs, to: since });
  const begun = from === null ? [] : absences(bands, { from, to: from + beginsNs });
  const away = kept.length > 0 ? kept : begun;
  const due = dueDuring(anomaly, culprit, lookup);
  const said = describeReports(
    reportsAt(facts.reportedRoles ?? new Map(), (due.from + due.to) / 2, culprit?.shard),
  );
  const clauses = [
    finding.text,
    // Traces say more.
    said && Object.keys(traces).length === 0 ? `meanwhile, ${said}` : "",
    deposal?.clause ?? "",
    away.map(({ clause }) => clause).join(", "),
    inside === null || culprit === null ? "" : insideClause(inside, rival ?? culprit),
  ];
  const rule = inside === null ? ruleOfStuck(anomaly, due, facts) : ruleOf(finding, null, facts);
  const at = deposal === null ? {} : { at: deposal.at };
  const fault = away[0] ?? null;
  return { ...finding, sentence: joinClauses(clauses), rule, serving: null, fault, ...at };
}

/** The period in which the cluster had to serve requests and did not. */
function dueDuring(
  { since, time = Number.POSITIVE_INFINITY, related }: Anomaly,
  culprit: PairedOperation | null,
  lookup: Lookup,
): TimeWindow {
  const from = since ?? culprit?.call ?? 0;
  const ends = related.flatMap((index) => lookup.at(index) ?? []).map(endOf);
  return { from, to: Math.min(time, ...ends.filter((end) => end > from)) };
}

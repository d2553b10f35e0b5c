// Checks two rules of Raft from the nodes' own reports: a term has at most one leader, and a node's term never decreases.
// Terms are compared only within one shard, and only while the data that stores them is intact.

import type { Anomaly, Op } from "porcupine-ts";
import { electorateName, storyOf } from "porcupine-ts/internal";
import { type FaultRecord, faultLines } from "../../../../nemesis/verdict/fault-records.ts";
import { groupBy } from "../../../../reports/group-by.ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { formatMoment, plural, printable } from "../../../../reports/wording/describe.ts";
import { type RunValues, runLines } from "../../../../workloads/src/clients/run-lines.ts";
import { damagedNodes } from "./failed-restarts.ts";

type Report = RunValues["term"] & { readonly time: number };

/** How soon a leader must correct its term. */
const correctionNsMax = 5e9;

const noTerms =
  "no ready node reported a term twice in a row. Check `term` in the `leader` request, or remove `durableTerms`";

export function checkTerms(ops: readonly Op[], records: readonly FaultRecord[]): CheckerResult {
  const reports = runLines.named(ops, "term").map(({ time, value }) => ({ ...value, time }));
  const roles = faultLines.named(ops, "role");
  const departures = roles.filter(({ value }) => value.role === "none");
  const hasLeftShard = (first: Report, { time: untilNs }: Report): boolean =>
    departures.some(
      ({ time, value }) =>
        memberOf(value) === memberOf(first) && first.time < time && time < untilNs,
    );
  const rivalsIn = (leaders: readonly Report[]): [Report, Report][] =>
    pairsIn(
      leaders,
      (one) => `${electorateName(one)} ${one.term}`,
      (first, next) => first.node !== next.node && keptVotes(next, reports, records),
    );
  const leaders = reports.filter((one) => one.role === "leader");
  const rivals = rivalsIn(leaders.filter((one) => !mayLag(one, roles)));
  const setbacks = pairsIn(
    reports,
    memberOf,
    (first, next) =>
      next.term < first.term && !hasLeftShard(first, next) && keptData(first, next, records),
  );
  const anomalies = [...rivals.map(twoLeaders), ...setbacks.map(termWentBack)];
  const result = { checker: "terms", anomalies, tookMs: 0 };
  if (anomalies[0]) return { ...result, verdict: "invalid", summary: String(anomalies[0].reason) };
  if (reports.length === 0) return { ...result, verdict: "vacuous", summary: noTerms };
  const terms = new Set(reports.map((one) => `${electorateName(one)} ${one.term}`));
  const lagging = rivalsIn(leaders).length;
  const excused = lagging
    ? `. In ${plural(lagging, "term")}, a second leader did not count, because it may have reported its term late`
    : "";
  const summary = `${plural(terms.size, "term")}: none had two leaders, and none went back${excused}`;
  return { ...result, verdict: "valid", summary };
}

/** A store may publish a new leader's term late. A follower then has a later term already, or the leader soon corrects its own. */
function mayLag(leader: Report, roles: ReturnType<typeof faultLines.named<"role">>): boolean {
  const own = roles.filter(({ value }) => electorateName(value) === electorateName(leader));
  const before = own.filter(({ time }) => time < leader.time);
  // A role is recorded only when it changes, so each node's last line still holds.
  const standing = new Map(before.map(({ value }) => [value.node, value]));
  const next = own.find(({ time, value }) => time > leader.time && value.node === leader.node);
  const correction = next && next.time - leader.time < correctionNsMax ? [next.value] : [];
  return [
    ...standing.values().filter(({ role }) => role === "follower"),
    ...correction.filter(({ role }) => role === "leader"),
  ].some(({ term }) => Number(term) > leader.term);
}

function memberOf(report: Omit<Report, "time" | "term">): string {
  return `${report.node} ${electorateName(report)}`;
}

/** In each group, the first report that contradicts an earlier one, and the latest such earlier one. */
function pairsIn(
  reports: readonly Report[],
  groupOf: (report: Report) => string,
  contradict: (first: Report, next: Report) => boolean,
): [Report, Report][] {
  return groupBy(reports, groupOf).flatMap((own): [Report, Report][] => {
    for (const [at, next] of own.entries()) {
      const first = own.slice(0, at).findLast((one) => contradict(one, next));
      if (first !== undefined) return [[first, next]];
    }
    return [];
  });
}

/** A node that has lost its data may vote twice in a term, unless that term began later. An earlier term's leader shows that. */
function keptVotes(
  leader: Report,
  reports: readonly Report[],
  records: readonly FaultRecord[],
): boolean {
  const earlier = reports.findLast(
    (one) =>
      one.role === "leader" &&
      one.term < leader.term &&
      electorateName(one) === electorateName(leader),
  );
  return !records.some(
    (record) =>
      damagedNodes([record], leader.time).size > 0 &&
      (record.healedAt ?? Infinity) > (earlier?.time ?? 0),
  );
}

/** A node that joins again starts empty, and one with a slow or failing disk may not have stored its term yet. */
function keptData({ node, time }: Report, next: Report, records: readonly FaultRecord[]): boolean {
  return !records.some((record) => {
    const { effect, targets, injectedAt, healedAt } = record;
    const { disks = [], joined } = effect;
    const touched = [
      ...damagedNodes([record]),
      ...disks,
      ...(joined ? [...joined, ...targets] : []),
    ];
    const overlaps = (injectedAt ?? Infinity) <= next.time && time <= (healedAt ?? Infinity);
    return overlaps && touched.includes(node);
  });
}

function twoLeaders([first, next]: [Report, Report]): Anomaly {
  const times = `at ${formatMoment(first.time, 1)} and at ${formatMoment(next.time, 1)}`;
  const reason = `${first.node} and ${next.node} both led term ${first.term}${placeOf(first)}, ${times}`;
  return anomalyOf("two-leaders", reason, first, next);
}

function termWentBack([first, next]: [Report, Report]): Anomaly {
  const termAt = ({ term, time }: Report): string => `${term} at ${formatMoment(time, 1)}`;
  const reason = `the term of ${first.node}${placeOf(first)} fell from ${termAt(first)} to ${termAt(next)}`;
  return anomalyOf("backward-term", reason, first, next);
}

function placeOf({ shard, group }: Report): string {
  return shard === undefined ? (group ? ` in ${group}` : "") : ` in shard ${shard}`;
}

function anomalyOf(name: string, reason: string, first: Report, next: Report): Anomaly {
  const eventOf = ({ node, time, role, term }: Report) => ({
    who: node,
    time,
    text: `${role} in term ${term}`,
  });
  return {
    kind: "custom",
    class: name,
    related: [],
    time: next.time,
    nodes: [...new Set([first.node, next.node])],
    reason: printable(reason),
    story: storyOf("What the nodes reported", [
      eventOf(first),
      { ...eventOf(next), mark: "wrong" },
    ]),
  };
}

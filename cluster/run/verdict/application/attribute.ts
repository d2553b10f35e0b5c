import type { Anomaly } from "porcupine-ts";
import type { Attribution, FailedCall, Place } from "../../../../reports/application-result.ts";
import { groupBy } from "../../../../reports/group-by.ts";
import type { OperationTable } from "../../../../reports/operations/operation-table.ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { describeCall, describeResult } from "../../../../reports/wording/describe.ts";
import { placeName } from "../../../../reports/wording/node-list.ts";
import { labelOf } from "../../../interfaces/topology.ts";
import { type ApplicationRun, type LogSearch, logSearch } from "./call-logs.ts";
import { observedEdges, placesOf } from "./coverage.ts";
import {
  type Call,
  callsIn,
  type Failure,
  failuresIn,
  finalStreak,
  objectOf,
  outageAt,
} from "./failed-calls.ts";

// Finds the edge or service whose faults coincide best with the failures of a check. Each failure votes for the faults near
// it, and a closer fault gets more weight.

type Period = { readonly from: number; readonly to: number };
type Window = Period & { readonly id: string; readonly place: Place; readonly silences: boolean };
type Vote = { readonly call: Call; readonly window?: Window | undefined };
type Blame = Omit<Attribution, "calls" | "failed"> & { readonly votes: readonly Vote[] };

/** The time in which the weight of a fault halves. */
const halfLifeNs = 0.4e9;
/** This excludes a fault that began 2 s after a call, or ended 1.2 s before it. */
const weightMin = 1 / 32;
/** Almost every call is near some fault, so one distant fault makes no suspect. */
const scoreMin = 1 / 8;
const examplesMax = 5;

/** Adds the attribution to each failed check of an application. */
export function attributed(
  checks: readonly CheckerResult[],
  run: ApplicationRun,
  table: OperationTable,
): readonly CheckerResult[] {
  const { topology, load } = run;
  if (topology.application === undefined) return checks;
  const [calls, edges] = [callsIn(load.ops), observedEdges(load)];
  const windows = load.records.flatMap((record): Window[] => {
    const { id, injectedAt: from, healedAt, effective, missed } = record;
    if (from === null || effective === false || missed !== undefined) return [];
    const silences = edges.some(({ silentAfter }) => silentAfter === id);
    const window = { id, from, to: healedAt ?? Number.POSITIVE_INFINITY, silences };
    return placesOf(record, topology, edges).map((place) => ({ ...window, place }));
  });
  const logsOf = logSearch(run);
  return checks.map((check) => {
    if (check.verdict !== "invalid" || check.anomalies.length === 0) return check;
    // A partition acts on several places at once, so the service with the anomaly breaks the tie.
    const service = labelOf(topology.roles, check.anomalies[0]?.nodes?.[0] ?? "") ?? "";
    const own = windows.filter(({ place }) => Object.values(place).includes(service));
    const { votes, ...found } = blame(check, calls, [...new Set([...own, ...windows])]);
    const typical = found.suspect === null ? votes : votes.slice(0, found.places[0]?.calls);
    const [anomaly, vote] = sharedExample(check.anomalies, typical, calls);
    const examples = withFirst(vote, votes).slice(0, examplesMax);
    const shown = examples.map((one) => example(one, table, logsOf));
    const attribution = { ...found, failed: votes.length, calls: shown };
    return { ...check, anomalies: withFirst(anomaly, check.anomalies), attribution };
  });
}

/** An anomaly and a vote about the same call, so that a report has one example. The class stays, because it names the finding. */
function sharedExample(anomalies: readonly Anomaly[], votes: readonly Vote[], calls: Call[]) {
  for (const anomaly of anomalies.filter((one) => one.class === anomalies[0]?.class)) {
    const own = calls.find(({ op }) => op.index === anomaly.operation);
    const vote = own && votes.find(({ call }) => objectOf(call) === objectOf(own));
    if (vote !== undefined) return [anomaly, vote] as const;
  }
  return [];
}

function withFirst<Item>(first: Item | undefined, all: readonly Item[]): Item[] {
  return [...new Set(first === undefined ? all : [first, ...all])];
}

function blame(check: CheckerResult, calls: Call[], windows: readonly Window[]): Blame {
  const { kind, since, time, detail, nodes } = check.anomalies[0] ?? {};
  const single = (basis: Blame["basis"], window?: Window, failures: Failure[] = []): Blame => ({
    basis,
    suspect: window?.place ?? null,
    faults: window ? [window.id] : [],
    places: window ? [{ place: window.place, calls: failures.length }] : [],
    votes: failures.map(([call]) => ({ call, window })),
  });
  const begunBy = (ns: number) => windows.filter(({ from }) => from <= ns);
  if (time !== undefined && ["exit", "log", "assertion"].includes(detail?.kind ?? ""))
    return single("event", closest({ from: time, to: time }, begunBy(time)));
  const isOutage = kind === "stuck" && since !== undefined;
  const atNodes = calls.filter(({ node }) => node === undefined || (nodes?.includes(node) ?? true));
  const failures = isOutage ? outageAt(since, atNodes) : failuresIn(check, calls);
  const streak = isOutage ? failures : finalStreak(failures, calls);
  const silencing = windows.filter(({ silences }) => silences);
  const first = streak[0]?.[0];
  if (first !== undefined) {
    // A request that failed cannot have been hit by a later fault, but the work after an acknowledgement can.
    const later = isOutage ? undefined : silencing.find(({ from }) => from > first.to);
    const window =
      closest(first, silencing) ?? later ?? closest(first, isOutage ? begunBy(first.to) : windows);
    if (window !== undefined || silencing.length === 0) return single("onset", window, streak);
  } else if (failures.length > 0) return rank(failures, windows);
  if (windows.length === 0) return single("event");
  return single(silencing.length > 0 ? "silence" : "none", silencing[0], streak);
}

/** A later fault can hit the work that a call left in a queue. An earlier one is less likely, but can leave a broken connection. */
function weightOf(call: Period, fault: Period): number {
  const weight =
    fault.to < call.from
      ? 0.25 * 0.5 ** ((call.from - fault.to) / halfLifeNs)
      : 0.5 ** (Math.max(0, fault.from - call.to) / halfLifeNs);
  return weight < weightMin ? 0 : weight;
}

function closest(call: Period, windows: readonly Window[]): Window | undefined {
  const near = windows.filter((window) => weightOf(call, window) > 0);
  return near.sort((a, b) => weightOf(call, b) - weightOf(call, a))[0];
}

function rank(failures: readonly Failure[], windows: readonly Window[]): Blame {
  const scores = new Map<string, number>();
  const ballots = failures.map((failure) => {
    const options = groupBy(optionsOf(failure, windows), ({ name }) => name).map(([best]) => best);
    for (const { name, weight } of options) scores.set(name, (scores.get(name) ?? 0) + weight);
    return { call: failure[0], options };
  });
  const scoreOf = ({ window }: Vote) => (window && scores.get(placeName(window.place))) ?? 0;
  // Between two nearby faults, the other failures decide.
  const votes = ballots.map(
    ({ call, options }): Vote =>
      options
        .filter((one) => scoreOf(one) >= scoreMin)
        .sort((a, b) => b.weight * scoreOf(b) - a.weight * scoreOf(a))[0] ?? { call },
  );
  const isMostlyQuiet = votes.filter(({ window }) => !window).length * 2 > votes.length;
  const rankOf = ([vote]: [Vote, ...Vote[]]) =>
    isMostlyQuiet && !vote.window ? Number.POSITIVE_INFINITY : scoreOf(vote);
  const groups = groupBy(votes, ({ window }) => window && placeName(window.place));
  const [top = []] = groups.sort((a, b) => rankOf(b) - rankOf(a));
  return {
    basis: "calls",
    suspect: top[0]?.window?.place ?? null,
    faults: [...new Set(top.flatMap(({ window }) => window?.id ?? []))],
    places: groups.flatMap((all) =>
      all[0].window ? { place: all[0].window.place, calls: all.length } : [],
    ),
    votes: groups.flat(),
  };
}

/** The faults near a failure, the closest first. The call that introduced a value counts more than those that reuse it. */
function optionsOf(failure: Failure, windows: readonly Window[]) {
  const options = failure.flatMap((call, position) =>
    windows.flatMap((window) => {
      const weight = weightOf(call, window) * (position === 0 ? 1 : 0.5);
      return weight > 0 ? { call, window, weight, name: placeName(window.place) } : [];
    }),
  );
  return options.sort((a, b) => b.weight - a.weight);
}

function example({ call, window }: Vote, table: OperationTable, logsOf: LogSearch): FailedCall {
  const operation = table.find(call.op.index);
  return {
    index: call.op.index,
    at: call.from,
    text: operation ? `${describeCall(operation)} → ${describeResult(operation)}` : call.op.f,
    fault: window?.id ?? null,
    ...logsOf(call),
  };
}

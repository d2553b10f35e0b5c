import type { Anomaly } from "porcupine-ts";
import { type CheckedLog, countedAs } from "porcupine-ts/internal";
import type { Attribution, FailedCall, Place } from "../../../../reports/application-result.ts";
import { worstAnomaly } from "../../../../reports/explanation/ranking.ts";
import { groupBy } from "../../../../reports/group-by.ts";
import type { OperationTable } from "../../../../reports/operations/operation-table.ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { describeCall, describeResult } from "../../../../reports/wording/describe.ts";
import { placeName } from "../../../../reports/wording/node-list.ts";
import { suspectedCalls, suspectKind } from "../../../../reports/wording/suspect.ts";
import { labelOf } from "../../../interfaces/topology.ts";
import { type ApplicationRun, errorsDuring, type LogSearch, logSearch } from "./call-logs.ts";
import {
  exposureOf,
  faultWindows,
  type Window,
  withBackgroundWork,
  withLoggedWork,
} from "./exposure.ts";
import {
  type Call,
  callOf,
  callsIn,
  type Failure,
  failuresIn,
  finalStreak,
  isSample,
  objectOf,
  outageAt,
  type Period,
} from "./failed-calls.ts";

// Chooses the suspect in an application's report: the service, or the edge (the calls between two services), whose faults
// coincide best with the failures of a check. Each failure votes for the faults near it, and a closer fault gets more weight. A
// window is one fault at one such place. It `silences` if some traffic never resumed after it. A call is a client's operation,
// and its exposure lasts until its background work is done. The suspect never changes the verdict.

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
  const calls = withBackgroundWork(callsIn(load.ops), load.ops);
  const windows = faultWindows(run, calls);
  const logs = run.logs?.(Infinity) ?? [];
  const logsOf = logSearch(run, logs);
  return checks.map((check) => {
    if (check.verdict !== "invalid" || check.anomalies.length === 0) return check;
    // A partition acts on several places at once, so the service with the anomaly breaks the tie.
    const service = labelOf(topology.roles, worstAnomaly(check)?.nodes?.[0] ?? "") ?? "";
    const own = windows.filter(({ place }) => Object.values(place).includes(service));
    const ordered = [...new Set([...own, ...windows])];
    const { votes, ...found } = bestBlame(check, calls, ordered, [...logs]);
    const typical = votes.slice(0, suspectedCalls(found) || votes.length);
    const shared = sharedExample(check, typical, calls);
    const call = shared?.call;
    const vote =
      call && (voteOn(call, votes) ?? { call, window: closest(exposureOf(call), windows) });
    const examples = [...new Set(vote ? [vote, ...votes] : votes)].slice(0, examplesMax);
    const shown = examples.map((one) => example(one, calls, table, logsOf));
    const suspected = windows.filter(({ id }) => found.faults.includes(id));
    // A crash or a silence has no calls.
    const periods = votes.length > 0 ? typical.map((one) => exposureOf(one.call)) : suspected;
    const attribution: Attribution = {
      ...found,
      ...(isSample(check) && { isSample: true }),
      failed: votes.length,
      calls: shown,
      unrecovered: [...new Set(suspected.flatMap(({ unrecovered }) => unrecovered))],
      faultsByCall: faultsByCall(check, [...votes, ...examples], calls),
      errors: errorsDuring(periods, logs, windows[0]?.from),
    };
    return { ...check, anomalies: leadingItsClass(shared?.anomaly, check.anomalies), attribution };
  });
}

/** If no fault was near the calls, the logs may show that their work lasted until a later one. That counts only if most calls agree on it. */
function bestBlame(check: CheckerResult, calls: Call[], all: Window[], logs: CheckedLog[]) {
  const near = blame(check, calls, all);
  const ifQueued = (some: Window[]) =>
    ifAgreed(blame(check, withLoggedWork(calls, logs), some), "backlog");
  if (near.suspect === null && near.basis === "calls") return ifQueued(all) ?? near;
  // A long slowdown coincides with every call, so the faults inside it say more.
  const outer = all.find(({ id, slows }) => slows && id === near.faults[0]);
  const inner = all.filter(({ from, to }) => outer && outer.from < from && to < outer.to);
  if (inner.length === 0) return near;
  return ifAgreed(blame(check, calls, inner)) ?? ifQueued(inner) ?? near;
}

function ifAgreed(found: Blame, basis = found.basis): Blame | undefined {
  const agree = suspectKind({ ...found, failed: found.votes.length }) === "suspect";
  return agree && found.suspect !== null ? { ...found, basis } : undefined;
}

function faultsByCall(check: CheckerResult, votes: readonly Vote[], calls: readonly Call[]) {
  const faults = new Map(votes.map(({ call, window }) => [objectOf(call), window?.id]));
  const affected = failuresIn(check, calls).flat();
  return Object.fromEntries(
    affected.flatMap((call) => {
      const id = faults.get(objectOf(call));
      return id === undefined ? [] : [[call.op.index, id]];
    }),
  );
}

/** The incident that both the headline and the suspect show: of the worst class, and if possible one of the `typical` votes. */
function sharedExample(check: CheckerResult, typical: readonly Vote[], calls: Call[]) {
  const worst = worstAnomaly(check);
  if (worst === undefined || typical.length === 0) return undefined;
  const incidents = check.anomalies
    .filter((one) => countedAs(one) === countedAs(worst))
    .map((anomaly) => ({ anomaly, call: callOf(anomaly, calls) }));
  return incidents.find(({ call }) => call && voteOn(call, typical)) ?? incidents[0];
}

function voteOn(call: Call, votes: readonly Vote[]): Vote | undefined {
  return votes.find((vote) => objectOf(vote.call) === objectOf(call));
}

/** Swaps an anomaly with the first of its class. The classes keep their order, because the first one names the finding. */
function leadingItsClass(chosen: Anomaly | undefined, all: readonly Anomaly[]): Anomaly[] {
  const first = chosen && all.find((one) => countedAs(one) === countedAs(chosen));
  return all.map((one) => (one === first ? chosen : one === chosen ? first : one) ?? one);
}

/**
 * The `basis` says how the suspect was found: near a crash or a logged error (`event`), at the start of an outage or of a final
 * streak of failures (`onset`), by the votes (`calls`), or as a fault after which traffic never resumed (`silence`).
 */
function blame(check: CheckerResult, calls: Call[], windows: readonly Window[]): Blame {
  const { kind = "", since, time, nodes } = worstAnomaly(check) ?? {};
  const single = (basis: Blame["basis"], window?: Window, failures: Failure[] = []): Blame => ({
    basis,
    suspect: window?.place ?? null,
    faults: window ? [window.id] : [],
    places: window ? [{ place: window.place, calls: failures.length }] : [],
    votes: failures.map(([call]) => ({ call, window })),
  });
  const begunBy = (ns: number) => windows.filter(({ from }) => from <= ns);
  if (time !== undefined && ["gave-up", "logged-error", "failed-assertion"].includes(kind))
    return single("event", closest({ from: time, to: time }, begunBy(time)));
  const isOutage = kind === "stuck" && since !== undefined;
  const atNodes = calls.filter(({ node }) => node === undefined || (nodes?.includes(node) ?? true));
  const failures = isOutage ? outageAt(since, atNodes) : failuresIn(check, calls);
  const streak = isOutage ? failures : finalStreak(check, failures, calls);
  const silencing = windows.filter((one) => one.silences || one.unrecovered.length > 0);
  const first = isOutage ? streak[0]?.[0] : firstIncident(streak);
  if (first !== undefined) {
    // A request that failed cannot have been hit by a later fault, but the work after an acknowledgement can.
    const later = isOutage ? undefined : silencing.find(({ from }) => from > first.to);
    const window =
      closest(first, silencing) ?? later ?? closest(first, isOutage ? begunBy(first.to) : windows);
    if (window !== undefined || silencing.length === 0) return single("onset", window, streak);
  } else if (failures.length > 0) {
    const ranked = rank(failures, windows);
    const lasting = silencing.find((one) =>
      failures.every((failure) =>
        failure.some((call) => call.to >= one.from || weightOf(exposureOf(call), one) > 0),
      ),
    );
    return ranked.suspect === null && lasting ? single("silence", lasting, failures) : ranked;
  }
  if (windows.length === 0) return single("event");
  return single(silencing.length > 0 ? "silence" : "none", silencing[0], streak);
}

/** A check may quote a value from one step of a journey, although a later step did the damage. */
function firstIncident(failures: readonly Failure[]): Period | undefined {
  const [first, ...later] = failures.flat();
  const journey = first?.op.journey;
  const last = journey && later.findLast(({ op }) => op.journey?.id === journey.id);
  return first && { from: first.from, to: exposureOf(last ?? first).to };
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
  const scoreOf = ({ window }: Vote) => (window && scores.get(nameOf(window))) ?? 0;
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
  const groups = groupBy(votes, ({ window }) => window && nameOf(window));
  const [best] = groups.sort((a, b) => rankOf(b) - rankOf(a));
  // A bug in one service shows on the edges of all its callers.
  const atCallee = groups.filter(([one]) => calleeOf(one) === calleeOf(best?.[0] ?? one)).flat();
  const isMajority = (some: readonly Vote[] = []) => some.length * 2 >= votes.length;
  const top = !isMajority(best) && isMajority(atCallee) ? atCallee : (best ?? []);
  const suspects = tally(top).sort((a, b) => b.calls - a.calls);
  const others = groups.flat().filter((vote) => !top.includes(vote));
  return {
    basis: "calls",
    suspect: suspects[0]?.place ?? null,
    faults: commonestFirst(top.flatMap(({ window }) => window?.id ?? [])),
    places: [...suspects, ...tally(others)],
    ...(suspects.length > 1 && { together: suspects.length }),
    votes: [...top, ...others],
  };
}

function commonestFirst(ids: readonly string[]): string[] {
  return groupBy(ids, (id) => id)
    .sort((a, b) => b.length - a.length)
    .map(([id]) => id);
}

function tally(votes: readonly Vote[]): { place: Place; calls: number }[] {
  const places = votes.flatMap(({ window }) => window?.place ?? []);
  return groupBy(places, placeName).map((all) => ({ place: all[0], calls: all.length }));
}

/** Compose files often spell out replicas as services, such as `worker-1` and `worker-2`. They share a name here. */
function nameOf({ place }: Window): string {
  return placeName(place).replace(/(?<=[a-z])[-_.]?\d+(?= |$)/gi, "");
}

function calleeOf({ window }: Vote): string | undefined {
  return window && nameOf(window).split(" ").at(-1);
}

/** The faults near a failure, the closest first. The call that introduced a value counts more than those that reuse it outside a journey. */
function optionsOf(failure: Failure, windows: readonly Window[]) {
  const options = failure.flatMap((call, position) =>
    windows.flatMap((window) => {
      const weight =
        weightOf(exposureOf(call), window) * (position === 0 || call.op.journey ? 1 : 0.5);
      return weight > 0 ? { call, window, weight, name: nameOf(window) } : [];
    }),
  );
  return options.sort((a, b) => b.weight - a.weight);
}

function example(
  { call, window }: Vote,
  calls: readonly Call[],
  table: OperationTable,
  logsOf: LogSearch,
): FailedCall {
  const { journey } = call.op;
  const steps = journey ? calls.filter(({ op }) => op.journey?.id === journey.id) : [call];
  const texts = steps.map(({ op, isServed }) => {
    const operation = table.find(op.index);
    return operation ? `${describeCall(operation)} → ${describeResult(operation, isServed)}` : op.f;
  });
  return {
    index: call.op.index,
    at: call.from,
    f: call.op.f,
    text: (journey ? `journey ${journey.name}: ` : "") + texts.join("; "),
    fault: window?.id ?? null,
    ...logsOf(call),
  };
}

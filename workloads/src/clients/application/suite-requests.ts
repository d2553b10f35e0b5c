import type { Clock } from "../../../../cluster/interfaces/node-env.ts";
import {
  type SuiteRequest,
  type SuiteResponse,
  suiteMethods,
} from "../../../../cluster/interfaces/suite.ts";
import type { Completion } from "../../../../cluster/interfaces/system.ts";
import { newLine, type Recorder } from "../recorder.ts";

/** What the requests of one round showed. */
export type Tally = {
  firstNs?: number;
  requests: number;
  /** Those that were acknowledged. */
  writes: number;
  slowestMs: number;
  /** The outcomes by route. A route has no ids, as in `GET /carts/*`. */
  readonly routes: Map<string, (number | string)[]>;
};

/** A random script may leave out a route that it sends less often than this in a round. */
const frequentMin = 4;

export function newTally(): Tally {
  return { requests: 0, writes: 0, slowestMs: 0, routes: new Map() };
}

/** Whether a status or an error leaves the outcome of a request unknown. */
function isError(outcome: number | string): boolean {
  return typeof outcome === "string" || outcome >= 500 || outcome === 408 || outcome === 429;
}

/** The requests that were not served, such as `GET /carts/*: 500`. */
export function errorsIn({ routes }: Tally): string[] {
  return [...routes].flatMap(([route, all]) =>
    [...new Set(all)].filter(isError).map((one) => `${route}: ${one}`),
  );
}

/**
 * How a round did worse than the `usual` ones, which had no faults. A load tool without thresholds exits with code 0 whatever the
 * responses are. The result completes a sentence whose system is the round.
 */
export function hiddenFailure(round: Tally, usual: readonly Tally[]): string | undefined {
  const tolerated = usual.flatMap(errorsIn);
  const error = errorsIn(round).find((one) => !tolerated.includes(one));
  if (error !== undefined) return `got an error that it never got without faults (${error})`;
  const isFixed = usual.every(({ requests }) => requests === usual[0]?.requests);
  for (const route of usual[0]?.routes.keys() ?? []) {
    const accepted = usual.map(({ routes }) =>
      (routes.get(route) ?? []).filter((one) => Number(one) < 400),
    );
    const least = Math.min(...accepted.map(({ length }) => length));
    if (!round.routes.has(route) && least >= (isFixed ? 1 : frequentMin))
      return `never sent ${route}, as it did without faults`;
    const outcomes = new Set(round.routes.get(route));
    if (least > 0 && outcomes.size > 0 && !accepted.flat().some((one) => outcomes.has(one)))
      return `got only status ${[...outcomes].join(" and ")} for ${route}, which had status ${accepted[0]?.[0]} without faults`;
  }
  if (round.requests === 0) return "exited with code 0";
  return round.writes === 0
    ? "made no write, such as a POST, that the application accepted"
    : undefined;
}

/** Writes the requests of a suite to the history. Each is an operation whose name is the method, and whose value is the path. */
export class SuiteRequests {
  readonly counts: Record<Completion["type"], number> = { ok: 0, fail: 0, info: 0 };
  /** When a write was last acknowledged. */
  writtenNs: number = Number.NEGATIVE_INFINITY;
  /** When a request last began or ended. */
  askedNs: number = Number.NEGATIVE_INFINITY;
  readonly #clock: Clock;
  readonly #record: Recorder["record"];
  /** The processes that can take another request. */
  readonly #idle: number[] = [];
  #processCount = 0;

  constructor(clock: Clock, record: Recorder["record"]) {
    this.#clock = clock;
    this.#record = record;
  }

  begin({ method, path, node }: SuiteRequest, tally: Tally): (response: SuiteResponse) => void {
    const process = this.#idle.pop() ?? this.#processCount++;
    const custom = suiteMethods[method] ?? "write";
    const route = `${method} ${path.replace(/(?<=\/)(?!v\d\/)[^/]*\d[^/]*/g, "*")}`;
    const sentNs = this.#clock.now();
    this.#record(newLine(process, "invoke", method, undefined, { value: path, custom }));
    tally.firstNs ??= sentNs;
    tally.requests += 1;
    const outcomes = tally.routes.get(route) ?? [];
    tally.routes.set(route, outcomes);
    this.askedNs = sentNs;
    return (response) => {
      const outcome = "error" in response ? response.error : response.status;
      const end = { ...completionOf(outcome, custom), node, custom } as const;
      this.#record(newLine(process, end.type, method, undefined, end));
      this.askedNs = this.#clock.now();
      this.counts[end.type] += 1;
      tally.slowestMs = Math.max(tally.slowestMs, (this.askedNs - sentNs) / 1e6);
      if (end.type !== "info") this.#idle.push(process);
      if (!("isCancelled" in response)) outcomes.push(outcome);
      if (end.type !== "ok" || custom === "read") return;
      tally.writes += 1;
      this.writtenNs = this.askedNs;
    };
  }
}

function completionOf(outcome: number | string, kind: "read" | "write"): Completion {
  const error = String(outcome);
  if (isError(outcome)) return { type: "info", error };
  const isRejected = Number(outcome) >= 400 && kind === "write";
  return isRejected ? { type: "fail", rejected: true, error } : { type: "ok", value: outcome };
}

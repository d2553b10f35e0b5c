// Writes the requests of a user's test suite to the history, as if Whitewater's own clients had sent them.
//
// For example, `POST /carts/7` becomes the operation `POST` with the value `/carts/7`. It is `ok` after status 201, `fail` after
// status 409, and `info` after status 500 or a timeout.
import type { Clock } from "../../../../cluster/interfaces/node-env.ts";
import {
  type SuiteRequest,
  type SuiteResponse,
  suiteMethods,
} from "../../../../cluster/interfaces/suite.ts";
import type { Completion } from "../../../../cluster/interfaces/system.ts";
import { newLine, type Recorder } from "../recorder.ts";
import { isError, type Outcome, type Tally } from "./suite-round.ts";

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

  /** Records the invocation, and returns the function that records its completion. Both add to the tally of the round. */
  begin({ method, path, node }: SuiteRequest, tally: Tally): (response: SuiteResponse) => void {
    const process = this.#idle.pop() ?? this.#processCount++;
    const custom = suiteMethods[method] ?? "write";
    const sentNs = this.#clock.now();
    this.#record(newLine(process, "invoke", method, undefined, { value: path, custom }));
    this.askedNs = sentNs;

    const route = routeOf(method, path);
    const outcomes = tally.outcomes.get(route) ?? [];
    tally.outcomes.set(route, outcomes);
    tally.firstNs ??= sentNs;
    tally.requests += 1;

    return (response) => {
      const outcome = "error" in response ? response.error : response.status;
      const end = { ...completionOf(outcome, custom), node, custom } as const;
      this.#record(newLine(process, end.type, method, undefined, end));
      this.askedNs = this.#clock.now();
      this.counts[end.type] += 1;
      // After an unknown outcome, a process is retired.
      if (end.type !== "info") this.#idle.push(process);

      tally.slowestMs = Math.max(tally.slowestMs, (this.askedNs - sentNs) / 1e6);
      if (!("isCancelled" in response)) outcomes.push(outcome);
      if (end.type === "ok" && custom === "write") {
        tally.writes += 1;
        this.writtenNs = this.askedNs;
      }
    };
  }
}

/** A segment with a digit is taken for an id, unless it is a version such as `v2`. */
function routeOf(method: string, path: string): string {
  return `${method} ${path.replace(/(?<=\/)(?!v\d\/)[^/]*\d[^/]*/g, "*")}`;
}

/** A 4xx status rejects a write. For a read it is a result, as status 404 is after a deletion. */
function completionOf(outcome: Outcome, kind: "read" | "write"): Completion {
  const error = String(outcome);
  if (isError(outcome)) return { type: "info", error };
  const isRejected = Number(outcome) >= 400 && kind === "write";
  return isRejected ? { type: "fail", rejected: true, error } : { type: "ok", value: outcome };
}

import type { Observation } from "porcupine-ts";
import type { LookupResponse } from "../../../../cluster/interfaces/custom-operations.ts";
import type { Client, Completion, Invocation } from "../../../../cluster/interfaces/subject.ts";
import {
  inParallel,
  type Routine,
  resultOf,
  sleep,
} from "../../../../nemesis/actor/interpreter.ts";
import { evaluate } from "../examine-object.ts";
import { dealt } from "../lookup-sender.ts";
import type { SenderOptions } from "./send-trials.ts";
import type { OwnCall, TrialObjects } from "./trial-objects.ts";
import { readsOf, type TrialRead } from "./trial-reads.ts";

export type Snapshot = Record<string, Observation>;

const threadCount = 4;
const attemptsMax = 3;
const retryMs = 100;
const pagesMax = 50;
/** For one read, without the items of other trials. */
const readCharsMax = 100_000;
/** The calls of trials have the lower numbers. */
const firstProcess = 1_000_000;

/** Sends the reads around the objects of a trial. */
export class Snapshots {
  readonly #options: SenderOptions;
  /** By replica and thread. */
  readonly #clients = new Map<string, Client>();
  #processCount = 0;

  constructor(options: SenderOptions) {
    this.#options = options;
  }

  /** `shared` has what commands and stand-ins show of all trials. */
  *take(trial: TrialObjects, replica: number, shared: Snapshot): Routine<Snapshot> {
    const reads = [...readsOf(trial, this.#options)];
    const seen: Snapshot = Object.fromEntries(reads.map(([name]) => [name, {}]));
    const read = this.#read.bind(this);
    yield* inParallel(
      dealt(reads, threadCount).map(function* (own, thread) {
        for (const [name, one] of own) seen[name] = yield* read(one, trial, [replica, thread]);
      }),
    );
    const reduced = Object.entries({ ...seen, ...shared }).map(([name, one]) => {
      const body = this.#options.values.reduce(one.body ?? null, trial.id);
      const problem = `the response has more than ${readCharsMax / 1000} kB. Ask for less`;
      return [name, JSON.stringify(body).length > readCharsMax ? { problem } : { ...one, body }];
    });
    return Object.fromEntries(reduced);
  }

  close(): void {
    for (const client of this.#clients.values()) client.close();
  }

  *#read(
    { invocation, isPaged, lookupOf }: TrialRead,
    trial: TrialObjects,
    via: Via,
  ): Routine<Observation> {
    const ask = (page: number, offset: number) =>
      this.#ask({ ...invocation, ...(isPaged && { page: { page, offset, cursor: null } }) }, via);
    const response = yield* ask(1, 0);
    if (typeof response === "string") return { problem: response };
    const { status, body, user } = Object(response.values);
    if (this.#options.explorable.hasFreshUsers && user)
      this.#options.values.addUser(user.name, trial.id);
    const seen = { status: Number(status) || undefined, ...this.#declared(lookupOf, response) };
    if (status >= 400) return seen;
    // One varying token must not hide the rest of a page.
    if (typeof body === "string") return { ...seen, body: body.split(/\n|(?=<\w)/) };
    const items = isPaged ? itemsIn(body) : [];
    for (let page = 2, last = JSON.stringify(items); last !== "[]"; page++) {
      const next =
        page > pagesMax
          ? `the list has more than ${pagesMax} pages`
          : yield* ask(page, items.length);
      if (typeof next === "string") return { problem: next };
      const { status, body } = Object(next.values);
      if (status >= 500) return { status };
      // After the last page, an API may refuse the request, or repeat that page.
      const more = status >= 400 || JSON.stringify(itemsIn(body)) === last ? [] : itemsIn(body);
      last = JSON.stringify(more);
      items.push(...more);
    }
    return { ...seen, body };
  }

  /** What the expressions of these calls say about the response to their lookup. */
  #declared(
    calls: readonly OwnCall[],
    response: LookupResponse,
  ): Pick<Observation, "checks" | "isAbsent"> {
    const checks: Record<string, boolean> = {};
    let isAbsent = false;
    for (const { label, invocation, outcome, result } of calls) {
      const eventually = this.#options.customOperations.get(invocation.f)?.eventually;
      const call = { ...invocation, result };
      if (eventually && outcome === "ok")
        checks[label] = evaluate(() => eventually.holds(call, response)) === true;
      else if (eventually && outcome === "rejected" && eventually.declaresAbsent)
        isAbsent ||= evaluate(() => eventually.isAbsent(call, response)) === true;
    }
    return { ...(calls.length > 0 && { checks }), ...(isAbsent && { isAbsent }) };
  }

  /** A string says why there is no response. A server error counts as a response once it has persisted. */
  *#ask(invocation: Invocation, via: Via): Routine<LookupResponse | string> {
    for (let attempt = 1; ; attempt++) {
      const client =
        this.#clients.get(`${via}`) ??
        this.#options.openClient(via[0], firstProcess + this.#processCount++);
      this.#clients.set(`${via}`, client);
      const { type, value, error, rejected } = yield* resultOf<Completion>((done) =>
        client.invoke(invocation, done),
      );
      if (type !== "ok") {
        client.close();
        this.#clients.delete(`${via}`);
      }
      if (!invocation.lookup && (type === "ok" || rejected))
        return { summary: "", values: { body: rejected ? { rejected: error } : value } };
      const response = type === "ok" ? (value as LookupResponse) : (error ?? type);
      const hasFailed = typeof response === "string" || Object(response.values).status >= 500;
      if (!hasFailed || attempt === attemptsMax) return response;
      yield* sleep((attempt - 1) * retryMs);
    }
  }
}

type Via = readonly [replica: number, thread: number];

/** The list of a page, which later pages extend: the body, or the longest list in it. */
function itemsIn(body: unknown): unknown[] {
  if (Array.isArray(body)) return body;
  const lists = typeof body === "object" ? Object.values(body ?? {}).map(itemsIn) : [];
  return lists.sort((a, b) => b.length - a.length)[0] ?? [];
}

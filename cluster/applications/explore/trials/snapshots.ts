// A snapshot is the responses to all reads around a trial's objects, with placeholders for the trial's own values. The checker
// compares it with those of the controls, which send the same actors one after the other, without a fault.
import { hasFailed, type Observation, type PlannedPair, resultRead } from "porcupine-ts/internal";
import {
  inParallel,
  type Routine,
  resultOf,
  sleep,
} from "../../../../nemesis/actor/interpreter.ts";
import { groupBy } from "../../../../reports/group-by.ts";
import { evaluate } from "../../../../workloads/src/clients/application/examine-object.ts";
import { dealt } from "../../../../workloads/src/clients/application/lookup-sender.ts";
import type { LookupResponse } from "../../../interfaces/custom-operations.ts";
import type { Client, Completion, Invocation } from "../../../interfaces/system.ts";
import { mapValues } from "../../../interfaces/utilities/callbacks.ts";
import { Deadline } from "../../../interfaces/utilities/deadline.ts";
import { observationOf, responseOf, type Snapshot } from "./responses.ts";
import { type SentTrial, usesOneReplica } from "./send-trials.ts";
import { type SenderOptions, timeoutMinMs } from "./trial-calls.ts";
import type { OwnCall, TrialObjects } from "./trial-objects.ts";
import { readsOf, type TrialRead } from "./trial-reads.ts";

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
  /** The reads that have worked for the controls of a pair. */
  readonly #worked = new Set<string>();
  /** By read: for how long it has kept controls waiting in vain. */
  readonly #wastedMs = new Map<string, number>();
  /** The responses that are the same for all trials, while nothing is written. Each `shared` stands for one such time. */
  readonly #common = new WeakMap<Snapshot, Snapshot>();

  constructor(options: SenderOptions) {
    this.#options = options;
  }

  /** Observes the trials of one pair from this position on. `shared` has what commands and stand-ins show of all trials. */
  *takeAll(
    trials: readonly SentTrial[],
    from: number,
    shared: Snapshot,
    mustStop: () => boolean,
    isSerial: boolean,
  ): Routine<Map<SentTrial, Snapshot>> {
    const taken = new Map<SentTrial, Snapshot>();
    const models = trials.flatMap(({ action, objects }) =>
      action.isControl && action.order === "0" ? objects : [],
    );
    for (const trial of trials.slice(from)) {
      if (mustStop()) break;
      const { order, isControl } = trial.action;
      // The controls of one order take turns, so that the name of a replica is seen to vary.
      const alike = trials.filter(
        ({ action }) => action.order === order && action.isControl === isControl,
      );
      if (trial.objects.pair.kind === "sweep") trial.objects.predictResult(models);
      const replica = usesOneReplica(trial.objects.pair) ? 0 : alike.indexOf(trial) % 2;
      taken.set(trial, yield* this.#take(trial, replica, shared, isSerial));
    }
    return taken;
  }

  *#take(sent: SentTrial, replica: number, shared: Snapshot, isSerial: boolean): Routine<Snapshot> {
    const trial = sent.objects;
    const common = this.#common.get(shared) ?? {};
    this.#common.set(shared, common);
    const reads = [...readsOf(trial, this.#options)];
    const seen: Snapshot = Object.fromEntries(reads.map(([name]) => [name, {}]));
    const read = this.#readUnlessHung.bind(this);
    // Two requests of one route may disturb each other, which is for a scenario to find.
    const routes = groupBy(reads, ([, { invocation }]) => `${invocation.f} ${invocation.observes}`);
    yield* inParallel(
      dealt(routes, isSerial ? 1 : threadCount).map(function* (own, thread) {
        for (const [name, one] of own.flat()) {
          const place = `${replica} ${name}`;
          const got = common[place] ?? (yield* read(name, one, sent, [replica, thread]));
          seen[name] = {
            ...got,
            ...(one.isRequired !== undefined && { isRequired: one.isRequired }),
            ...(one.isOwn && { isOwn: true }),
          };
          if (one.isCommon && !hasFailed(got)) common[place] = got;
        }
      }),
    );
    const last = trial.pair.kind === "sweep" ? trial.calls.at(-1) : undefined;
    if (last?.outcome === "ok" && this.#options.explorable.withResult.has(last.invocation.f))
      seen[resultRead] = { body: last.result };
    const all = { ...seen, ...sent.responses, ...shared };
    return mapValues(all, (one) => {
      const reduced = (part: unknown) => this.#options.values.reduce(part ?? null, trial.id);
      const body = reduced(one.body);
      const problem = `the response has more than ${readCharsMax / 1000} kB. Ask for less`;
      const headers = one.errorHeaders !== undefined && { errorHeaders: reduced(one.errorHeaders) };
      return JSON.stringify(body).length > readCharsMax
        ? { problem }
        : { ...one, ...headers, body };
    });
  }

  *firstPage(name: string, read: TrialRead, objects: TrialObjects): Routine<Snapshot> {
    const page = read.isPaged && { page: { page: 1, offset: 0, cursor: null } };
    const first = { ...read, invocation: { ...read.invocation, ...page }, isPaged: false };
    return { [name]: yield* this.#read(first, objects, [0, 0]) };
  }

  /** A shared read that has worked, and now gets a server error for all controls. The read of a deleted object may always get one. */
  lostRead(pair: PlannedPair, taken: ReadonlyMap<SentTrial, Snapshot>): string | undefined {
    const reads = [...taken].flatMap(([{ action }, one]) =>
      action.isControl ? Object.entries(one).filter(([, { isOwn }]) => !isOwn) : [],
    );
    for (const [read, seen] of reads)
      if (!hasFailed(seen)) this.#worked.add(`${pair.name} ${read}`);
    const alive = new Set(reads.flatMap(([read, { status = 0 }]) => (status < 500 ? read : [])));
    return reads.find(
      ([read]) => !alive.has(read) && this.#worked.has(`${pair.name} ${read}`),
    )?.[0];
  }

  /** Tries the reads again that have hung. */
  retryAll(): void {
    this.#wastedMs.clear();
  }

  close(): void {
    for (const client of this.#clients.values()) client.close();
  }

  /** Hundreds of trials must not each wait for a read that hangs. */
  *#readUnlessHung(
    name: string,
    read: TrialRead,
    { objects, action }: SentTrial,
    via: Via,
  ): Routine<Observation> {
    const { clock, recoveryMs } = this.#options;
    const [startNs, wastedMs] = [clock.now(), this.#wastedMs.get(name) ?? 0];
    if (wastedMs > recoveryMs) return { problem: "it failed for longer than `timeouts.recovery`" };
    const seen = yield* this.#read(read, objects, via);
    if (action.isControl)
      this.#wastedMs.set(name, hasFailed(seen) ? wastedMs + (clock.now() - startNs) / 1e6 : 0);
    return seen;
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
    const seen = {
      ...observationOf(response),
      ...this.#declared(lookupOf, response, trial.pair.kind === "sweep"),
    };
    const { status, body } = Object(response.values);
    if (status >= 400 || typeof body === "string") return seen;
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
    return seen;
  }

  /** What the expressions of these calls say about the response to their lookup. */
  #declared(
    calls: readonly OwnCall[],
    response: LookupResponse,
    hasFault: boolean,
  ): Pick<Observation, "checks" | "isAbsent"> {
    const checks: Record<string, boolean> = {};
    let isAbsent = false;
    for (const { label, invocation, outcome, result } of calls) {
      const eventually = this.#options.customOperations.get(invocation.f)?.eventually;
      const call = { ...invocation, result };
      if (eventually && outcome === "ok")
        checks[label] = evaluate(() => eventually.holds(call, response)) === true;
      else if (
        eventually &&
        (outcome === "rejected" || (hasFault && outcome)) &&
        eventually.declaresAbsent
      )
        isAbsent ||= evaluate(() => eventually.isAbsent(call, response)) === true;
    }
    return { ...(calls.length > 0 && { checks }), ...(isAbsent && { isAbsent }) };
  }

  /** A string says why there is no response. A server error counts as a response once it has persisted. */
  *#ask(invocation: Invocation, via: Via): Routine<LookupResponse | string> {
    const deadline = new Deadline(this.#options.clock, timeoutMinMs / 2);
    for (let attempt = 1; ; attempt++) {
      const client =
        this.#clients.get(`${via}`) ??
        this.#options.openClient(via[0], firstProcess + this.#processCount++);
      this.#clients.set(`${via}`, client);
      const end = yield* resultOf<Completion>((done) => client.invoke(invocation, done));
      if (end.type !== "ok") {
        client.close();
        this.#clients.delete(`${via}`);
      }
      const response = responseOf(invocation, end);
      const isError = typeof response === "string" || Object(response.values).status >= 500;
      if (!isError || attempt === attemptsMax || (attempt > 1 && deadline.isDue())) return response;
      yield* sleep((attempt - 1) * retryMs);
    }
  }
}

type Via = readonly [replica: number, thread: number];

/** The list of a page, which later pages extend: the body, or the longest list in it. */
export function itemsIn(body: unknown): unknown[] {
  if (Array.isArray(body)) return body;
  const lists = typeof body === "object" ? Object.values(body ?? {}).map(itemsIn) : [];
  return lists.sort((a, b) => b.length - a.length)[0] ?? [];
}

// Repairs the plan for a recording: an alternative stays if two users then get further than before.

import { setTimeout as sleep } from "node:timers/promises";
import { InputError } from "../../../interfaces/errors.ts";
import type { InferredOperations } from "../application-template.ts";
import type { LearnOptions } from "../learn/learn-operations.ts";
import { awaitingRestarts } from "../learn/live-client.ts";
import {
  type Alternative,
  ambiguousIds,
  type Choices,
  describeChoice,
  idAlternatives,
  valueAlternatives,
} from "./alternatives.ts";
import { formatPlan, nameOf, type Plan, planRecording } from "./infer-from-recording.ts";
import { type Exchange, readHar } from "./read-har.ts";
import { type Difference, missingSecrets, replay } from "./replay.ts";
import { type Recording, selectRequests } from "./select-requests.ts";

type Options = Pick<LearnOptions, "open" | "startMs" | "onProgress">;

/** For each difference, and for all ambiguous ids together. */
const attemptsMax = 30;

/** Reads a HAR file, and returns the work for the running application. Throws an `InputError`. */
export function verifyRecording(file: string): (options: Options) => Promise<InferredOperations> {
  const recording = selectRequests(readHar(file));
  const missing = missingSecrets(planRecording(recording, new Map()).login);
  if (missing[0])
    throw new InputError(
      `--learn cannot log in. Set ${missing.join(", ")} in the environment or in .env`,
    );
  return (options) => new Verifier(recording, options).verify();
}

class Verifier {
  readonly #recording: Recording;
  readonly #options: Options;
  /** The reads that still differ. They do not end a journey. */
  readonly #skipped = new Set<Exchange>();
  readonly #observed: string[] = [];
  #choices: Choices = new Map();
  #valueCount = 10_000;

  constructor(recording: Recording, options: Options) {
    this.#recording = recording;
    this.#options = options;
  }

  async verify(): Promise<InferredOperations> {
    const recording = this.#recording;
    const untilMs = performance.now() + this.#options.startMs;
    const isStarting = (one?: Difference) =>
      one?.isTransient && one.repeat?.exchange === this.#plan().script[0]?.exchange;
    this.#options.onProgress("replaying the recording");
    let difference = await this.#replay(this.#plan());
    while (isStarting(difference) && performance.now() < untilMs)
      difference = await sleep(200).then(() => this.#replay(this.#plan()));
    while (difference) {
      // The first pass may have used up a value that an earlier step needs. A refused login could lock the account.
      if (difference.repeat) difference = (await this.#replay(this.#plan())) ?? difference;
      const { repeat, problem, response } = difference;
      const name = repeat ? nameOf(repeat, recording) : "the login";
      if (!(await this.#repair(difference, name))) {
        const line = `${name} differs from the recording, and no alternative helped: ${problem}`;
        const got = response ? [`The response was ${response}`] : [];
        if (!repeat || "name" in repeat.request) {
          const failure = [`FAILED: ${line}`, ...got, "The later steps were not verified."];
          const file = formatPlan(this.#plan(), recording, [...failure, ...this.#observed]);
          return { ...file, hasFailed: true };
        }
        this.#observed.push(line, ...got);
        this.#skipped.add(repeat.exchange);
      }
      difference = await this.#replay(this.#plan());
    }
    const doubts = await this.#findDoubts();
    const users = recording.signUp ? "two fresh users" : "two passes without a sign-up";
    const summary = `Each step had the recorded status and shape for ${users}.`;
    const plan = planRecording(recording, this.#choices, true);
    return formatPlan({ ...plan, notes: [...doubts, ...plan.notes] }, recording, [
      summary,
      ...this.#observed,
    ]);
  }

  #plan(added: readonly Alternative[] = []): Plan {
    return planRecording(this.#recording, this.#choicesWith(added));
  }

  #choicesWith(added: readonly Alternative[]): Choices {
    return new Map([...this.#choices, ...added.map(({ key, choice }) => [key, choice] as const)]);
  }

  /** Two users, one after the other, up to the exchange at `lastAt`. */
  async #replay(plan: Plan, lastAt = Infinity): Promise<Difference | undefined> {
    const { open, startMs } = this.#options;
    const script = plan.script.filter(
      ({ exchange }, at) => (at === 0 || exchange.at <= lastAt) && !this.#skipped.has(exchange),
    );
    const pass = () => {
      const client = awaitingRestarts(open(plan.login), startMs);
      return replay(
        { ...plan, script },
        { ...client, uniqueValue: () => `v${++this.#valueCount}` },
      );
    };
    return (await pass()) ?? pass();
  }

  /** Tries the alternatives of the step, then two of them together, and then the ids of the earlier steps. */
  async #repair({ repeat }: Difference, name: string): Promise<boolean> {
    const recording = this.#recording;
    const exchange = repeat?.exchange ?? recording.signUp;
    if (!exchange) return false;
    const isSent = [recording.signUp, ...recording.writes].includes(exchange);
    const current = this.#plan();
    const changes = (one: Alternative) => !isSame(this.#plan([one]), current);
    const values = isSent ? valueAlternatives(exchange, recording) : [];
    const own = [...idAlternatives(exchange, recording).flat(), ...values].filter(changes);
    const pairs = own.flatMap((one, at) =>
      own.slice(at + 1).flatMap((other) => (one.key === other.key ? [] : [[one, other]])),
    );
    const earlier = recording.writes
      .filter(({ at }) => at < exchange.at)
      .toReversed()
      .flatMap((one) => ambiguousIds(one, recording).flat().filter(changes));
    const attempts = [...[...own, ...earlier].map((one) => [one]), ...pairs].slice(0, attemptsMax);
    for (const [at, attempt] of attempts.entries()) {
      // Each choice is made once, so the repairs end.
      if (attempt.some(({ key }) => this.#choices.has(key))) continue;
      this.#options.onProgress(`trying alternative ${at + 1} of ${attempts.length} for ${name}`);
      const left = await this.#replay(this.#plan(attempt), exchange.at);
      if (left && (repeat || !left.repeat)) continue;
      this.#choices = this.#choicesWith(attempt);
      const words = attempt.map(
        (one) => `${describeChoice(one, recording)} for \`${one.field.name}\``,
      );
      this.#observed.push(`Repaired: ${name} needs ${words.join(", and ")}.`);
      return true;
    }
    return false;
  }

  /** A wrong link can pass, as long as two counters stay in step. */
  async #findDoubts(): Promise<string[]> {
    const [recording, plan] = [this.#recording, this.#plan()];
    const doubts: string[] = [];
    let count = 0;
    for (const repeat of plan.script.filter(({ exchange }) => !this.#skipped.has(exchange))) {
      for (const one of ambiguousIds(repeat.exchange, recording).flat()) {
        const other = this.#plan([one]);
        if (isSame(other, plan)) continue;
        const place = `\`${one.field.name}\` in ${nameOf(repeat, recording)}`;
        this.#options.onProgress(`trying another source for ${place}`);
        const isTried = ++count <= attemptsMax;
        if (isTried && (await this.#replay(other, repeat.exchange.at))) continue;
        doubts.push(
          `Check ${place}: ${describeChoice(one, recording)} ${isTried ? "works too" : "was not tried"}.`,
        );
      }
    }
    return doubts;
  }
}

function isSame(one: Plan, other: Plan): boolean {
  const textOf = ({ login, journeys, reads }: Plan) => JSON.stringify([login, journeys, reads]);
  return textOf(one) === textOf(other);
}

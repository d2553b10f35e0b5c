import { setTimeout as sleep } from "node:timers/promises";
import { answerOf, type Lease } from "../statements/links.ts";
import { defaultProtocol, type ProtocolName } from "../statements/protocol.ts";
import { protocols } from "../statements/protocols.ts";
import { redisReply } from "../statements/redis.ts";
import type { Part, RequestOperation, Several } from "../system-file.ts";
import type { TextOutcome } from "./exchange-text.ts";
import { responseValues, type Values } from "./http-messages.ts";
import { type Attempt, type Failure, notSent, type Reading, readOutcome } from "./read-outcome.ts";
import type { Sender } from "./send-in-session.ts";

/** Sends one request, and reads its response. */
type SendOne = (request: RequestOperation, sender: Sender) => Promise<Attempt>;

/** The variables of one step of a transaction, or of a whole operation without steps. */
type Step = { readonly parts: readonly Part[]; values: Values; result?: unknown };

/** Ends an operation early. */
class Stop {
  readonly failure: Failure;
  constructor(failure: Failure) {
    this.failure = failure;
  }
}

/**
 * One attempt at an operation of several requests, all through one node. The outcome of an early end depends on one thing:
 * whether a request before it may have left a write behind.
 */
export class SeveralRequests {
  readonly #f: string;
  readonly #several: Several;
  readonly #sendOne: SendOne;
  readonly #protocol: ProtocolName;
  readonly #isRedis: boolean;
  readonly #lease: Lease = {};
  /** The statements and their replies, which reports show as one exchange. */
  readonly #log: { readonly line: string; readonly text: string }[] = [];
  readonly #queued: (readonly [Part, Step])[] = [];
  #sender: Sender;
  #last: Attempt | undefined;
  #hasBegun = false;
  /** A write would now be undone by a failure. */
  #isOpen = false;
  #mayHaveWritten = false;

  constructor(f: string, several: Several, sender: Sender, sendOne: SendOne) {
    this.#f = f;
    this.#several = several;
    this.#sender = sender;
    this.#sendOne = sendOne;
    this.#protocol = sender.channel.system.connection?.protocol ?? defaultProtocol;
    this.#isRedis = this.#protocol === "redis";
  }

  async send(pauseMs = 0): Promise<Attempt> {
    const startMs = performance.now();
    let reading: Reading;
    try {
      reading = { type: "ok", value: await this.#sendAll(pauseMs) };
    } catch (error) {
      reading = this.#weigh(error);
    }
    const { node, onExchange } = this.#sender;
    const last = this.#last;
    if (reading.type !== "ok") await this.#giveUp();
    let outcome: TextOutcome = last?.sent.outcome ?? { kind: "not-sent", error: "no request" };
    if (this.#log.length > 0) {
      const [line = "", text = ""] = (["line", "text"] as const).map((side) =>
        this.#log.map((one) => one[side]).join("; "),
      );
      const whole: TextOutcome = { kind: "answer", status: null, headers: {}, text };
      onExchange?.(node, { line }, whole, performance.now() - startMs);
      if (reading.type === "ok") outcome = whole;
    }
    const { session, shard } = Object(last?.reading);
    return {
      reading: { ...(session !== undefined && { session }), ...(shard && { shard }), ...reading },
      sent: { ...last?.sent, node, outcome },
    };
  }

  async #sendAll(pauseMs: number): Promise<unknown> {
    const { parts, hasSteps, startsWithWatch, transaction } = this.#several;
    const { values } = this.#sender;
    const given = (hasSteps ? values["value"] : [[""]]) as readonly [string, unknown, unknown][];
    const steps = given.map(([f, key, value]): Step => {
      const own = parts.get(f);
      if (own === undefined) throw new Error(`\`steps\` has no ${f}`);
      return { parts: own, values: hasSteps ? { ...values, key, value } : values };
    });
    const all = steps.flatMap((step) => step.parts);
    // One command of Redis is atomic by itself.
    let isDue = transaction !== null && (startsWithWatch || !this.#isRedis || all.length > 1);
    for (const step of steps) {
      for (const part of step.parts) {
        if (!applies(part, step.values)) continue;
        if (isDue && !(startsWithWatch && part.isRead)) {
          await this.#begin(transaction?.level ?? null);
          isDue = false;
        }
        await this.#sendPart(part, step);
      }
      if (pauseMs > 0) await sleep(pauseMs);
    }
    // Even without a write, only EXEC shows whether the watched reads belong together.
    if (startsWithWatch && isDue) await this.#begin(null);
    if (this.#isOpen) await (this.#isRedis ? this.#exec() : this.#control("COMMIT", true));
    if (!hasSteps) return steps[0]?.result;
    return given.map((step, at) =>
      steps[at]?.result === undefined ? step : [step[0], step[1], steps[at].result],
    );
  }

  async #begin(level: string | null): Promise<void> {
    for (const text of protocols[this.#protocol].begin(level)) {
      const body = await this.#control(text, false).catch((stop) => {
        throw /^ERR.*nested/.test(stop.failure?.error) ? this.#impossible(text) : stop;
      });
      if (this.#isRedis && body !== "OK") throw this.#impossible(text);
    }
    this.#hasBegun = this.#isOpen = true;
  }

  async #sendPart(part: Part, step: Step): Promise<void> {
    if (!(this.#isOpen && this.#isRedis)) {
      this.#keep(part, step, await this.#ask(part, step.values, !part.isRead));
      return;
    }
    const { value } = await this.#ask({ ...part, ...plainRules }, step.values, false);
    if (value !== "QUEUED") throw this.#impossible("a command after MULTI");
    this.#queued.push([part, step]);
  }

  #keep(part: Part, step: Step, { value }: Reading & { type: "ok" }, outcome = this.#outcome) {
    if (part.givesResult) step.result = value;
    if (part.name === undefined || outcome?.kind !== "answer") return;
    const named = part.value === null ? responseValues({}, outcome)["body"] : value;
    step.values = { ...step.values, [part.name]: named };
  }

  get #outcome(): TextOutcome | undefined {
    return this.#last?.sent.outcome;
  }

  /** Redis runs every queued command, even after one of them has failed. */
  async #exec(): Promise<void> {
    const replies = await this.#control("EXEC", true);
    this.#mayHaveWritten = replies !== null;
    if (replies === null) throw new Stop({ type: "fail", error: "a watched key has changed" });
    if (!Array.isArray(replies) || replies.length !== this.#queued.length)
      throw this.#impossible("EXEC");
    const writes = this.#queued.filter(([part]) => !part.isRead);
    for (const [at, [part, step]] of this.#queued.entries()) {
      const answer = answerOf(redisReply(replies[at]));
      const { system } = this.#sender.channel;
      const reading = readOutcome(system, this.#f, part, step.values, answer);
      if (reading.type === "ok") {
        this.#keep(part, step, reading, answer);
        continue;
      }
      const isOnlyWrite = writes.length === 1 && !part.isRead;
      this.#mayHaveWritten = writes.length > 0 && !(isOnlyWrite && reading.rejected);
      throw new Stop(reading);
    }
  }

  async #control(text: string, commits: boolean): Promise<unknown> {
    const filled = { line: text, statement: { text, values: [] } };
    const statement = { verb: text, isRead: true, fill: () => filled };
    if (commits) this.#isOpen = false;
    return (await this.#ask({ statement, ...plainRules }, {}, commits)).value;
  }

  /** Throws a `Stop` unless the request succeeds. */
  async #ask(request: RequestOperation, values: Values, mayWrite: boolean) {
    const isStatement = "statement" in request;
    const own = { values, ...(isStatement && { lease: this.#lease, onExchange: undefined }) };
    const attempt = await this.#sendOne(request, { ...this.#sender, ...own });
    this.#last = attempt;
    const { reading, sent } = attempt;
    const { outcome, request: filled, node } = sent;
    if (node !== this.#sender.node) this.#sender = { ...this.#sender, node };
    const statement = filled && "statement" in filled ? filled : undefined;
    if (statement && outcome.kind !== "not-sent") {
      const text = outcome.kind === "answer" ? outcome.text : `No response: ${outcome.error}`;
      this.#log.push({ line: statement.line, text });
    }
    const { cannotRollBack } = this.#lease.link ?? {};
    const isUndoable = this.#isOpen && !cannotRollBack && !statement?.statement.mayBePartial;
    const hasRun = reading.type === "ok" || reading.type === "info";
    // A procedure or a schema change may commit the writes before it, even if it fails.
    if (mayWrite && !isUndoable && (hasRun || this.#isOpen)) this.#mayHaveWritten = true;
    if (reading.type !== "ok") throw new Stop(reading);
    return reading;
  }

  #impossible(what: string): Stop {
    const error = `${what} got the reply ${this.#log.at(-1)?.text}`;
    return new Stop({ type: "info", error, malformed: true });
  }

  #weigh(error: unknown): Failure {
    const failure = error instanceof Stop ? error.failure : notSent(error);
    if (failure.malformed) return failure;
    if (!this.#mayHaveWritten)
      return failure.type === "info" ? { ...failure, type: "fail" } : failure;
    const { rejected, error: text, movedTo: _, ...known } = failure;
    return { ...known, type: "info", error: rejected ? `${text} after a write` : text };
  }

  /** Leaves no key watched, and no transaction open. In MySQL, the next one would commit it, even after a failed COMMIT. */
  async #giveUp(): Promise<void> {
    const { link } = this.#lease;
    const end = () => link?.end("closed");
    if (this.#isRedis) {
      if (this.#isOpen || this.#several.startsWithWatch) end();
    } else if (this.#hasBegun && !link?.isClosed) await this.#control("ROLLBACK", false).catch(end);
  }
}

function applies({ condition, place }: Part, values: Values): boolean {
  try {
    return condition === null || Boolean(condition(values));
  } catch (error) {
    throw new Stop(notSent(error, place));
  }
}

/** Any reply but an error is a success, and is the value. */
const plainRules = {
  refused: null,
  impossible: null,
  ok: null,
  shard: null,
  value: (seen: Values) => seen["body"],
};

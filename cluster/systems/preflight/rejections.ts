import { isReadOnly, isServed } from "porcupine-ts/internal";
import { InputError } from "../../interfaces/errors.ts";
import type { Invocation } from "../../interfaces/system.ts";
import { isTransient, tooEarly } from "../clients/http-messages.ts";
import { graceMs, watchMistakes } from "../clients/mistakes.ts";
import type { Answered, FirstCheck } from "./first-check.ts";

/** These statuses blame the form of a request, and not the state of the system. */
const malformed = [400, 405, 415, 422];

/** Tells a wrong request from a system that is still starting, so that `try` need not wait for `timeouts.start`. */
export class Rejections {
  readonly #system: FirstCheck["system"];
  readonly #noteLogins = watchMistakes();
  /** The failures of this round, by operation. */
  readonly #unserved = new Map<string, Answered[]>();
  /** Without such a sign, a store may refuse any request until its cluster has formed. */
  readonly #hasStarted: boolean;
  #servesWrites = false;
  #sinceMs = Infinity;

  constructor({ system, nodes }: FirstCheck) {
    const { ready, leader, logIn, customOperations } = system;
    const hasJourney = [...customOperations.values()].some(({ journey }) => journey);
    const isApplication = system.topology(nodes).application || logIn?.hasUsers || hasJourney;
    this.#system = system;
    this.#hasStarted = Boolean(isApplication || ready || leader);
  }

  note(invocation: Invocation, answered: Answered): void {
    const { f } = invocation;
    this.#servesWrites ||= answered.completion.type === "ok" && !isReadOnly(invocation);
    if (isServed(answered.completion)) this.#unserved.delete(f);
    else this.#unserved.getOrInsert(f, []).push(answered);
  }

  /** Throws an `InputError` once an operation has been rejected for a while. `reason` describes those of this round. */
  endRound(reason: string): void {
    const unserved = [...this.#unserved];
    this.#unserved.clear();
    const { placeOf } = this.#system;
    const rejected = unserved.filter(([, all]) => all.every((one) => this.#isRejection(one)));
    const [f = ""] = rejected[0] ?? [];
    // Other failures suggest that the system is still starting, unless it serves writes.
    const isRejected =
      rejected.length > 0 && (this.#servesWrites || rejected.length === unserved.length);
    this.#sinceMs = isRejected ? Math.min(this.#sinceMs, performance.now()) : Infinity;
    if (performance.now() - this.#sinceMs >= graceMs) {
      const advice =
        "Check the request and its expressions. If the system responds like this while it starts, add a `ready` probe or a health check.";
      const lines = [...reason.split("\n"), advice].join("\n  ");
      throw new InputError(`${placeOf(["operations", f])}: ${lines}`);
    }
    const unsent = unserved
      .flatMap(([, all]) => all)
      .flatMap(({ outcome }) => (outcome?.kind === "not-sent" ? outcome : []));
    if (this.#hasStarted) this.#noteLogins(unsent, `${placeOf(["operations"])}: ${reason}`);
  }

  #isRejection({ outcome }: Answered): boolean {
    const { client, tryNextNode } = this.#system;
    // A template threw. The errors of a client program could mean anything.
    if (outcome === undefined) return client.kind === "http";
    if (outcome.kind !== "answer" || isTransient(outcome)) return false;
    const { status, text } = outcome;
    if (status === null || status === tooEarly) return false;
    if (tryNextNode.some((pattern) => pattern.test(`${status} ${text}`))) return false;
    return this.#hasStarted || this.#servesWrites || malformed.includes(status);
  }
}

/** Reports a wrong statement, expression or password. It waits a little, because a replica may still lack a new table or user. */
export class Mistakes {
  #ofRound: string | undefined;
  #sinceMs = Infinity;

  note({ mistake }: Answered): void {
    this.#ofRound ??= mistake;
  }

  /** For a round that failed. Throws an `InputError`. */
  endRound(): void {
    const mistake = this.#ofRound;
    this.#ofRound = undefined;
    this.#sinceMs = mistake ? Math.min(this.#sinceMs, performance.now()) : Infinity;
    if (mistake && performance.now() - this.#sinceMs >= graceMs) throw new InputError(mistake);
  }
}

import { plainText } from "../../interfaces/plain-text.ts";
import { addSecret, hideSecrets } from "../../interfaces/secrets.ts";
import type { LogInQuestion } from "../system.ts";
import type { Question } from "./connections.ts";
import type { TextOutcome } from "./exchange-text.ts";
import { fillRequest, parseBody, type Values } from "./http-messages.ts";

/** A token, or what kept a client from getting one: then nothing else was sent. */
export type LoggedIn =
  | { readonly token: string }
  | { readonly kind: "not-sent"; readonly error: string };

type Ask = (question: Question) => Promise<TextOutcome>;

/** The token that a store gives for a password. All clients of a run have the same one. */
export class LogIn {
  readonly #question: LogInQuestion;
  #last: Promise<LoggedIn> | null = null;
  #token: string | null = null;

  constructor(question: LogInQuestion) {
    this.#question = question;
  }

  /** Asks for one unless somebody has. Never rejects. */
  token(values: Values, ask: Ask): Promise<LoggedIn> {
    this.#last ??= this.#logIn(values, ask)
      // A text that throws.
      .catch((error: Error) => refuse(hideSecrets(error.message)))
      .then((loggedIn) => {
        if ("token" in loggedIn) this.#token = loggedIn.token;
        else this.#last = null;
        return loggedIn;
      });
    return this.#last;
  }

  /** A store may forget a token when it is started again, or after a while: the next client logs in anew. */
  forget(token: string): void {
    if (this.#token !== token) return;
    this.#token = null;
    this.#last = null;
  }

  async #logIn(values: Values, ask: Ask): Promise<LoggedIn> {
    const outcome = await ask(fillRequest(this.#question, {}, values));
    if (outcome.kind !== "answer") return refuse(outcome.error);
    const { status, headers, text } = outcome;
    const said = `${status} ${plainText(text)}`.trim().slice(0, 200);
    if (status === null || status >= 300) return refuse(said);
    const token = this.#question.token({ ...values, status, headers, body: parseBody(text) });
    if (typeof token !== "string" || token === "") {
      return refuse(`\`token\` of \`auth\` found none in ${said}`);
    }
    addSecret(token);
    return { token };
  }
}

function refuse(why: string): LoggedIn {
  return { kind: "not-sent", error: `no log-in: ${why}` };
}

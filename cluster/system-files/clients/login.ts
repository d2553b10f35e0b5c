import { plainText } from "../../interfaces/plain-text.ts";
import { addSecret, hideSecrets } from "../../interfaces/secrets.ts";
import type { LoginRequest } from "../system.ts";
import type { ClientRequest } from "./connections.ts";
import type { TextOutcome } from "./exchange-text.ts";
import { fillRequest, responseValues, type Values } from "./http-messages.ts";

/** A token, or the reason why the login failed. After a failure, nothing else was sent. */
export type LoggedIn =
  | { readonly token: string }
  | { readonly kind: "not-sent"; readonly error: string };

type Ask = (request: ClientRequest) => Promise<TextOutcome>;

/** The token that a store issues for a password. All clients of a run share it. */
export class LogIn {
  readonly #request: LoginRequest;
  #last: Promise<LoggedIn> | null = null;
  #token: string | null = null;

  constructor(request: LoginRequest) {
    this.#request = request;
  }

  /** Requests a token unless another client already has. Never rejects. */
  token(values: Values, ask: Ask): Promise<LoggedIn> {
    this.#last ??= this.#logIn(values, ask)
      // A template threw.
      .catch((error: Error) => refuse(hideSecrets(error.message)))
      .then((loggedIn) => {
        if ("token" in loggedIn) this.#token = loggedIn.token;
        else this.#last = null;
        return loggedIn;
      });
    return this.#last;
  }

  /** A token may expire, or be lost when the store restarts. The next client then logs in again. */
  forget(token: string): void {
    if (this.#token !== token) return;
    this.#token = null;
    this.#last = null;
  }

  async #logIn(values: Values, ask: Ask): Promise<LoggedIn> {
    const outcome = await ask(fillRequest(this.#request, {}, values));
    if (outcome.kind !== "answer") return refuse(outcome.error);
    const { status, text } = outcome;
    const output = `${status} ${plainText(text)}`.trim().slice(0, 200);
    if (status === null || status >= 300) return refuse(output);
    const token = this.#request.token(responseValues(values, outcome));
    if (typeof token !== "string" || token === "") {
      return refuse(`auth.token found no token in ${output}`);
    }
    addSecret(token);
    return { token };
  }
}

function refuse(why: string): LoggedIn {
  return { kind: "not-sent", error: `login failed: ${why}` };
}

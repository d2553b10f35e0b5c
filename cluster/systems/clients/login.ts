import type { Op } from "porcupine-ts";
import { messageOf } from "porcupine-ts/internal";
import type { NodeName } from "../../interfaces/node-env.ts";
import { redactStrictly } from "../../interfaces/secrets/guess-secrets.ts";
import { addSecret, hideSecrets } from "../../interfaces/secrets/secrets.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import { asksForPassword } from "../html-forms.ts";
import type { LoginRequest } from "../system-file.ts";
import type { ClientRequest } from "./connections.ts";
import type { Cookies } from "./cookies.ts";
import {
  type Answer,
  acceptsRedirect,
  fillRequest,
  isSuccess,
  isTransient,
  responseValues,
  summaryOf,
  tooEarly,
  type Values,
} from "./http-messages.ts";
import type { LoginPages } from "./login-pages.ts";
import { type Channel, type Visit, visit } from "./redirects.ts";

/** A sign-up or a login did not succeed. The message has no secrets. */
export class LoginError extends Error {
  /**
   * `refused`: another attempt would not help. `misrouted`: the system has no route for the request, which may be a mistake in the
   * system file. `failed`: the system may only be down or busy.
   */
  readonly code: "refused" | "misrouted" | "failed";
  /** For the history. Undefined for a sign-up, and for a request that was not sent. */
  readonly accessError: Op["accessError"];
  /** The response had status 429. */
  readonly isLimited: boolean;

  constructor(
    message: string,
    code: LoginError["code"],
    accessError?: Op["accessError"],
    isLimited = false,
  ) {
    super(hideSecrets(message));
    this.code = code;
    this.accessError = accessError;
    this.isLimited = isLimited;
  }
}

/** Where a client logs in. `values` describe the node. */
export type LoginPlace = {
  readonly channel: Channel;
  readonly node: NodeName;
  readonly values: Values;
  /** Gets each request and its end. With this, no request goes to a second node. */
  readonly onSent?: (request: ClientRequest, end: Visit) => void;
};

type Attempt = LoginPlace & {
  readonly what: "login" | "sign-up";
  readonly cookies: Cookies;
  readonly pages: LoginPages;
};

const responseCharsMax = 600;

/** Sends the requests of a sign-up or a login in order, and returns their named values. Throws a `LoginError`. */
export async function sendLogin(
  requests: readonly LoginRequest[],
  attempt: Attempt,
): Promise<Values> {
  const named: Record<string, unknown> = {};
  // An earlier form may rightly lead to the one that asks for the password.
  const lastForm = requests.findLastIndex((one) => "method" in one && one.method !== "GET");
  for (const [at, request] of requests.entries()) {
    const values = { ...attempt.values, ...named, cookies: attempt.cookies.byName() };
    try {
      Object.assign(named, await sendOne(request, { ...attempt, values }, at - lastForm));
    } catch (error) {
      if (error instanceof LoginError) throw error;
      throw new LoginError(
        `${request.place}: the ${attempt.what} was not sent: ${messageOf(error)}`,
        "refused",
      );
    }
  }
  return named;
}

/** Returns the request's named values. `position` is 0 for the form with the credentials, and negative before it. */
async function sendOne(request: LoginRequest, attempt: Attempt, position: number): Promise<Values> {
  const { what, channel, values, cookies, pages } = attempt;
  const filled = fillRequest(request, request.always, values);
  const stopsAt = (redirect: Answer) => acceptsRedirect(request, values, redirect);
  const isElsewhere = ({ status, text }: Answer): boolean =>
    channel.system.tryNextNode.some((pattern) => pattern.test(`${status} ${text}`));
  let end = await visit(channel, attempt.node, filled, { cookies, stopsAt });
  attempt.onSent?.(filled, end);
  // Of several entry services, only one may have the login. Of a store's nodes, only the leader may accept it.
  const mayBelongElsewhere = ({ outcome, isAfterWrite }: Visit): boolean => {
    if (outcome.kind !== "answer" || isAfterWrite || attempt.onSent) return false;
    const isDeclined = Number(outcome.status) >= 300 && !isTransient(outcome);
    const mayBeFollower = isDeclined && !channel.system.logIn?.hasUsers;
    return mayBeFollower || hasNoRoute(outcome) || isElsewhere(outcome);
  };
  let unreached: Visit | undefined;
  for (const node of channel.nodes.filter((one) => one !== attempt.node)) {
    if (!mayBelongElsewhere(end)) break;
    const other = await visit(channel, node, filled, { cookies, stopsAt });
    if (other.outcome.kind === "not-sent" && !other.isAfterWrite) unreached = other;
    else if (other.outcome.kind !== "answer" || other.isAfterWrite || !hasNoRoute(other.outcome))
      end = other;
  }
  // The node that is down may be the only one that accepts the login, so this is no refusal.
  if (unreached && mayBelongElsewhere(end)) end = unreached;
  const { outcome, url } = end;
  const failure = (code: LoginError["code"], message: string, isRejection = false) => {
    const accessError = isRejection ? "login-rejected" : "login-failed";
    const isLimited = code === "failed" && isRejection;
    return new LoginError(message, code, what === "login" ? accessError : undefined, isLimited);
  };
  if (outcome.kind !== "answer") throw failure("failed", `${what} failed: ${outcome.error}`);
  if (what === "login" && url !== null && "path" in filled) {
    if (position === 0) pages.learn(filled.path);
    else if (position < 0 && asksForPassword(outcome.text)) pages.learn(url.pathname, outcome.text);
  }
  try {
    const seen = responseValues({ ...values, cookies: cookies.byName() }, outcome);
    if (position === 0) refuseSameForm(request, attempt, end);
    return readValues(request, seen, end);
  } catch (error) {
    const failed = `${what} failed: ${summaryOf(outcome)}`;
    // A limit on login attempts responds with status 429.
    if (isTransient(outcome) || isElsewhere(outcome))
      throw failure("failed", failed, outcome.status === 429);
    if (hasNoRoute(outcome) && !end.isAfterWrite)
      throw failure(
        outcome.status === tooEarly ? "failed" : "misrouted",
        `${failed} (check the method and the path at ${request.place})`,
      );
    const target = outcome.headers.location?.replace(/[;?#].*/, "");
    const response =
      summaryOf({ ...outcome, text: redactStrictly(outcome.text) }, responseCharsMax) +
      (target ? ` (redirect to ${target})` : "");
    const message = `${request.place}: the ${what} was refused: ${messageOf(error)}. The response was ${response}`;
    // A form rejects a login with status 200 or a redirect.
    throw failure("refused", message, outcome.status !== null);
  }
}

/** A proxy responds like this until the application has started. Some applications also use 404 for a wrong password. */
function hasNoRoute(answer: Answer): boolean {
  return (
    [404, 405, 421, 424, tooEarly].includes(Number(answer.status)) &&
    !/[\s"](password|credentials)\b/i.test(summaryOf(answer))
  );
}

/** Many applications respond to a wrong password with status 200 and the same form. */
function refuseSameForm({ ok }: LoginRequest, { what, pages }: Attempt, end: Visit): void {
  if (end.url === null || end.outcome.kind !== "answer") return;
  const isShownAgain = ok === null && !end.isAfterWrite && asksForPassword(end.outcome.text);
  const isSentBack = what === "login" && (ok === null || end.next !== null) && pages.isEndOf(end);
  if (isShownAgain || isSentBack)
    throw new Error("it led back to the form. Check the account and the fields");
}

/** Throws with the reason if the response is no success. */
function readValues(request: LoginRequest, seen: Values, { url, next }: Visit): Values {
  if (!isSuccess(request, seen)) {
    if (request.ok !== null) throw new Error("`ok` is not true");
    if (Number(seen["status"]) >= 400) throw new Error("check the account and the request");
    if (url === null) throw new Error("`auth` follows no redirects. For a form, use `users.login`");
    throw new Error(
      `the redirect to ${next?.host} leaves the system or never ends. If it means success, accept it in \`ok\``,
    );
  }
  return mapValues(request.gives, (read, name) => {
    const value = read(seen);
    if (typeof value === "number") return value;
    if (typeof value !== "string" || value === "")
      throw new Error(`the expression for \`${name}\` found no text`);
    addSecret(value);
    return value;
  });
}

import type { Op } from "porcupine-ts";
import type { Template } from "../compile-template.ts";
import type { Lease } from "../statements/links.ts";
import type { RequestOperation, RequestText } from "../system-file.ts";
import type { ClientRequest } from "./connections.ts";
import type { TextOutcome } from "./exchange-text.ts";
import { acceptsRedirect, fillRequest, summaryOf, type Values } from "./http-messages.ts";
import { LoginError, type LoginPlace } from "./login.ts";
import { type OnExchange, type Visit, visit } from "./redirects.ts";
import { mustGuessLoss, type Session, type Sessions, sessionValues } from "./sessions.ts";

export type Sender = LoginPlace & {
  /** Null if the system has no login. */
  readonly sessions: Sessions | null;
  readonly headers: Readonly<Record<string, Template>>;
  /** The journey's own user, who sends the requests without `as`. */
  readonly user: number;
  readonly namedUsers: Readonly<Record<string, number>>;
  /** Does not see the requests of a login. */
  readonly onExchange?: OnExchange | undefined;
  readonly lease?: Lease;
  /** The session that the request must use. Default: the user's current one. */
  readonly within: Op["session"] | "new" | "newest" | "expired" | Session;
};

export type Sent = Pick<Visit, "outcome" | "node" | "hint"> & {
  readonly request?: ClientRequest;
  readonly session?: Session | undefined;
  /** Why the request had no session. */
  readonly problem?: "lost" | "refused";
  /** Set if the login failed, or the system did not know the session. */
  readonly accessError?: Op["accessError"];
  /** The write was redirected, and the next page asked for a login. */
  readonly endsLoggedOut?: boolean;
};

/** Sends a request as a user, after a login if necessary. A user's request that was turned away had no effect, and counts as not sent. */
export async function sendInSession(
  request: RequestText & Partial<Pick<RequestOperation, "ok">>,
  sender: Sender,
): Promise<Sent> {
  const { channel, node, sessions, within, lease } = sender;
  const user = userOf(request.as, sender);
  let session: Session | undefined;
  try {
    await logInNamed(request, sender);
    if (typeof within === "object") session = within;
    else if (within === "new" || within === "newest")
      session = await sessions?.spareOf(user, sender, within === "newest");
    else session = sessions?.retired.get(within) ?? (await sessions?.of(user, sender));
    if (session && within === "expired") session = await sessions?.expiredCopy(session, sender);
  } catch (error) {
    if (!(error instanceof LoginError)) throw error;
    return {
      node,
      outcome: { kind: "not-sent", error: error.message, isMisrouted: error.code === "misrouted" },
      accessError: error.accessError,
      ...(error.code === "refused" && { problem: "refused" }),
    };
  }
  if (typeof within === "number" && within !== session?.number)
    return { node, outcome: notSent("the session was lost"), problem: "lost" };
  const values = valuesIn(session, sender);
  const { logIn } = channel.system;
  const filled = fillRequest(request, sender.headers, values);
  const end = await visit(channel, node, lease ? { ...filled, lease } : filled, {
    onExchange: sender.onExchange,
    cookies: logIn?.hasUsers ? session?.cookies : undefined,
    stopsAt: (redirect, next) =>
      sessions?.pages.has(next) || acceptsRedirect(request, values, redirect),
  }).catch((error: NodeJS.ErrnoException) => {
    // The login may have taken an error page for its token, which no header can hold.
    if (error.code === "ERR_INVALID_CHAR" && !session?.hasWorked) session?.end();
    throw error;
  });
  const { outcome, url, next } = end;
  const isLoggedOut = sessions?.isLoggedOut(end, values) === true;
  const showsForm = !isLoggedOut && mustGuessLoss(logIn) && sessions?.pages.resembles(end);
  if (isLoggedOut || showsForm) session?.end();
  if (showsForm) {
    const error =
      "the response has the login form. If users who are logged in also get it, set `users.loggedOut`";
    return { ...end, outcome: { kind: "lost", error }, problem: "lost" };
  }
  // The write may have succeeded before the next page failed, so no rule may take that failure for the write's own.
  if (
    end.isAfterWrite &&
    (isLoggedOut || outcome.kind !== "answer" || Number(outcome.status) >= 400)
  ) {
    const why = outcome.kind === "answer" ? summaryOf(outcome) : outcome.error;
    return {
      ...end,
      session,
      endsLoggedOut: isLoggedOut,
      outcome: { kind: "lost", error: `after a redirect: ${isLoggedOut ? "logged out" : why}` },
    };
  }
  if (!isLoggedOut || outcome.kind !== "answer") return { ...end, session, request: filled };
  // With `auth`, the patterns of the system file decide what a 401 means.
  if (url === null) return { ...end, session, problem: "lost" };
  const why = next === null ? summaryOf(outcome) : "redirected to the login page";
  return {
    ...end,
    outcome: notSent(`logged out: ${why}`),
    problem: "lost",
    accessError: "logged-out",
  };
}

export function userOf(
  name: string | undefined,
  { user, namedUsers }: Pick<Sender, "user" | "namedUsers">,
): number {
  return namedUsers[name ?? ""] ?? user;
}

/** Logs in the named users that a request's templates mention. Throws a `LoginError`. */
export async function logInNamed(
  { uses }: Pick<RequestText, "uses">,
  sender: Sender,
): Promise<void> {
  for (const [name, user] of Object.entries(sender.namedUsers))
    if (uses?.includes(name)) await sender.sessions?.of(user, sender);
}

/** All variables of a request in this session. */
export function valuesIn(session: Session | undefined, sender: Sender): Values {
  const { values, sessions, namedUsers } = sender;
  return { ...values, ...sessions?.variablesOf(namedUsers), ...sessionValues(session) };
}

/** An application that has lost a session may only say that the request is forbidden, or that its CSRF token is wrong. */
export function mayBeLoggedOut({ outcome }: Sent): boolean {
  if (outcome.kind !== "answer") return false;
  const { status, text } = outcome;
  return (
    status === 403 ||
    status === 419 ||
    ((status === 400 || status === 422) && /csrf|authenticity/i.test(text))
  );
}

function notSent(error: string): TextOutcome {
  return { kind: "not-sent", error };
}

import type { LookupResponse } from "../../interfaces/custom-operations.ts";
import type { Completion, Invocation } from "../../interfaces/system.ts";
import {
  headersUsedBy,
  isTransient,
  lookupCharsMax,
  reportsError,
  responseValues,
  summaryOf,
} from "../../systems/clients/http-messages.ts";
import {
  mayBeLoggedOut,
  type Sender,
  type Sent,
  sendInSession,
  userOf,
} from "../../systems/clients/send-in-session.ts";
import { mustGuessLoss, type Sessions, sessionValues } from "../../systems/clients/sessions.ts";
import type { RequestOperation, RequestText } from "../../systems/system-file.ts";

const lost: Completion = { type: "fail", error: "the session was lost", session: "lost" };

/** A lookup without a session says nothing about its object, so it logs in again, unless the object ended with the session. */
export async function lookUp(
  operation: RequestOperation | undefined,
  { f, within, page, observes }: Invocation,
  given: Sender,
): Promise<Completion> {
  const { client } = given.channel.system;
  const reads: Record<string, RequestText | undefined> = {
    ...Object(client.kind === "http" && client.reads),
    operation,
    lookup: operation?.lookup,
  };
  const request = observes === undefined && page ? operation?.list : reads[observes ?? "lookup"];
  if (request === undefined) throw new RangeError(`${f} has no lookup`);
  const { customOperations, logIn, errorIf } = given.channel.system;
  const { scope } = customOperations.get(f)?.eventually || {};
  const own = scope === "session" ? given.within : undefined;
  const sender: Sender = {
    ...given,
    values: { ...given.values, ...page },
    within: within === "own" ? given.within : (within ?? own),
  };
  let sent = await sendInSession(request, sender);
  if (within === "expired" && sent.problem === "lost") return lost;
  const isSuspect = scope !== undefined && sent.session?.isUsed && mayBeLoggedOut(sent);
  if (sent.problem === "lost" || (isSuspect && !logIn?.loggedOut)) {
    sent.session?.end();
    if (own !== undefined) return lost;
    sent = await sendInSession(request, sender);
  }
  // A second login shows whether the response is about the object, and leaves the user's session open.
  if (
    within === undefined &&
    (mayBeUnusable(sent) || (isSuspect && logIn?.loggedOut && own === undefined))
  ) {
    const second = await sendInSession(request, { ...sender, within: "new" });
    if (statusOf(second) !== statusOf(sent)) {
      if (own !== undefined && second.outcome.kind === "answer") return lost;
      sent = second;
    }
  }
  const { outcome, session, problem } = sent;
  if (outcome.kind !== "answer") return { type: "fail", error: outcome.error };
  const leavesSystem = scope !== undefined && String(outcome.status).startsWith("3");
  // Such a response says nothing about the object either, even if it makes `expect` true.
  const isFailure =
    outcome.reply?.error !== undefined ||
    (isTransient(outcome) && (observes === undefined || statusOf(sent) < 500));
  const values = responseValues(session ? sessionValues(session) : {}, outcome);
  const isError = reportsError(errorIf, values);
  if (
    (problem && !logIn?.expects401) ||
    leavesSystem ||
    isFailure ||
    (isError && observes === undefined)
  )
    return { type: "fail", error: summaryOf(outcome) };
  const errorHeaders = isError && headersUsedBy(errorIf, values);
  const value: LookupResponse = {
    summary: observes === undefined ? summaryOf(outcome, lookupCharsMax) : "",
    values,
    ...(logIn?.names?.[0] && { usersOf: usersOf(request, sender) }),
    ...(isError && { isError }),
    ...(errorHeaders && { errorHeaders }),
    ...(session && (logIn?.login[0] || logIn?.loggedOut) && { session: session.number }),
    ...(problem && { isUnauthorized: true }),
    ...(mustGuessLoss(logIn) && Number(outcome.status) < 300 && { mayBeAnonymous: true }),
  };
  return { type: "ok", value };
}

function usersOf({ as }: RequestText, sender: Sender): NonNullable<LookupResponse["usersOf"]> {
  const sessions = sender.sessions as Sessions;
  return ({ user = sender.user, namedUsers: chosen }, name) => {
    const isOwn = user === sender.user && chosen === undefined;
    const namedUsers = isOwn ? sender.namedUsers : sessions.namedBy({ user, namedUsers: chosen });
    const viewer = userOf(name, { user, namedUsers });
    return {
      ...sessions.variablesOf(namedUsers),
      ...(viewer !== userOf(as, sender) && sessions.valuesOf(viewer)),
    };
  };
}

function statusOf({ outcome }: Sent): number {
  return outcome.kind === "answer" ? Number(outcome.status) : 0;
}

/** An absent object gets a second look anyway. */
function mayBeUnusable(sent: Sent): boolean {
  return (
    sent.session?.hasWorked === false &&
    !sent.problem &&
    statusOf(sent) >= 400 &&
    statusOf(sent) !== 404
  );
}

// Reads the object of an earlier call, and decides whether the response is evidence about that object.
//
// For example, `POST /orders` has returned the id 7, so its `eventually` sends `GET /orders/7`. Status 200 and status 404 are both
// evidence: the lookup is `ok`, and its caller applies `expect`. Status 503 or a lost session is none, and the lookup is `fail`.
//
// The snapshots of `explore` send their reads here too. For them, a server error is also evidence, because it may show damaged data.
import type { LookupResponse } from "../../interfaces/custom-operations.ts";
import type { Completion, Invocation } from "../../interfaces/system.ts";
import {
  type Answer,
  headersUsedBy,
  isTransient,
  lookupCharsMax,
  reportsError,
  responseValues,
  summaryOf,
} from "../../systems/clients/http-messages.ts";
import { type Sender, userOf } from "../../systems/clients/send-in-session.ts";
import { mustGuessLoss, type Sessions, sessionValues } from "../../systems/clients/sessions.ts";
import type { RequestOperation, RequestText, SystemFile } from "../../systems/system-file.ts";
import { sendLookup } from "./lookup-session.ts";

/** `caller` has the user, the session and the values of the earlier call. An `ok` has a `LookupResponse` as its value. */
export async function lookUp(
  operation: RequestOperation | undefined,
  invocation: Invocation,
  caller: Sender,
): Promise<Completion> {
  const { f, within, page, observes } = invocation;
  const { system } = caller.channel;
  const { customOperations, logIn, errorIf } = system;
  const request = requestOf(invocation, operation, system);
  if (request === undefined) throw new RangeError(`${f} has no \`eventually\` request`);
  const { scope } = customOperations.get(f)?.eventually || {};
  const sender = { ...caller, values: { ...caller.values, ...page } };
  const sent = await sendLookup(request, sender, scope, within);
  if (sent === "session lost")
    return { type: "fail", error: "the session was lost", session: "lost" };
  const { outcome, session } = sent;
  if (outcome.kind !== "answer") return { type: "fail", error: outcome.error };

  const isSnapshot = observes !== undefined;
  const values = responseValues(session ? sessionValues(session) : {}, outcome);
  const isError = reportsError(errorIf, values);
  const isUnauthorized = sent.problem !== undefined;
  // The redirects within the system have been followed.
  const leavesSystem = scope !== undefined && String(outcome.status).startsWith("3");
  // These responses say nothing about the object, even if they make `expect` true.
  if (
    (isUnauthorized && !logIn?.expects401) ||
    leavesSystem ||
    isPassingFailure(outcome, isSnapshot) ||
    (isError && !isSnapshot)
  )
    return { type: "fail", error: summaryOf(outcome) };

  const errorHeaders = isError && headersUsedBy(errorIf, values);
  const value: LookupResponse = {
    summary: isSnapshot ? "" : summaryOf(outcome, lookupCharsMax),
    values,
    ...(logIn?.names?.[0] && { usersOf: usersOf(request, sender) }),
    ...(isError && { isError }),
    ...(errorHeaders && { errorHeaders }),
    ...(session && (logIn?.login[0] || logIn?.loggedOut) && { session: session.number }),
    ...(isUnauthorized && { isUnauthorized }),
    ...(mustGuessLoss(logIn) && Number(outcome.status) < 300 && { mayBeAnonymous: true }),
  };
  return { type: "ok", value };
}

/** A snapshot names its read. Otherwise this is the operation's `eventually`, or one page of its `eventually.find`. */
function requestOf(
  { observes, page }: Invocation,
  operation: RequestOperation | undefined,
  { client }: SystemFile,
): RequestText | undefined {
  if (observes === undefined) return page ? operation?.list : operation?.lookup;
  if (observes === "lookup") return operation?.lookup;
  if (observes === "operation") return operation;
  return client.kind === "http" ? client.reads?.[observes] : undefined;
}

/** An error of SQL or Redis, or a status such as 429. For a snapshot, a 5xx status may last. */
function isPassingFailure(answer: Answer, isSnapshot: boolean): boolean {
  if (answer.reply?.error !== undefined) return true;
  return isTransient(answer) && !(isSnapshot && Number(answer.status) >= 500);
}

/**
 * One response serves all calls of an object, but the `expect` of each call may name its own users. The result gives their
 * variables: those of the call's named users, and those of the user who would have sent its lookup, if that is not our sender.
 */
function usersOf({ as }: RequestText, sender: Sender): NonNullable<LookupResponse["usersOf"]> {
  const sessions = sender.sessions as Sessions;
  return ({ user = sender.user, namedUsers: chosen }, viewerName) => {
    const hasSameUsers = user === sender.user && chosen === undefined;
    const namedUsers = hasSameUsers
      ? sender.namedUsers
      : sessions.namedBy({ user, namedUsers: chosen });
    const viewer = userOf(viewerName, { user, namedUsers });
    return {
      ...sessions.variablesOf(namedUsers),
      ...(viewer !== userOf(as, sender) && sessions.valuesOf(viewer)),
    };
  };
}

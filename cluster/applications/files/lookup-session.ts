// Sends a lookup in a session that works. Without one, a response says nothing about the object.
//
// For example, a fault has ended Ann's session, and `GET /orders/7` gets status 403. She logs in again, and the lookup is repeated.
// That would not help for a guest's cart, which has the scope `session` and ends with it. Such a lookup reports the lost session.
import type { Scope } from "../../interfaces/custom-operations.ts";
import type { Invocation } from "../../interfaces/system.ts";
import {
  mayBeLoggedOut,
  type Sender,
  type Sent,
  sendInSession,
} from "../../systems/clients/send-in-session.ts";
import type { RequestText } from "../../systems/system-file.ts";

/**
 * `caller.within` is the session of the call whose object is looked up. `chosen` replaces the usual choice of a session. `scope` is
 * undefined if the system has no users.
 */
export async function sendLookup(
  request: RequestText,
  caller: Sender,
  scope: Scope | undefined,
  chosen: Invocation["within"],
): Promise<Sent | "session lost"> {
  const endsWithSession = scope === "session" && caller.within !== undefined;
  const usual = endsWithSession ? caller.within : undefined;
  const sender = { ...caller, within: chosen === "own" ? caller.within : (chosen ?? usual) };
  let sent = await sendInSession(request, sender);
  // A lookup with forged tokens only asks whether the application notices them.
  if (chosen === "expired" && sent.problem === "lost") return "session lost";

  // A response such as status 403 may mean a lost session. If the file has `loggedOut`, it more likely concerns the object.
  const isForbidden = scope !== undefined && sent.session?.isUsed === true && mayBeLoggedOut(sent);
  const hasLoggedOut = Boolean(caller.channel.system.logIn?.loggedOut);
  if (sent.problem === "lost" || (isForbidden && !hasLoggedOut)) {
    sent.session?.end();
    if (endsWithSession) return "session lost";
    sent = await sendInSession(request, sender);
  }

  const isDoubtful = mayHaveBadToken(sent) || (isForbidden && hasLoggedOut && !endsWithSession);
  if (chosen !== undefined || !isDoubtful) return sent;
  // A second login shows whether the response is about the object, and leaves the user's session open.
  const second = await sendInSession(request, { ...sender, within: "new" });
  if (statusOf(second) === statusOf(sent)) return sent;
  return endsWithSession && second.outcome.kind === "answer" ? "session lost" : second;
}

/** A login during a fault can return an unusable token. Status 404 is left out, because a missing object is looked up again anyway. */
function mayHaveBadToken(sent: Sent): boolean {
  const status = statusOf(sent);
  return sent.session?.hasWorked === false && !sent.problem && status >= 400 && status !== 404;
}

function statusOf({ outcome }: Sent): number {
  return outcome.kind === "answer" ? Number(outcome.status) : 0;
}

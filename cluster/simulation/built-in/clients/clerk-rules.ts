/**
 * Pure functions that derive the outcome of an operation from its attempts. `README.md` has the reasoning.
 *
 * A clerk may send an operation several times. `effectOf` classifies the *effect* of each attempt on its own. `complete` and
 * `giveUp` then also take the earlier attempts into account. Only the *doubt* is kept from earlier attempts: the error of the
 * first attempt that may have taken effect or still may. It is null while every attempt is known to have had no effect.
 *
 * The clerk calls these functions through a table (`clerkRules`), so that a planted bug can replace one of them.
 */
import type { NodeName, Outcome, Request } from "../../../interfaces/node-env.ts";
import type { ClientContext } from "../../../interfaces/system.ts";
import { type Fields, fieldsOf, isCount } from "../body-fields.ts";
import { pathOf } from "../key-path.ts";
import type { Command } from "../versioned-store/state-machine.ts";

/** An operation of the store's API. It is the same in every attempt. */
export type Call = { readonly f: "get"; readonly key: string } | Required<Command>;

/** The effect of one attempt on the store, as far as its outcome proves. */
export type CopyEffect =
  /** The attempt took effect. `value` is the result of a get (null = absent, version 0), and otherwise null. */
  | { readonly kind: "done"; readonly value: string | null; readonly version: number }
  /** The attempt was executed and changed nothing. `version` is the key's version then, if the server reports it. */
  | {
      readonly kind: "refused";
      readonly error: "ErrVersion" | "ErrNoKey";
      readonly version: number | null;
    }
  /** The session has expired and the attempt had no effect. It may be retried in a new session with this epoch. */
  | { readonly kind: "expired"; readonly error: "ErrSession"; readonly epoch: number }
  /** The attempt had no effect and never will. No other node would accept it. */
  | { readonly kind: "malformed"; readonly error: string }
  /** The attempt had no effect and never will. Another node may accept a retry, and so may this node later. */
  | { readonly kind: "nothing"; readonly error: string; readonly leader: NodeName | null }
  /** The attempt may have taken effect, or may take effect later. */
  | { readonly kind: "unknown"; readonly error: string };

/** The outcome of the operation in a history's terms: `fail` had no effect, and `info` may have had one. */
export type CallCompletion =
  | { readonly type: "ok"; readonly value: string | null; readonly version: number }
  | { readonly type: "fail"; readonly error: string }
  | { readonly type: "info"; readonly error: string };

export function formatRequest(call: Call): Request {
  const path = pathOf(call.key);
  switch (call.f) {
    case "get":
      return { method: "GET", path };
    case "put":
      return { method: "PUT", path, body: { value: call.value, version: call.version } };
    case "append": {
      const { text, client, sequence, epoch } = call;
      return { method: "POST", path: `${path}/append`, body: { text, client, sequence, epoch } };
    }
  }
}

/** Only a response that exactly matches the API proves anything. Any other response is `unknown`. */
export function effectOf(call: Call, outcome: Outcome): CopyEffect {
  if (outcome.kind === "not-sent") return { kind: "nothing", error: "refused", leader: null };
  if (outcome.kind === "lost") return { kind: "unknown", error: outcome.error };

  const { status } = outcome;
  const body = fieldsOf(outcome.body);
  const { error, version, epoch } = body;
  if (status === 200) {
    const done = judgeDone(call, body);
    if (done !== null) return done;
  }
  if (status === 404 && error === "ErrNoKey") {
    if (call.f === "get") return { kind: "done", value: null, version: 0 };
    if (call.f === "put") return { kind: "refused", error, version: null };
  }
  if (status === 409 && error === "ErrVersion" && call.f === "put") {
    return { kind: "refused", error, version: isCount(version) ? version : null };
  }
  if (status === 409 && error === "ErrSession" && call.f === "append") {
    if (isCount(epoch)) return { kind: "expired", error, epoch };
  }
  if (status === 421 && error === "not-leader") {
    const leader = typeof body["leader"] === "string" ? body["leader"] : null;
    return { kind: "nothing", error, leader };
  }
  if (status === 400 && error === "bad-request") return { kind: "malformed", error };
  return {
    kind: "unknown",
    error: status === 503 && error === "outcome-unknown" ? error : `http-${status}`,
  };
}

function judgeDone(call: Call, body: Fields): CopyEffect | null {
  const { value, version } = body;
  if (!isCount(version)) return null;
  if (call.f !== "get") return { kind: "done", value: null, version };
  return typeof value === "string" ? { kind: "done", value, version } : null;
}

/**
 * Returns the completion if this attempt decides the operation. Otherwise, returns the call to send next, which is the same
 * call except for a new epoch if the session expired.
 *
 * `doubt` covers only the attempts *before* this one.
 */
export function complete(
  call: Call,
  effect: CopyEffect,
  doubt: string | null,
): CallCompletion | Call {
  switch (effect.kind) {
    case "done":
      return { type: "ok", value: effect.value, version: effect.version };
    case "refused":
      if (doubt === null) return { type: "fail", error: effect.error };
      return { type: "info", error: isOvertaken(call, effect.version) ? "ErrMaybe" : doubt };
    case "malformed":
      if (doubt === null) return { type: "fail", error: effect.error };
      return { type: "info", error: doubt };
    case "expired":
      // The record of earlier attempts expired with the session, so a retry could execute twice.
      if (doubt !== null) return { type: "info", error: doubt };
      return call.f === "append" ? { ...call, epoch: effect.epoch } : call;
    case "nothing":
    case "unknown":
      return call;
  }
}

/** Returns the doubt including this attempt. The first reason is kept, whatever follows. */
function doubtAfter(effect: CopyEffect, doubt: string | null): string | null {
  return doubt ?? (effect.kind === "unknown" ? effect.error : null);
}

/** Names a client's session with the store. Each process has one session, and numbers its appends within it. */
function sessionOf({ process }: Pick<ClientContext, "process" | "thread">): string {
  return `p${process}`;
}

/** Returns the completion of an operation that has no time left for a retry. */
function giveUp(doubt: string | null, lastError: string): CallCompletion {
  if (doubt !== null) return { type: "info", error: doubt };
  return { type: "fail", error: lastError };
}

/**
 * Versions only increase, so no attempt of a put can take effect once the key is past the put's version. At a lower version,
 * an earlier attempt may still be in flight and match later.
 */
function isOvertaken(call: Call, versionSeen: number | null): boolean {
  return call.f === "put" && versionSeen !== null && versionSeen > call.version;
}

/** The clerk's replaceable rules. */
export type ClerkRules = Readonly<typeof clerkRules>;

export const clerkRules = {
  effectOf,
  complete,
  doubtAfter,
  giveUp,
  sessionOf,
};

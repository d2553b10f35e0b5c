import { isReadOnly, messageOf } from "porcupine-ts";
import type { RunCheck } from "../../interfaces/command-checks.ts";
import type { Call } from "../../interfaces/custom-operations.ts";
import type { Address, NodeName, RawRequest } from "../../interfaces/node-env.ts";
import { isSecretField } from "../../interfaces/secrets/secret-names.ts";
import { hideSecrets } from "../../interfaces/secrets/secrets.ts";
import type {
  Client,
  Completion,
  Invocation,
  ProbeResponse,
  Route,
} from "../../interfaces/subject.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
import { runCommandStep } from "../application/command-steps.ts";
import { lookUp } from "../application/look-up.ts";
import { requestValues } from "../place-values.ts";
import type { RequestOperation, System, SystemClient } from "../system.ts";
import { hideTokens } from "../system-secrets.ts";
import { Connections } from "./connections.ts";
import type { TextOutcome } from "./exchange-text.ts";
import {
  type Answer,
  callValues,
  isSuccess,
  isTransient,
  parseBody,
  reportsError,
  responseValues,
  summaryOf,
  type Values,
} from "./http-messages.ts";
import { readShard } from "./read-shards.ts";
import type { OnExchange, Visit } from "./redirects.ts";
import {
  mayBeLoggedOut,
  type Sender,
  type Sent,
  sendInSession,
  valuesIn,
} from "./send-in-session.ts";
import { mustGuessLoss, type Sessions } from "./sessions.ts";
import type { VersionNumbers } from "./version-numbers.ts";
import { perform } from "./versioned-operations.ts";

export type HttpPlace = {
  readonly addresses: Readonly<Record<NodeName, Address>>;
  readonly nodes: readonly NodeName[];
  /** The node that it contacts first. */
  readonly home: NodeName;
  readonly route: Route;
  /** Decides the nodes of the route `random`. */
  readonly seed?: string;
  readonly timeoutMs: number;
  /** Shared by all clients of a run. */
  readonly versions: VersionNumbers;
  /** Also shared. Null if no login is needed. */
  readonly sessions?: Sessions | null;
  /** The user of the operations that name none. Default: 0. */
  readonly user?: number;
  readonly runCheck?: RunCheck | undefined;
  /** Called with each raw response, or with the failure to get one. */
  readonly onAnswer?: (outcome: TextOutcome) => void;
  /** Called for each request of the operation `f`. A command has no request. */
  readonly onExchange?: (
    f: string,
    outcome: TextOutcome,
    tookMs: number,
    request?: RawRequest,
  ) => void;
};

type HttpClient = Extract<SystemClient, { readonly kind: "http" }>;

/** What one node's response, or lack of one, means for the operation. */
type Reading =
  | { readonly type: "ok"; readonly value: unknown; readonly shard?: string }
  | { readonly type: "fail" | "info"; readonly error: string; readonly rejected?: true }
  /** The request had no effect here, but another node may accept it. */
  | { readonly type: "tryNextNode"; readonly error: string };

/**
 * Sends the operations of a system file as HTTP requests or TCP lines. Each goes to one node, and to the next node only if it
 * had no effect.
 */
export function openHttpClient(system: System, spec: HttpClient, place: HttpPlace): Client {
  const connections = new Connections(system.tls);
  let isClosed = false;
  const { nodes, addresses, route, timeoutMs, versions, sessions = null } = place;
  const places = requestValues(system, addresses);
  let home = place.home;
  const rng = createRng(place.seed ?? 0);

  function senderOf(
    { user = place.user ?? 0, session, namedUsers: chosen }: Call,
    node: NodeName,
    given: Values,
    untilMs: number,
  ): Sender {
    const channel = { system, connections, addresses, nodes, untilMs };
    const values = { ...places[node], ...given };
    const who = { user, namedUsers: sessions?.namedBy({ user, namedUsers: chosen }) ?? {} };
    return { channel, node, values, sessions, headers: spec.headers, ...who, within: session };
  }

  async function ask(call: Invocation, given: Values, untilMs: number): Promise<Completion> {
    const { f } = call;
    const operation = spec.operations[f];
    if (operation === undefined) throw new RangeError(`${system.name} has no operation ${f}`);
    const missing = system.customOperations.get(f)?.lacks?.(call);
    if (missing)
      return { type: "fail", error: `not sent: an earlier step returned no \`${missing}\`` };
    const { onAnswer, onExchange } = listenersOf(f, system, places, place);
    if (operation.command)
      return runCommandStep(operation, senderOf(call, home, given, untilMs), {
        ...place,
        onAnswer,
      });
    let last: Completion = { type: "fail", error: "no node was tried" };
    for (const at of nodes.keys()) {
      const first = nodes[(nodes.indexOf(home) + at) % nodes.length] ?? home;
      const sender = senderOf(call, first, given, untilMs);
      const sent = await sendInSession(operation, { ...sender, onExchange });
      const { outcome, node } = sent;
      sessions?.noteOperation(sent.session);
      const reading = {
        ...readInSession(f, operation, sender, sent),
        ...(call.isQuoted && quote(sent)),
      };
      if (reading.type === "ok" && outcome.kind === "answer") {
        sessions?.acknowledgements.add(kindOf(f, outcome));
        if (call.journey)
          hideStepTokens(spec, f, { ...sender.values, [f]: reading.value }, outcome);
      }
      place.onAnswer?.(outcome);
      if (reading.type === "ok") {
        if (route !== "pinned") home = node;
        return { ...reading, node };
      }
      last = { ...reading, type: reading.type === "info" ? "info" : "fail", node };
      // The next node would get the call in a new session, and the history would not show the loss.
      if (reading.session === "lost" || reading.session === "refused") return last;
      const mayGoOn =
        reading.type === "tryNextNode" || (outcome.kind === "not-sent" && route !== "pinned");
      if (!mayGoOn || call.isDirect || isClosed || performance.now() >= untilMs) return last;
    }
    return last;
  }

  return {
    invoke: (invocation, done) => {
      const { key, journey } = invocation;
      const untilMs = performance.now() + (invocation.patientMs ?? timeoutMs);
      if (route === "random") home = rng.pick(nodes);
      const askWith = (f: string, values: Values) =>
        ask({ ...invocation, f }, { ...journey?.results, key, ...values }, untilMs);
      const completed =
        sendAside(spec, invocation, (call, values) => senderOf(call, home, values, untilMs)) ??
        perform(invocation, { model: system.model, versions, ask: askWith });
      completed.then(
        (completion) => {
          if (!isClosed) done(completion);
        },
        // A template threw before anything was sent. The preflight check reports this mistake.
        (error: Error) => done({ type: "fail", error: `not sent: ${hideSecrets(error.message)}` }),
      );
    },
    close() {
      isClosed = true;
      connections.close();
    },
  };
}

/** Passes on what the operation `f` sends and receives: the output of its command, or each of its requests. */
function listenersOf(
  f: string,
  { tls }: System,
  places: Readonly<Record<NodeName, Values>>,
  place: HttpPlace,
): { readonly onAnswer: (outcome: TextOutcome) => void; readonly onExchange: OnExchange } {
  return {
    onAnswer(outcome) {
      place.onAnswer?.(outcome);
      place.onExchange?.(f, outcome, 0);
    },
    onExchange(node, request, outcome, tookMs) {
      const scheme = "line" in request ? "" : tls === null ? "http://" : "https://";
      const origin = `${scheme}${places[node]?.["address"]}`;
      place.onExchange?.(f, outcome, tookMs, { origin, ...request });
    },
  };
}

/** Undefined for an ordinary operation. */
function sendAside(
  spec: HttpClient,
  invocation: Invocation,
  senderOf: (call: Call, values: Values) => Sender,
): Promise<Completion> | undefined {
  const { f, lookup, isProbe } = invocation;
  if (invocation.onlyLogsIn) return logIn(senderOf(invocation, {}));
  if (invocation.onlySignsUp) return signUp(invocation, senderOf(invocation, {}));
  if (lookup === undefined) return undefined;
  const { namedUsers = invocation.namedUsers } = lookup;
  const sender = senderOf({ ...lookup, namedUsers }, callValues(lookup));
  return (isProbe ? probe : lookUp)(spec.operations[f], invocation, sender);
}

async function logIn(sender: Sender): Promise<Completion> {
  try {
    const session = await sender.sessions?.of(sender.user, sender);
    const ids = session && sender.sessions?.idsOf(session);
    return { type: "ok", value: Object(session?.values["user"]).name, ids };
  } catch (error) {
    return { type: "fail", error: hideSecrets((error as Error).message) };
  }
}

/** See `Invocation.onlySignsUp`. */
async function signUp({ isQuoted }: Invocation, sender: Sender): Promise<Completion> {
  const { channel, node, sessions, user } = sender;
  let last: (Sent & Visit) | undefined;
  const onSent: Sender["onSent"] = (request, end) => {
    last = { ...end, request };
  };
  const end = await Promise.resolve(sessions?.signUpAgain(user, { ...sender, onSent })).then(
    (fields) => ({ type: "ok", value: Object(fields).name }) as const,
    (error: Error) => ({ type: "info", error: hideSecrets(error.message) }) as const,
  );
  if (last === undefined)
    return { type: "fail", error: `not sent: ${Object(end).error ?? "no `signUp`"}` };
  // The sign-up's own rules have decided about its success. The system's rules decide what a failure means.
  const rules = {
    line: () => "",
    refused: null,
    value: null,
    shard: null,
    ok: () => end.type === "ok",
  };
  const reading = readOutcome(channel.system, "", rules, {}, last.outcome);
  const seen = { node, ...(isQuoted && quote(last)) };
  if (reading.type === "ok") return { ...end, ...seen };
  const type = reading.type === "info" || last.isAfterWrite ? "info" : "fail";
  return { type, error: hideSecrets(reading.error), ...seen };
}

/** A token shows by its name, or by the header in which another step sends it. `values` has the result of the step `f`. */
function hideStepTokens(spec: HttpClient, f: string, values: Values, { text }: Answer): void {
  const credentials = Object.values(spec.operations)
    .flatMap((one) => [one, one.lookup])
    .flatMap((one) => (one && "headers" in one ? Object.entries(one.headers) : []))
    .flatMap(([name, template]) => {
      try {
        return isSecretField(name) ? String(template(values)) : [];
      } catch {
        return []; // It needs another step.
      }
    });
  hideTokens(values[f], [{ [f]: values[f] }, parseBody(text)], credentials.join(" "));
}

const quotedCharsMax = 300;

function quote({ request, outcome }: Sent): Pick<Completion, "exchange"> {
  if (request === undefined) return {};
  const words = "line" in request ? [request.line] : [request.method, request.path, request.body];
  const status = (outcome.kind === "answer" && outcome.status) || undefined;
  return {
    exchange: { request: hideSecrets(words.join(" ").trim()).slice(0, quotedCharsMax), status },
  };
}

/** Coarse, because two responses to a lost session must never differ in it. */
function kindOf(f: string, { status, text }: Answer): string {
  return `${f} ${status} ${typeof parseBody(text)}`;
}

/** See `Invocation.isProbe`. */
async function probe(
  operation: RequestOperation | undefined,
  { f, within, lookup }: Invocation,
  sender: Sender,
): Promise<Completion> {
  const { system } = sender.channel;
  const ends = (value: ProbeResponse): Completion => ({ type: "ok", value });
  if (operation === undefined || (within === "expired" && !mustGuessLoss(system.logIn)))
    return ends("needless");
  const { outcome, session, problem, endsLoggedOut } = await sendInSession(operation, {
    ...sender,
    within: within === "own" ? await sender.sessions?.originalOf(sender.within) : within,
  });
  if (problem === "lost" || endsLoggedOut) return ends("logged-out");
  if (outcome.kind !== "answer" || isTransient(outcome)) return { type: "info" };
  const values = valuesIn(session, sender);
  const reading = readOutcome(system, f, operation, values, outcome);
  const isKnown =
    reading.type === "ok" &&
    lacksResult(system, f, reading.value) === lacksResult(system, f, lookup?.result) &&
    sender.sessions?.acknowledgements.has(kindOf(f, outcome));
  return ends(isKnown ? "acknowledged" : "different");
}

/** One 404 or unexpected page is ordinary, and a new login costs time and the state of the session. */
const missesMax = 3;

function lacksResult({ customOperations }: System, f: string, result: unknown): boolean {
  const { lacks } = customOperations.get(f)?.eventually || {};
  return lacks?.({ result }) !== undefined;
}

/** Reads the outcome, and adds what the history needs to know about the session. */
function readInSession(
  f: string,
  operation: RequestOperation,
  sender: Sender,
  sent: Sent,
): Reading & Pick<Completion, "session"> {
  const { system } = sender.channel;
  const { outcome, session, problem } = sent;
  const hasUsers = system.logIn?.hasUsers;
  const status = outcome.kind === "answer" ? Number(outcome.status) : Number.NaN;
  let reading = readOutcome(system, f, operation, valuesIn(session, sender), outcome);
  // This status promises no object yet.
  if (status === 202 && reading.type === "ok" && lacksResult(system, f, reading.value))
    reading = { type: "info", error: "202 without a result" };
  // All clients share the token of `auth`, and must keep reading while an outage prevents a login.
  const mayBeToken =
    outcome.kind === "answer" &&
    reading.type !== "tryNextNode" &&
    (!isTransient(outcome) || (hasUsers && status === 500));
  const mayBeLost = mustGuessLoss(system.logIn) && (status === 404 || status < 400);
  if (session && (reading.type === "ok" || "rejected" in reading)) {
    session.misses.delete(operation);
    session.hasWorked ||= !(system.customOperations.get(f)?.isReadOnly ?? isReadOnly({ f }));
  } else if (hasUsers && mayBeLoggedOut(sent)) session?.retire();
  else if (session && (mayBeLost || (!session.hasWorked && mayBeToken))) {
    const count = (session.misses.get(operation) ?? 0) + 1;
    session.misses.set(operation, count);
    if (count >= missesMax) session.retire();
  }
  if (hasUsers) return { ...reading, session: problem ?? session?.number };
  return problem === "refused" ? { ...reading, session: problem } : reading;
}

function readOutcome(
  system: System,
  f: string,
  operation: RequestOperation,
  values: Values,
  outcome: TextOutcome,
): Reading {
  if (outcome.kind !== "answer") {
    if (outcome.kind === "lost") return { type: "info", error: outcome.error };
    const { error } = outcome;
    return { type: "fail", error: error === "timeout" ? "not connected in time" : error };
  }
  try {
    return readAnswer(system, operation, values, outcome, lacksResult(system, f, null));
  } catch (error) {
    const reason = hideSecrets(messageOf(error));
    return { type: "info", error: `cannot parse the response ${summaryOf(outcome)}: ${reason}` };
  }
}

function readAnswer(
  { fail, tryNextNode, errorIf }: System,
  operation: RequestOperation,
  values: Values,
  answer: Answer,
  returnsId: boolean,
): Reading {
  const { status, text } = answer;
  const seen = responseValues(values, answer);
  // An expression such as `body.error` also matches a server error, after which the call may be half done.
  const mayBeHalfDone = operation.lookup !== undefined && (status ?? 0) >= 500;
  const word = mayBeHalfDone ? null : (operation.refused?.(seen) ?? null);
  if (word !== null) return { type: "fail", error: String(word), rejected: true };
  const whole = status === null ? text : `${status} ${text}`;
  const means = (type: "fail" | "tryNextNode" | "info") => ({ type, error: summaryOf(answer) });
  if (fail.some((pattern) => pattern.test(whole))) return means("fail");
  if (tryNextNode.some((pattern) => pattern.test(whole))) return means("tryNextNode");
  if (reportsError(errorIf, seen) || !isSuccess(operation, seen)) return means("info");
  // If the template yields nothing, the value read is null. Without a template, no value was read.
  const value =
    operation.value === null ? undefined : (readValue(operation, seen, returnsId) ?? null);
  return { type: "ok", value, ...readShard(operation.shard?.(seen)) };
}

/** An acknowledgement without an id is a finding, even if `body.data.id` throws on it. */
function readValue({ value }: RequestOperation, seen: Values, returnsId: boolean): unknown {
  try {
    return value?.(seen);
  } catch (error) {
    if (returnsId) return null;
    throw error;
  }
}

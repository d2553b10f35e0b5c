import { runCommandStep } from "../../applications/files/command-steps.ts";
import { lookUp } from "../../applications/files/look-up.ts";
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
} from "../../interfaces/system.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
import { requestValues } from "../place-values.ts";
import type { RequestOperation, SystemClient, SystemFile } from "../system-file.ts";
import { hideTokens } from "../system-secrets.ts";
import { Connections } from "./connections.ts";
import type { TextOutcome } from "./exchange-text.ts";
import { type Answer, callValues, isTransient, parseBody, type Values } from "./http-messages.ts";
import type { LoginError } from "./login.ts";
import {
  type Attempt,
  accessErrorOf,
  blame,
  lacksResult,
  notSent,
  readInSession,
  readOutcome,
} from "./read-outcome.ts";
import { nodeAt, type OnExchange, redirectsMax, type Visit } from "./redirects.ts";
import { type Sender, type Sent, sendInSession, valuesIn } from "./send-in-session.ts";
import { SeveralRequests } from "./send-several.ts";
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
  /** Called with a sentence about a failure for which the system file is probably to blame. */
  readonly onMistake?: (sentence: string) => void;
  /** Called for each request of the operation `f`. A command has no request. */
  readonly onExchange?: (
    f: string,
    outcome: TextOutcome,
    tookMs: number,
    request?: RawRequest,
  ) => void;
};

type HttpClient = Extract<SystemClient, { readonly kind: "http" }>;

/**
 * Sends the operations of a system file as HTTP requests, TCP lines, SQL or Redis commands. Each goes to one node, and to the next node only if it
 * had no effect.
 */
export function openHttpClient(system: SystemFile, spec: HttpClient, place: HttpPlace): Client {
  const connections = new Connections(system.tls, system.connection);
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
    const senderAt = (node: NodeName) => ({ ...senderOf(call, node, given, untilMs), onExchange });
    let last: Completion = { type: "fail", error: "no node was tried" };
    for (const at of nodes.keys()) {
      const first = nodes[(nodes.indexOf(home) + at) % nodes.length] ?? home;
      const attempt = await sendThrough(first, call, operation, senderAt);
      const { outcome, node } = attempt.sent;
      const { movedTo: _, mistakeAt, ...read } = attempt.reading;
      const reading = { ...read, ...(call.isQuoted && quote(attempt.sent)) };
      if (mistakeAt) place.onMistake?.(`${mistakeAt}: ${f}: ${Object(read).error}`);
      if (reading.type === "ok" && outcome.kind === "answer") {
        sessions?.acknowledgements.add(kindOf(f, outcome));
        if (call.journey)
          hideStepTokens(spec, f, { ...places[first], ...given, [f]: reading.value }, outcome);
      }
      place.onAnswer?.(outcome);
      if (reading.type === "ok") {
        if (route !== "pinned") home = node;
        return { ...reading, node };
      }
      // A rejection shows that the user was served, whatever its status.
      const access = system.logIn?.hasUsers && !reading.rejected && accessErrorOf(attempt.sent);
      last = { ...reading, ...access, type: reading.type === "info" ? "info" : "fail", node };
      // The next node would get the call in a new session, and the history would not show the loss.
      if (reading.session === "lost" || reading.session === "refused") return last;
      // A pinned client leaves its own node only if that node refers it to the others.
      const isPinnedHere = route === "pinned" && at === 0;
      const isUnreachable = reading.type === "fail" && outcome.kind === "not-sent";
      const mayTryNext = reading.type === "tryNextNode" || (isUnreachable && !isPinnedHere);
      if (!mayTryNext || call.isDirect || isClosed || performance.now() >= untilMs) return last;
    }
    return last;
  }

  return {
    invoke: (invocation, done) => {
      const { key, mode, journey } = invocation;
      const untilMs = performance.now() + (invocation.patientMs ?? timeoutMs);
      if (route === "random") home = rng.pick(nodes);
      const askWith = (f: string, values: Values) =>
        ask({ ...invocation, f }, { mode, ...journey?.results, key, ...values }, untilMs);
      const completed =
        sendAside(spec, invocation, (call, values) => senderOf(call, home, values, untilMs)) ??
        perform(invocation, { model: system.model, versions, ask: askWith });
      completed.then(
        (completion) => {
          if (!isClosed) done(completion);
        },
        // A template threw before anything was sent. The preflight check reports this mistake.
        (error) => done({ type: "fail", error: notSent(error).error }),
      );
    },
    close() {
      isClosed = true;
      connections.close();
    },
  };
}

/** Sends the operation through one node, and again wherever Redis redirects it. */
async function sendThrough(
  first: NodeName,
  { f, pauseMs }: Invocation,
  operation: RequestOperation,
  senderAt: (node: NodeName) => Sender,
): Promise<Attempt> {
  const { several, as, uses = [] } = operation;
  const sendPart = (part: RequestOperation, sender: Sender) =>
    sendOne(f, sender.sessions ? { ...part, as, uses } : part, sender);
  for (let [node, left] = [first, redirectsMax.toNodes]; ; left--) {
    const sender = senderAt(node);
    const attempt = await (several
      ? new SeveralRequests(f, several, sender, sendPart).send(pauseMs)
      : sendOne(f, operation, sender));
    const url = attempt.reading.movedTo && URL.parse(`redis://${attempt.reading.movedTo}`);
    const target = url && nodeAt(url, sender.channel);
    if (!target || left === 0) return attempt;
    node = target;
  }
}

async function sendOne(f: string, request: RequestOperation, sender: Sender): Promise<Attempt> {
  let sent: Sent;
  try {
    sent = await sendInSession(request, sender);
  } catch (error) {
    const { mistakeAt } = blame(request);
    if (mistakeAt === undefined) throw error;
    const reading = notSent(error, mistakeAt);
    return {
      reading,
      sent: { node: sender.node, outcome: { kind: "not-sent", error: reading.error } },
    };
  }
  sender.sessions?.noteOperation(sent.session);
  return { reading: readInSession(f, request, sender, sent), sent };
}

/** Passes on what the operation `f` sends and receives: the output of its command, or each of its requests. */
function listenersOf(
  f: string,
  { tls }: SystemFile,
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
      const shown = "line" in request ? { line: request.line } : request;
      place.onExchange?.(f, outcome, tookMs, { origin, ...shown });
    },
  };
}

/** Sends what is not an ordinary operation: a login, a sign-up, the lookup of `eventually` or a probe. Otherwise undefined. */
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
    const { message, isLimited } = error as LoginError;
    return { type: "fail", error: hideSecrets(message), ...(isLimited && { isLimited }) };
  }
}

/** Sends only the `signUp` requests of a user, even if that user exists. */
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
    .flatMap((one) => [one, one.lookup, ...(one.several?.parts.values() ?? [])].flat())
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

/** The kind of response that `probe` compares. It is coarse, because two responses to a lost session must not differ in it. */
function kindOf(f: string, { status, text }: Answer): string {
  return `${f} ${status} ${typeof parseBody(text)}`;
}

/** Repeats a call in a lost or forged session, to learn whether the response differs from those that acknowledged the operation. */
async function probe(
  operation: RequestOperation | undefined,
  { f, within, lookup }: Invocation,
  sender: Sender,
): Promise<Completion> {
  const { system } = sender.channel;
  const ends = (value: ProbeResponse): Completion => ({ type: "ok", value });
  if (!operation || operation.several || (within === "expired" && !mustGuessLoss(system.logIn)))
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

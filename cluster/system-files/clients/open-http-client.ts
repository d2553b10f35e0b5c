import { messageOf } from "porcupine-ts";
import type { Call, LookupResponse } from "../../interfaces/custom-operations.ts";
import type { Address, NodeName } from "../../interfaces/node-env.ts";
import { plainText, unlessBinary } from "../../interfaces/plain-text.ts";
import { createRng } from "../../interfaces/rng.ts";
import { hideSecrets } from "../../interfaces/secrets.ts";
import type { Client, Completion, Route } from "../../interfaces/subject.ts";
import { requestValues } from "../place-values.ts";
import type { RequestOperation, RequestText, System, SystemClient } from "../system.ts";
import { type ClientRequest, Connections } from "./connections.ts";
import type { TextOutcome } from "./exchange-text.ts";
import {
  type Answer,
  fillRequest,
  isSuccess,
  responseValues,
  type Values,
} from "./http-messages.ts";
import type { LogIn } from "./login.ts";
import { readShard } from "./read-shards.ts";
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
  readonly logIn?: LogIn | null;
  /** Called with each raw response, or with the failure to get one. */
  readonly onAnswer?: (outcome: TextOutcome) => void;
};

type HttpClient = Extract<SystemClient, { readonly kind: "http" }>;

/** What one node's response, or lack of one, means for the operation. */
type Reading =
  | { readonly type: "ok"; readonly value: unknown; readonly shard?: string }
  | { readonly type: "fail" | "info"; readonly error: string; readonly rejected?: true }
  /** The request had no effect here, but another node may accept it. */
  | { readonly type: "tryNextNode"; readonly error: string };

const redirectsMax = 3;

/**
 * Sends the operations of a system file as HTTP requests or TCP lines. Each goes to one node, and to the next node only if it
 * had no effect.
 */
export function openHttpClient(system: System, spec: HttpClient, place: HttpPlace): Client {
  const connections = new Connections(system.tls);
  let isClosed = false;
  const { nodes, addresses, route, timeoutMs, versions } = place;
  const places = requestValues(system, addresses);
  let home = place.home;
  const rng = createRng(place.seed ?? 0);

  function exchange(
    node: NodeName,
    question: ClientRequest,
    untilMs: number,
  ): Promise<TextOutcome> {
    const address = addresses[node];
    if (address === undefined) throw new RangeError(`no node ${node}`);
    const timeoutMs = Math.max(untilMs - performance.now(), 0);
    return connections.exchange(node, address, question, timeoutMs);
  }

  async function send(node: NodeName, operation: RequestText, values: Values, untilMs: number) {
    const logIn = await place.logIn?.token(values, (log) => exchange(node, log, untilMs));
    if (logIn !== undefined && "kind" in logIn) return { outcome: logIn, node };
    const { token = null } = logIn ?? {};
    const request = fillRequest(operation, spec.headers, { ...values, token });
    let asked = node;
    for (let redirects = 0; ; redirects += 1) {
      const outcome = await exchange(asked, request, untilMs);
      if (token !== null && outcome.kind === "answer" && outcome.status === 401) {
        place.logIn?.forget(token);
      }
      place.onAnswer?.(outcome);
      const next = redirects < redirectsMax ? redirectedTo(outcome, nodes, system) : null;
      if (next === null) return { outcome, node: asked };
      asked = next;
    }
  }

  async function ask(f: string, given: Values, untilMs: number): Promise<Completion> {
    const operation = spec.operations[f];
    if (operation === undefined) throw new RangeError(`${system.name} has no operation ${f}`);
    let last: Completion = { type: "fail", error: "no node was tried" };
    for (const at of nodes.keys()) {
      const first = nodes[(nodes.indexOf(home) + at) % nodes.length] ?? home;
      const values = { ...places[first], ...given };
      const { outcome, node } = await send(first, operation, values, untilMs);
      const reading = readOutcome(system, operation, values, outcome);
      if (reading.type === "ok") {
        if (route !== "pinned") home = node;
        return { ...reading, node };
      }
      last = { ...reading, type: reading.type === "info" ? "info" : "fail", node };
      const mayGoOn =
        reading.type === "tryNextNode" || (outcome.kind === "not-sent" && route !== "pinned");
      if (!mayGoOn || isClosed || performance.now() >= untilMs) return last;
    }
    return last;
  }

  async function lookUp({ f, key, value, result }: Call, untilMs: number): Promise<Completion> {
    const request = spec.operations[f]?.lookup;
    if (request === undefined) throw new RangeError(`${f} has no lookup`);
    const { outcome } = await send(home, request, { ...places[home], key, value, result }, untilMs);
    return readLookup(outcome);
  }

  return {
    invoke: (invocation, done) => {
      const untilMs = performance.now() + timeoutMs;
      if (route === "random") home = rng.pick(nodes);
      const askWith = (f: string, values: Values) =>
        ask(f, { key: invocation.key, ...values }, untilMs);
      const completed = invocation.lookup
        ? lookUp(invocation.lookup, untilMs)
        : perform(invocation, { model: system.model, versions, ask: askWith });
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

/** Null unless the response redirects to a known node. */
function redirectedTo(
  outcome: TextOutcome,
  nodes: readonly NodeName[],
  { deployment }: Pick<System, "deployment">,
): NodeName | null {
  if (outcome.kind !== "answer" || ![301, 307, 308].includes(outcome.status ?? 0)) return null;
  const { location = "" } = outcome.headers;
  const { hostname = "", port = "" } = URL.canParse(location) ? new URL(location) : {};
  if (deployment.kind === "containers") {
    const places = deployment.topology?.places ?? {};
    const isNamed = (node: NodeName): boolean =>
      node === hostname || places[node]?.aliases.includes(hostname) === true;
    return nodes.find(isNamed) ?? null;
  }
  const { addresses } = deployment;
  const isThere = (node: NodeName): boolean =>
    addresses[node]?.host === hostname && addresses[node].port === Number(port || 80);
  return nodes.find(isThere) ?? null;
}

const lookupCharsMax = 4000;

/** A server error or a rate limit says nothing about the object, even if it makes `expect` true. */
function readLookup(outcome: TextOutcome): Completion {
  if (outcome.kind !== "answer") return { type: "fail", error: outcome.error };
  const [status, summary] = [outcome.status ?? 0, summaryOf(outcome)];
  if (status >= 500 || status === 408 || status === 429) return { type: "fail", error: summary };
  const value: LookupResponse = {
    summary: summaryOf(outcome, lookupCharsMax),
    values: responseValues({}, outcome),
  };
  return { type: "ok", value };
}

function readOutcome(
  system: Pick<System, "fail" | "tryNextNode">,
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
    return readAnswer(system, operation, values, outcome);
  } catch (error) {
    const reason = hideSecrets(messageOf(error));
    return { type: "info", error: `cannot parse the response ${summaryOf(outcome)}: ${reason}` };
  }
}

function readAnswer(
  { fail, tryNextNode }: Pick<System, "fail" | "tryNextNode">,
  operation: RequestOperation,
  values: Values,
  answer: Answer,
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
  if (!isSuccess(operation, seen)) return means("info");
  // If the template yields nothing, the value read is null. Without a template, no value was read.
  const value = operation.value === null ? undefined : (operation.value(seen) ?? null);
  return { type: "ok", value, ...readShard(operation.shard?.(seen)) };
}

export function summaryOf({ status, text }: Answer, charsMax = 200): string {
  const line = unlessBinary(plainText(text)).trim().replaceAll(/\s+/g, " ");
  return `${status ?? ""} ${line.length > charsMax ? `${line.slice(0, charsMax)}...` : line}`.trim();
}

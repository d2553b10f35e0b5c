import { setTimeout as sleep } from "node:timers/promises";
import type { ClientEnv } from "../../../interfaces/node-env.ts";
import { redactStrictly } from "../../../interfaces/secrets/guess-secrets.ts";
import { hideSecrets } from "../../../interfaces/secrets/secrets.ts";
import { Connections } from "../../../systems/clients/connections.ts";
import {
  isTransient,
  parseBody,
  summaryOf,
  type Values,
} from "../../../systems/clients/http-messages.ts";
import { sendInSession } from "../../../systems/clients/send-in-session.ts";
import { Sessions } from "../../../systems/clients/sessions.ts";
import { compileTemplate, variablesIn } from "../../../systems/compile-template.ts";
import { Converter } from "../../../systems/converter.ts";
import { requestValues } from "../../../systems/place-values.ts";
import type { RequestConfig } from "../../../systems/system-config.ts";
import type { SystemFile } from "../../../systems/system-file.ts";
import { embed } from "../quote.ts";
import type { Request, Step } from "../steps.ts";

export type Response = {
  /** 0 if there was no response. */
  readonly status: number;
  readonly headers?: object;
  readonly body?: unknown;
  readonly isOk: boolean;
  /** Whether a run would accept it as the state of an object. */
  readonly isConclusive: boolean;
  /** The application has refused the sign-up or the login. */
  readonly isRefused?: boolean;
  /** One line without secrets. */
  readonly summary: string;
};

export type LiveClient = {
  /** With `ok`, it stops at a redirect that means success. */
  send(request: Request & Pick<Step, "ok">, values?: Values): Promise<Response>;
  uniqueValue(): string;
};

const limitMs = 10_000;

/** Sends requests that are not yet in the system file, with the templates, the session and the redirects of a run. `signal` closes it. */
export function openLiveClient(
  system: SystemFile,
  { addresses = {} }: Pick<ClientEnv, "addresses">,
  signal: AbortSignal,
): LiveClient {
  const { client, logIn, placeOf, timeouts } = system;
  const topology = system.topology(Object.keys(addresses));
  const nodes = topology.entry ?? Object.keys(addresses);
  const [node = ""] = nodes;
  const place = requestValues(system, addresses)[node];
  const connections = new Connections(system.tls);
  signal.addEventListener("abort", () => connections.close());
  const convert = new Converter({
    topology,
    placeOf,
    folderOf: () => ".",
    report: () => undefined,
  });
  const headers = client.kind === "http" ? client.headers : {};
  const sender = {
    node,
    headers,
    sessions: logIn && new Sessions(logIn),
    user: 0,
    namedUsers: {},
    within: undefined,
  };
  let count = 100;
  return {
    async send(request, values) {
      signal.throwIfAborted();
      const untilMs = performance.now() + Math.max(limitMs, timeouts.operationMs ?? 0);
      const channel = { system, connections, addresses, nodes, untilMs };
      const names = variablesIn(request);
      const ok = request.ok ? convert.text(request.ok, names, []) : null;
      const compiled = { ...convert.request(request as RequestConfig, [], names), ok };
      // A value from a response may be unfit for a path or a header.
      const { outcome, problem } = await sendInSession(compiled, {
        ...sender,
        channel,
        values: { ...place, ...values },
      }).catch(({ message }: Error) => ({
        outcome: { kind: "not-sent", error: message } as const,
        problem: undefined,
      }));
      const text = hideSecrets(outcome.kind === "answer" ? outcome.text : outcome.error);
      const summary = summaryOf({
        status: null,
        ...outcome,
        text: redactStrictly(text.slice(0, 5_000)),
      });
      if (outcome.kind !== "answer")
        return {
          status: 0,
          isOk: false,
          isConclusive: false,
          isRefused: problem === "refused",
          summary,
        };
      const status = Number(outcome.status);
      const isConclusive = status < 300 || (status >= 400 && !isTransient(outcome));
      return {
        status,
        headers: outcome.headers,
        body: parseBody(outcome.text),
        isOk: status < 300,
        isConclusive,
        summary,
      };
    },
    // The values of a run grow longer, and a field such as Base64 accepts only some lengths.
    uniqueValue: () => `v${++count + (count % 3) * 50_000}`,
  };
}

/** A write may crash the application. The next request then waits for the restart, unless an earlier wait timed out. */
export function awaitingRestarts(client: LiveClient, withinMs: number): LiveClient {
  let untilMs: number | undefined;
  async function send(request: Request, values?: Values): Promise<Response> {
    const response = await client.send(request, values);
    const isDown = response.status === 0 && /ECONNREFUSED|EHOSTUNREACH/.test(response.summary);
    untilMs = isDown ? (untilMs ?? performance.now() + withinMs) : undefined;
    return performance.now() < (untilMs ?? 0)
      ? sleep(200).then(() => send(request, values))
      : response;
  }
  return { ...client, send };
}

/** Undefined if the expression throws. */
export function evaluate(expression: string, values: Values): unknown {
  try {
    return compileTemplate(embed(expression), Object.keys(values))(values);
  } catch {
    return undefined;
  }
}

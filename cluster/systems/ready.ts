import { messageOf } from "porcupine-ts/internal";
import { type Diagnostic, problemAt, unexpected } from "../../workloads/src/yaml/diagnostic.ts";
import { parseDurationMs } from "../../workloads/src/yaml/units.ts";
import type { NodePlace } from "../interfaces/container.ts";
import type { Readiness, ReadyProbe } from "../interfaces/ready.ts";
import { durationText } from "../interfaces/timeouts.ts";
import { scaled } from "../interfaces/utilities/timeout-scale.ts";
import { Connections } from "./clients/connections.ts";
import type { TextOutcome } from "./clients/exchange-text.ts";
import { fillRequest, isSuccess, responseValues } from "./clients/http-messages.ts";
import type { Converter } from "./converter.ts";
import { commandValues, type PlaceValues, requestValues } from "./place-values.ts";
import { runningPlaces } from "./running-nodes.ts";
import { readyTimeoutDefault } from "./schema/request-schemas.ts";
import type { SystemConfig } from "./system-config.ts";
import type { RequestOperation, SystemFile } from "./system-file.ts";
import { checkLimit } from "./timeouts.ts";

const kinds = ["command", "http", "sql", "redis", "log"] as const;

/** The rules for `ready` that its schema cannot express. */
export function* checkReady(written: SystemConfig): Generator<Diagnostic> {
  const { ready, local } = written;
  if (ready === undefined || ready === false) return;
  const problem = (key: string, text: string) => problemAt(["ready", key], text);
  const given = kinds.filter((kind) => ready[kind] !== undefined);
  const [kind] = given;
  if (kind === undefined || given.length > 1) {
    const message = `ready: expected exactly one of command, http, sql, redis and log, got ${given.join(" and ") || "none"}`;
    yield { path: ["ready"], message, at: "key" };
    return;
  }
  if (String(ready[kind]).trim() === "") yield problem(kind, "must not be empty");
  const isRequest = kind !== "command" && kind !== "log";
  for (const key of ["port", "headers", "body", "form", "ok"] as const) {
    if (kind !== "http" && ready[key] !== undefined && !(isRequest && key === "ok"))
      yield problem(key, "applies only to ready.http");
  }
  if (ready.timeout !== undefined) {
    if (kind === "log") yield problem("timeout", "applies only to ready.command and ready.http");
    else yield* checkLimit(["ready", "timeout"], ready.timeout);
  }
  if (runningPlaces(written) !== null) {
    if (isRequest) return;
    const why =
      "Whitewater cannot run commands in the nodes of an existing cluster or read their logs";
    yield problem(kind, `${why}; use ready.http, or write ready: false to drop an inherited probe`);
  } else if (local !== undefined && kind === "command") {
    yield problem(kind, "needs containers; use ready.http or ready.log, or remove local");
  } else if (local !== undefined && ready.port !== undefined) {
    yield problem(
      "port",
      "needs containers, because a local process has only one port; remove ready.port or local",
    );
  }
}

type Context = Pick<SystemFile, "deployment" | "tls" | "connection" | "placeOf"> & {
  readonly compile: Converter;
  readonly report: (finding: Diagnostic) => void;
};

/** Null when the file has no probe, or its probe has a mistake. */
export function convertReady(written: SystemConfig, context: Context): ReadyProbe | null {
  const { ready } = written;
  if (ready === undefined || ready === false) return null;
  const { compile, placeOf, report } = context;
  const { command, log, timeout } = ready;
  const withinMs =
    timeout === undefined ? scaled(parseDurationMs(readyTimeoutDefault)) : parseDurationMs(timeout);
  const common = { place: placeOf(["ready"]), withinMs };
  if (log !== undefined) {
    try {
      return { ...common, kind: "log", pattern: new RegExp(log) };
    } catch (error) {
      report(unexpected(["ready", "log"], `a regular expression (${messageOf(error)})`, log));
      return null;
    }
  }
  if (command !== undefined) {
    const values = (place: NodePlace): PlaceValues => commandValues(place, written);
    const [compiled] = Object.values(compile.commands({ command }, "ready", values));
    return compiled === undefined ? null : { ...common, kind: "command", script: compiled.script };
  }
  // The kind `http` also covers `sql` and `redis`.
  const check = httpCheck(compile.operation(ready, ["ready"]), common.withinMs, context);
  return { ...common, kind: "http", port: ready.port ?? null, check };
}

function httpCheck(
  request: RequestOperation,
  withinMs: number,
  system: Pick<SystemFile, "deployment" | "tls" | "connection">,
): Extract<ReadyProbe, { kind: "http" }>["check"] {
  return async (node, addresses, signal) => {
    const address = addresses[node];
    if (address === undefined) throw new RangeError(`no node ${node}`);
    const values = requestValues(system, addresses)[node] ?? {};
    // A new connection each time: one that was opened before a restart would fail once.
    const connections = new Connections(system.tls, system.connection);
    const close = (): void => connections.close();
    signal.addEventListener("abort", close);
    try {
      const question = fillRequest(request, {}, values);
      const outcome = await connections.exchange(node, address, question, withinMs);
      return readinessOf(outcome, request, values, withinMs);
    } finally {
      signal.removeEventListener("abort", close);
      close();
    }
  };
}

function readinessOf(
  outcome: TextOutcome,
  request: RequestOperation,
  values: PlaceValues,
  withinMs: number,
): Readiness {
  if (outcome.kind !== "answer") {
    const reason = outcome.error.startsWith("timeout")
      ? `no response within ready.timeout (now ${durationText(withinMs)})`
      : `the request failed: ${outcome.error}`;
    return { isReady: false, reason };
  }
  const response =
    `the response was ${[outcome.status ?? [], outcome.text].flat().join(" ")}`.trim();
  try {
    if (isSuccess(request, responseValues(values, outcome))) return { isReady: true };
    const why = request.ok === null ? "" : "ready.ok was not true; ";
    return { isReady: false, reason: why + response };
  } catch (error) {
    return { isReady: false, reason: `ready.ok threw an error (${messageOf(error)}); ${response}` };
  }
}

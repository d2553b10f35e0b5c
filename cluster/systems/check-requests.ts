import { type Diagnostic, type Path, unexpected } from "../../workloads/src/yaml/diagnostic.ts";
import { checkLookupKind } from "../applications/files/program-lookups.ts";
import { canBeVariable } from "./compile-template.ts";
import { parseCustomOperations, writtenOperations } from "./custom-operations.ts";
import { runningPlaces } from "./running-nodes.ts";
import { customKeys } from "./schema/custom-keys.ts";
import { defaultProtocol } from "./statements/protocol.ts";
import type { OperationConfig, RequestConfig, SystemConfig } from "./system-config.ts";
import { isBuiltInName, responseNames } from "./template-names.ts";
import { requestsIn, writtenStatements } from "./written-requests.ts";

/** Each request uses one protocol. Only HTTP has headers, a body, and a status that gives the outcome. */
export function* checkRequests(written: SystemConfig): Generator<Diagnostic> {
  const { operations, client, leader, tls, auth } = written;
  const all = Array.isArray(operations) ? [] : writtenOperations(written);
  const requests = client === undefined ? all : [];
  if (Array.isArray(operations) && client === undefined) {
    const message =
      "operations: a list of names needs a client program. Add `client`, or define a request for each operation";
    yield { path: ["operations"], message, at: "key" };
  }
  const keys = all.flatMap(([, operation]) => Object.keys(operation));
  const ofPrograms = [...Object.keys(customKeys), "eventually", "effects"];
  if (client !== undefined && keys.some((key) => !ofPrograms.includes(key))) {
    const message =
      "client: expected either requests or a client program, got both. With `client`, `operations` has only names, arguments and checks";
    yield { path: ["client"], message, at: "key" };
  }
  for (const [f, operation] of requests) yield* checkOperation(f, operation, written);
  yield* checkProtocol(written);
  if (auth !== undefined && client !== undefined) {
    const message =
      "auth: applies only to requests in `operations`. A client program must log in itself";
    yield { path: ["auth"], message, at: "key" };
  }
  const isLine = requests.some(
    ([, { tcp, eventually }]) => tcp !== undefined || (eventually !== false && eventually?.tcp),
  );
  if (isLine && tls !== undefined && tls !== false) {
    const message = "tls: applies only to http requests. Whitewater does not encrypt tcp requests";
    yield { path: ["tls"], message, at: "key" };
  }
  if (leader !== undefined) yield* checkLeader(leader, ["leader"]);
  for (const [f, { eventually }] of all) {
    if (!eventually) continue;
    const path = ["operations", f, "eventually"];
    yield* checkLookupKind(eventually, path, written);
    if (client === undefined) yield* checkRequest(eventually, path);
    const problem = whyNoLookup(written, f);
    if (problem !== null) yield { path, message: `eventually: ${problem}`, at: "key" };
  }
}

function* checkOperation(
  f: string,
  operation: OperationConfig,
  written: SystemConfig,
): Generator<Diagnostic> {
  const own = ["operations", f];
  const all = requestsIn(operation, own);
  for (const [request, path] of all) {
    if (operation.run === undefined) yield* checkRequest(request, path);
    const { tcp, ok, name } = request;
    if (tcp !== undefined && ok === undefined) {
      const message = `${f}: a tcp request needs \`ok\`, because its response has no status code. Example: ok: "\${body === 'OK'}"`;
      yield { path, message, at: "key" };
    }
    if (name === undefined) continue;
    if (!canBeVariable(name) || isBuiltInName(name) || responseNames({ sql: "-" }).includes(name))
      yield unexpected([...path, "name"], "a new name that a variable can have", name);
  }
  const { requests, steps, transaction } = operation;
  const { protocol = defaultProtocol } = written.connection ?? {};
  const problem = (key: string, text: string): Diagnostic => {
    return { path: [...own, key], message: `${key}: ${text}`, at: "key" };
  };
  if (requests ?? steps)
    for (const key of [...ofOneRequest, ...(steps ? ["requests"] : [])])
      if (key in operation)
        yield problem(key, `cannot be combined with \`${steps ? "steps" : "requests"}\``);
  if (steps && f !== "txn") yield problem("steps", "applies only to txn. Write `requests`");
  if (transaction && all.some(([{ sql, redis }]) => (sql ?? redis) === undefined))
    yield problem("transaction", "applies only to requests in `sql` and `redis`");
  else if (typeof transaction === "string" && protocol === "redis")
    yield problem("transaction", "Redis has no isolation levels. Write `true`");
}

const kinds = ["http", "tcp", "sql", "redis"] as const;
const ofOneRequest = [...kinds, "headers", "body", "form", "rejected", "impossible", "ok", "value"];

/** A system has one port, and so one protocol. */
function* checkProtocol(written: SystemConfig): Generator<Diagnostic> {
  const { protocol = defaultProtocol } = written.connection ?? {};
  for (const [{ sql }, path] of writtenStatements(written)) {
    if ((sql === undefined) === (protocol === "redis")) continue;
    const message =
      sql === undefined
        ? `redis: the protocol of \`connection\` is ${protocol}`
        : "sql: needs `connection: { protocol: postgres }` or `connection: { protocol: mysql }`";
    yield { path: [...path, sql === undefined ? "redis" : "sql"], message, at: "key" };
  }
}

function whyNoLookup(written: SystemConfig, f: string): string | null {
  const advice = "Use an operation with `final: true` and a custom check";
  if (runningPlaces(written) !== null) return `is not supported on an existing cluster. ${advice}`;
  const isRead = parseCustomOperations(written).get(f)?.isReadOnly;
  return isRead ? `applies only to writes, but ${f} is read-only` : null;
}

function* checkLeader(
  leader: NonNullable<SystemConfig["leader"]>,
  path: Path,
): Generator<Diagnostic> {
  if (leader.label !== undefined) {
    const message = "leader: expected either `label` or a request, got both";
    if (Object.keys(leader).length > 1) yield { path, message, at: "key" };
    return;
  }
  yield* checkRequest(leader, path);
  if ((leader.isLeader ?? leader.shards) === undefined)
    yield {
      path,
      message: "leader: missing `isLeader`, or `shards` for a sharded system",
      at: "key",
    };
}

function* checkRequest(request: RequestConfig, path: Path): Generator<Diagnostic> {
  const name = path.findLast((step) => typeof step === "string");
  const { tcp } = request;
  const given = kinds.filter((kind) => request[kind] !== undefined);
  const [kind = "http"] = given;
  if (given.length !== 1) {
    const others = name === "eventually" ? " and tcp" : ", tcp, sql and redis";
    const message = `${name}: expected one of http (such as GET /keys/\${key})${others}, got ${given.join(" and ") || "none"}`;
    yield { path, message, at: "key" };
  }
  const literal = typeof tcp === "string" ? tcp.replaceAll(/\$\{[\s\S]*?\}/g, "") : "";
  if (literal.trim().includes("\n")) {
    const message = `${name}: a tcp request and its response must be one line each. For a multi-line protocol, write a client program (npx whitewater init system --from program)`;
    yield { path: [...path, "tcp"], message };
  }
  for (const key of ["headers", "body", "form"] as const) {
    if (kind === "http" || request[key] === undefined) continue;
    const message = `${name}: \`${key}\` applies only to http requests. Put the whole request in \`${kind}\``;
    yield { path: [...path, key], message, at: "key" };
  }
}

/** Real stores' responses to writes that may have been applied. */
const ambiguous: readonly (readonly [store: string, answer: string])[] = [
  ["Consul", "500 leadership lost while committing log"],
  ["etcd", '503 {"code":14,"message":"etcdserver: request timed out"}'],
  ["SQL", "500 40003 statement completion unknown: result is ambiguous"],
  [
    "Kafka",
    '500 {"error_code":20,"message":"NOT_ENOUGH_REPLICAS_AFTER_APPEND: Messages are written to the log, but to fewer in-sync replicas than required."}',
  ],
  ["MongoDB", '500 {"code":64,"errmsg":"WriteConcernFailed: waiting for replication timed out"}'],
  ["a proxy", "504 Gateway Timeout"],
];

/** Warns about `fail` and `tryNextNode` patterns that match an ambiguous response, which would blame a correct store. */
export function* warnAnswers(written: SystemConfig): Generator<Diagnostic> {
  for (const key of ["fail", "tryNextNode"] as const) {
    for (const [at, source] of (written[key] ?? []).entries()) {
      const pattern = new RegExp(source);
      const [store, answer] = ambiguous.find(([, answer]) => pattern.test(answer)) ?? [];
      if (answer === undefined) continue;
      const message =
        `${key}: ${JSON.stringify(source)} matches \`${answer}\` (${store}), but a write may have taken effect after that response. ` +
        "Recording it as failed can make a correct system look invalid. Match only responses that certainly mean no effect";
      yield { path: [key, at], message };
    }
  }
}

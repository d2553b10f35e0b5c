// The clients of a Maelstrom test. They turn each operation into requests to the user's program, validate the responses, and
// decide the outcome. The host (`host.ts`) passes each request's body to the program's standard input.
import { isMapping } from "../../../workloads/src/yaml/yaml-source.ts";
import type { Json, Outcome } from "../../interfaces/node-env.ts";
import type {
  Client,
  ClientContext,
  Completion,
  Invocation,
  System,
} from "../../interfaces/system.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
import { type Body, definiteErrors, errorNames, excerpt, isOptionalId } from "./protocol.ts";
import type { WorkloadName } from "./workloads.ts";

/** The field that a response must have. */
type Field = { readonly name: string; readonly shape: Shape };
type Shape = readonly [words: string, test: (value: unknown) => boolean];

/** Yields each request of an operation, receives the field of its response, and returns the operation's result. */
type Script = Generator<readonly [Body, Field?], unknown, unknown>;
type Step = readonly [f: string, key: Json, value: Json];

/** `brief` replaces an `error` that quotes the response, once the history has too many different errors. */
type Ending = Completion & { readonly brief?: string };

/** Go encodes an empty slice as null, and Maelstrom accepts that. */
const isListOf = (test: Shape[1]) => (value: unknown) =>
  value === null || (Array.isArray(value) && value.every(test));
const isMapOf = (test: Shape[1]) => (value: unknown) =>
  isMapping(value) && Object.values(value).every(test);

const anything: Shape = ["any value", () => true];
const integer: Shape = ["an integer below 2^53", Number.isInteger];
const list: Shape = ["a list", isListOf(() => true)];
const offsets: Shape = ["an object with an offset for each key", isMapOf(Number.isInteger)];
const polled: Shape = [
  "an object with a list of [offset, message] for each key",
  isMapOf(
    isListOf((pair) => Array.isArray(pair) && pair.length === 2 && Number.isInteger(pair[0])),
  ),
];

/** A history may have only 255 different errors, so the later ones lose their details. */
const detailedErrorsMax = 200;

/** Opens the clients of one run. */
export function createClients(workload: WorkloadName): System["openClient"] {
  const errors = new Set(Object.values(errorNames));
  const shorten = (error = "", brief = error): string => {
    if (errors.size < detailedErrorsMax) errors.add(error);
    return errors.has(error) ? error : brief;
  };
  return (_model, context) => openClient(workload, context, shorten);
}

function openClient(
  workload: WorkloadName,
  context: ClientContext,
  shorten: (error?: string, brief?: string) => string,
): Client {
  const { env, nodes, thread, home, process, route, timeoutMs } = context;
  const rng = createRng(context.seed);
  const positions = new Map<string, number>();
  let isClosed = false;

  const invoke: Client["invoke"] = (operation, done) => {
    const node =
      home ?? (route === "random" ? rng.pick(nodes) : (nodes[thread % nodes.length] ?? ""));
    const script =
      workload === "kafka" ? logScript(operation, positions) : scriptOf(workload, operation);
    const resume = (result?: unknown): void => {
      const step = script.next(result);
      if (step.done) {
        done({ type: "ok", value: step.value, node });
        return;
      }
      const [body, field] = step.value;
      // The path names the sender. Unlike other methods, GET is never recorded as a retry.
      env.requester.request(
        node,
        { method: "GET", path: `c${process}`, body },
        timeoutMs,
        (outcome) => {
          if (isClosed) return;
          const { type, value, error, brief, ...marks } = completionOf(outcome, body, field);
          const isRead = ["read", "assign"].includes(operation.f);
          if (type === "ok") resume(value);
          // A read changes nothing, so it is `fail` even if its outcome is unknown.
          else done({ type: isRead ? "fail" : type, error: shorten(error, brief), node, ...marks });
        },
      );
    };
    resume();
  };
  const close = (): void => {
    isClosed = true;
  };
  return { invoke, close };
}

function completionOf(outcome: Outcome, request: Body, field?: Field): Ending {
  if (outcome.kind !== "response")
    return { type: outcome.kind === "lost" ? "info" : "fail", error: outcome.error };
  const response = outcome.body as Body;
  if (response["type"] === "error") {
    const code = typeof response["code"] === "number" ? response["code"] : Number.NaN;
    const error = errorNames[code] ?? `error ${excerpt(response["code"])}`;
    // These requests are only a step of an operation with another name.
    const step = String(request["type"]).endsWith("_offsets") ? ` in ${request["type"]}` : "";
    const brief = code in errorNames ? error + step : "error";
    return { type: code in definiteErrors ? "fail" : "info", error: error + step, brief };
  }
  const problem = problemOf(response, `${request["type"]}_ok`, field);
  if (problem === null) return { type: "ok", value: field && response[field.name] };
  const error = `malformed response ${excerpt(response)}: ${problem}`;
  return { type: "info", error, brief: "malformed response", malformed: true };
}

/** Returns why Maelstrom's schema rejects a response, or null. */
export function problemOf(response: Body, type: string, field?: Field): string | null {
  if (response["type"] !== type) return `expected the type ${type}`;
  if (!isOptionalId(response["msg_id"])) return "expected an integer in msg_id, or no msg_id";
  if (field !== undefined) {
    const [words, test] = field.shape;
    if (!(field.name in response && test(response[field.name])))
      return `expected the field ${field.name} with ${words}`;
  }
  const allowed = ["type", "msg_id", "in_reply_to", field?.name];
  const other = Object.keys(response).find((name) => !allowed.includes(name));
  return other === undefined ? null : `the protocol does not allow the field ${excerpt(other)}`;
}

function* scriptOf(workload: WorkloadName, { f, ...operation }: Invocation): Script {
  const value = operation.value as Json;
  const key = Number(operation.key);
  switch (`${workload} ${f}`) {
    case "echo echo":
      return yield [
        { type: f, echo: value },
        { name: "echo", shape: anything },
      ];
    case "unique-ids generate":
      return yield [{ type: f }, { name: "id", shape: anything }];
    case "broadcast add":
      return yield [{ type: "broadcast", message: value }];
    case "broadcast read":
      return (yield [{ type: f }, { name: "messages", shape: list }]) ?? [];
    case "g-set add":
      return yield [{ type: f, element: value }];
    case "g-set read":
      return (yield [{ type: f }, { name: "value", shape: list }]) ?? [];
    case "g-counter add":
    case "pn-counter add":
      return yield [{ type: f, delta: value }];
    case "g-counter read":
    case "pn-counter read":
      return yield [{ type: f }, { name: "value", shape: integer }];
    case "lin-kv read":
      return yield [
        { type: f, key },
        { name: "value", shape: anything },
      ];
    case "lin-kv write":
      return yield [{ type: f, key, value }];
    case "lin-kv cas": {
      const [from, to] = value as Json[];
      return yield [{ type: f, key, from, to }];
    }
    default:
      return yield* transaction(value as Step[], workload === "txn-list-append" ? list : anything);
  }
}

/** Keys are strings in a history, and integers in messages. */
function* transaction(steps: readonly Step[], [words, isResult]: Shape): Script {
  const txn = steps.map(([f, key, value]): Step => [f, Number(key), value]);
  const completes = (step: unknown, [f, key, value]: Step): boolean =>
    Array.isArray(step) &&
    step.length === 3 &&
    step[0] === f &&
    step[1] === key &&
    (f === "r" ? isResult(step[2]) : step[2] === value);
  const shape: Shape = [
    `the steps of the request, and ${words} in each read`,
    (got) =>
      Array.isArray(got) &&
      got.length === txn.length &&
      txn.every((step, at) => completes(got[at], step)),
  ];
  const completed = (yield [
    { type: "txn", txn },
    { name: "txn", shape },
  ]) as Step[];
  return completed.map(([f, key, value]) => [f, String(key), value]);
}

/** `positions` has the next offset to poll for each assigned key. */
function* logScript({ f, key, value }: Invocation, positions: Map<string, number>): Script {
  if (f === "send")
    return yield [
      { type: f, key, msg: value as Json },
      { name: "offset", shape: integer },
    ];
  if (f === "assign") {
    const { keys, seek } = value as { keys: string[]; seek?: string };
    // Like Maelstrom's client, this one asks for the committed offsets, and starts a new key at 0 anyway.
    if (!seek)
      yield [
        { type: "list_committed_offsets", keys },
        { name: "offsets", shape: offsets },
      ];
    for (const old of positions.keys()) if (seek || !keys.includes(old)) positions.delete(old);
    for (const key of keys) positions.set(key, positions.get(key) ?? 0);
    return undefined;
  }
  const response = yield [
    { type: f, offsets: Object.fromEntries(positions) },
    { name: "msgs", shape: polled },
  ];
  const received = Object.entries(response as Record<string, [number, Json][]>).filter(
    ([, pairs]) => pairs?.length > 0,
  );
  const highest = received.map(
    ([key, pairs]) => [key, pairs.reduce((most, [offset]) => Math.max(most, offset), 0)] as const,
  );
  for (const [key, offset] of highest)
    positions.set(key, Math.max(positions.get(key) ?? 0, offset + 1));
  if (highest.length > 0) yield [{ type: "commit_offsets", offsets: Object.fromEntries(highest) }];
  return Object.fromEntries(received);
}

/** The host responds to a request without a body itself, with the node's wall clock. */
export const probeStatus: System["status"] = ({ requester }, node, timeoutMs, done) => {
  requester.request(node, { method: "GET", path: "" }, timeoutMs, (outcome) => {
    if (outcome.kind === "response")
      done({ kind: "answers", status: { wallMs: Number(outcome.body) } });
    else done({ kind: outcome.kind === "lost" ? "silent" : "refused" });
  });
};

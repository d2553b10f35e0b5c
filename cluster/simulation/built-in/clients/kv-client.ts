import { parseJsonOr } from "porcupine-ts/internal";
import type { NodeName } from "../../../interfaces/node-env.ts";
import type { Client, ClientContext, Completion } from "../../../interfaces/system.ts";
import { type Guarded, leaseMs, openResource } from "../fenced-resource.ts";
import type { CallCompletion } from "./clerk-rules.ts";
import { type ClientRules, clientRules } from "./client-rules.ts";
import { type Done, openLock } from "./lock-client.ts";
import { type Clerk, type OnCompletion, openClerk } from "./retrying-clerk.ts";

/** A client's operations, by the names that they have in a history. */
type Functions = {
  readonly [f: string]: (key: string, value: unknown, done: Done) => void;
};

/** Opens a client of a versioned store for one model. A system lists the models that it supports. */
type Opener = (context: ClientContext, clerk: Clerk, rules: ClientRules) => Functions;

const openers: Readonly<Record<string, Opener>> = {
  "versioned-kv": openVersioned,
  "append-list": openList,
  mutex: openMutex,
  "fenced-lock": openFencedLock,
};

/** Opens a client of a built-in key-value store. It maps a model's operations to calls of the clerk, which sends and retries. */
export function openKvClient(
  model: string,
  context: ClientContext,
  rules: ClientRules = clientRules,
): Client {
  const opener = openers[model];
  if (opener === undefined) throw new RangeError(`a versioned store has no client for ${model}`);
  const clerk = openClerk(context, rules.clerk);
  const functions = opener(context, clerk, rules);
  return {
    invoke: ({ f, key, value }, done) => {
      if (key === undefined) throw new RangeError(`${f} needs a key`);
      const invoke = functions[f];
      if (invoke === undefined) throw new RangeError(`this client does not support ${f}`);
      invoke(key, value, done);
    },
    close: () => clerk.close(),
  };
}

/** `get` returns `{ value, version }`, or `{ value: null, version: 0 }` for an absent key. `put` takes both fields. */
function openVersioned({ timeoutMs }: ClientContext, clerk: Clerk): Functions {
  // The state of the operation in flight. All operations reuse it, because this is the clients' hot path.
  let written: unknown = null;
  let done: Done = () => undefined;

  const onRead: OnCompletion = (completion, node) => {
    done(complete(completion, node, ({ value, version }) => ({ value, version })));
  };
  const onWritten: OnCompletion = (completion, node) => {
    done(complete(completion, node, () => written));
  };

  return {
    get: (key, _, onDone) => {
      done = onDone;
      clerk.get(key, timeoutMs, onRead);
    },
    put: (key, entry, onDone) => {
      done = onDone;
      written = entry;
      const { value, version } = entry as { value: string; version: number };
      clerk.put(key, { value, version }, timeoutMs, onWritten);
    },
  };
}

/** An element is stored as JSON followed by this separator, which JSON never contains unescaped. */
const separator = "\n";

/** `append` takes one element. `read` returns the list, or `[]` for an absent key. */
function openList({ timeoutMs }: ClientContext, clerk: Clerk): Functions {
  return {
    read: (key, _, done) =>
      clerk.get(key, timeoutMs, (completion, node) => {
        done(complete(completion, node, ({ value }) => parseList(value ?? "")));
      }),
    append: (key, element, done) =>
      clerk.append(key, `${JSON.stringify(element)}${separator}`, timeoutMs, (completion, node) => {
        done(complete(completion, node, () => element));
      }),
  };
}

/** Text that no client wrote is kept unchanged, so that the checker reports it as an unknown element. */
function parseList(text: string): unknown[] {
  const lines = text.split(separator);
  if (lines.at(-1) === "") lines.pop();
  // Parsing all lines at once is several times faster.
  const all = parseJsonOr(`[${lines.join()}]`, null);
  if (Array.isArray(all) && all.length === lines.length) return all;
  return lines.map((line) => parseJsonOr(line, line));
}

function openMutex(context: ClientContext, clerk: Clerk, rules: ClientRules): Functions {
  const lock = openLock(context, clerk, rules.lock);
  return {
    acquire: (key, _, done) => lock.acquire(key, context.timeoutMs, done),
    release: (key, _, done) => lock.release(key, context.timeoutMs, done),
  };
}

/** `acquire` returns `{ token }`. `write` takes `{ value, token }`, and `read` returns them. */
function openFencedLock(context: ClientContext, clerk: Clerk, rules: ClientRules): Functions {
  const { timeoutMs } = context;
  const lock = openLock(context, clerk, rules.lock, leaseMs);
  const resource = openResource(context, clerk, rules.resource);
  return {
    acquire: (key, _, done) =>
      lock.acquire(key, timeoutMs, (completion) => {
        const isTaken = completion.type === "ok";
        done(isTaken ? { ...completion, value: { token: lock.token(key) } } : completion);
      }),
    release: (key, _, done) => lock.release(key, timeoutMs, done),
    write: (key, entry, done) =>
      resource.write(`${key}/resource`, entry as Guarded, timeoutMs, done),
    read: (key, _, done) => resource.read(`${key}/resource`, timeoutMs, done),
  };
}

/** Converts the clerk's completion to a history's completion, with the value that the model expects. */
function complete(
  completion: CallCompletion,
  node: NodeName,
  toValue: (completion: CallCompletion & { type: "ok" }) => unknown,
): Completion {
  const { type } = completion;
  if (type !== "ok") return { type, error: completion.error, node };
  return { type, value: toValue(completion), node };
}

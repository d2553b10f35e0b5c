import type { Completion, Invocation } from "../../interfaces/system.ts";
import type { VersionNumbers } from "./version-numbers.ts";

/** The result of a `get` and the argument of a `put`. */
type Versioned = { readonly value: string | null; readonly version: number };

type Sender = {
  readonly model: string;
  readonly versions: VersionNumbers;
  readonly ask: (f: string, values: Readonly<Record<string, unknown>>) => Promise<Completion>;
};

/** Performs an operation, and translates the versions of `versioned-kv`. A success without a value returns its argument. */
export async function perform(invocation: Invocation, sender: Sender): Promise<Completion> {
  const { rejected, ...completion } = await send(invocation, sender);
  const { custom } = invocation;
  // A built-in model defines its own rejections.
  if (custom === undefined) return completion;
  return { ...completion, custom, ...(rejected && completion.type === "fail" && { rejected }) };
}

async function send({ f, key, value }: Invocation, sender: Sender): Promise<Completion> {
  if (sender.model === "versioned-kv" && key !== undefined && (f === "get" || f === "put")) {
    if (f === "get") return withNumber(await sender.ask(f, {}), key, sender.versions);
    return putByToken(key, value as Versioned, sender);
  }
  const completion = await sender.ask(f, { value });
  const isBare = completion.type === "ok" && completion.value === undefined;
  return isBare ? { ...completion, value } : completion;
}

/** The completion of a `get`, its version numbered from 1. */
function withNumber(completion: Completion, key: string, versions: VersionNumbers): Completion {
  if (completion.type !== "ok") return completion;
  const { value = null, version } = (completion.value ?? {}) as Partial<Versioned>;
  return { ...completion, value: { value, version: versions.read(key, value, version) } };
}

/**
 * A `put` that uses the store's own version token. If no read has returned that token yet, the key is read first. If the key
 * has another version by then, the put is rejected without being sent.
 */
async function putByToken(
  key: string,
  put: Versioned,
  { versions, ask }: Sender,
): Promise<Completion> {
  if (versions.tokenOf(key, put.version) === undefined) {
    const read = withNumber(await ask("get", {}), key, versions);
    if (read.type !== "ok") return { ...read, type: "fail", error: `not sent: ${read.error}` };
    if ((read.value as Versioned).version !== put.version) {
      const { node } = read;
      return {
        type: "fail",
        error: "ErrVersion",
        isUnsent: true,
        ...(node !== undefined && { node }),
      };
    }
  }
  versions.willPut(key, String(put.value), put.version);
  const version = versions.tokenOf(key, put.version);
  const completion = await ask("put", { value: put.value, version });
  return completion.type === "ok" ? { ...completion, value: put } : completion;
}

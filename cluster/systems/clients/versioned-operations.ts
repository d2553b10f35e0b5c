import type { Completion } from "../../interfaces/subject.ts";
import type { VersionNumbers } from "./version-numbers.ts";

/** The result of a `get` and the argument of a `put`. */
export type Versioned = { readonly value: string | null; readonly version: number };

export function isVersioned(model: string): boolean {
  return model === "versioned-kv";
}

/** The completion of a `get`, its version numbered from 1. */
export function withNumber(
  completion: Completion,
  key: string,
  versions: VersionNumbers,
): Completion {
  if (completion.type !== "ok") return completion;
  const { value = null, version } = (completion.value ?? {}) as Partial<Versioned>;
  return { ...completion, value: { value, version: versions.read(key, value, version) } };
}

/**
 * A `put` that uses the store's own version token. If no read has returned that token yet, the key is read first. If the key
 * has another version by then, the put is rejected without being sent.
 */
export async function putByToken(options: {
  readonly key: string;
  readonly put: Versioned;
  readonly versions: VersionNumbers;
  readonly ask: (f: string, values: Readonly<Record<string, unknown>>) => Promise<Completion>;
}): Promise<Completion> {
  const { key, put, versions, ask } = options;
  if (versions.tokenOf(key, put.version) === undefined) {
    const read = withNumber(await ask("get", {}), key, versions);
    if (read.type !== "ok") return { ...read, type: "fail", error: `not sent: ${read.error}` };
    if ((read.value as Versioned).version !== put.version) {
      return {
        type: "fail",
        error: "ErrVersion",
        ...(read.node === undefined ? {} : { node: read.node }),
      };
    }
  }
  versions.willPut(key, String(put.value), put.version);
  const version = versions.tokenOf(key, put.version);
  const completion = await ask("put", { value: put.value, version });
  return completion.type === "ok" ? { ...completion, value: put } : completion;
}

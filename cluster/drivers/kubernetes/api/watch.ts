import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import type { Kubectl } from "./kubectl.ts";
import type { Stored } from "./objects.ts";

export type WatchOptions<Item> = {
  /** Ends the watch. */
  readonly signal: AbortSignal;
  /** `all` already has the change. */
  readonly onChange: (item: Item, isDeleted: boolean) => void;
  /** The objects, by UID. The watch keeps them current. */
  readonly all: Map<string, Item>;
};

const retryMs = 500;
const retryForMs = scaled(30_000);
/** This also ends a kubectl whose parent was killed. */
const renewAfterSeconds = 300;

/** Follows a collection, such as `/api/v1/namespaces/a/pods`, until the signal. Rejects if the API server stays out of reach. */
export async function watch<Item extends Stored>(
  kubectl: Kubectl,
  path: string,
  options: WatchOptions<Item>,
): Promise<void> {
  const { signal } = options;
  for (let failingSinceMs: number | null = null; !signal.aborted;) {
    try {
      const version = await list(kubectl, path, options);
      failingSinceMs = null;
      if (!signal.aborted)
        await follow(kubectl, `${path}?watch=1&resourceVersion=${version}`, options);
    } catch (error) {
      failingSinceMs ??= performance.now();
      if (!signal.aborted && performance.now() - failingSinceMs > retryForMs) throw error;
    }
    await sleep(retryMs, undefined, { signal }).catch(() => {}); // the loop ends
  }
}

function take<Item extends Stored>(
  { all, onChange }: WatchOptions<Item>,
  item: Item,
  isDeleted: boolean,
): void {
  if (isDeleted) all.delete(item.metadata.uid);
  else all.set(item.metadata.uid, item);
  onChange(item, isDeleted);
}

/** Covers what happened while no watch was open. Returns the version from which to follow. */
async function list<Item extends Stored>(
  kubectl: Kubectl,
  path: string,
  options: WatchOptions<Item>,
): Promise<string> {
  const { signal, all } = options;
  type List = { items: Item[]; metadata: { resourceVersion: string } };
  const { items, metadata } = await kubectl.json<List>(["get", `--raw=${path}`], { signal });
  const listed = new Set(items.map((item) => item.metadata.uid));
  for (const [uid, item] of all) if (!listed.has(uid)) take(options, item, true);
  for (const item of items) {
    const known = all.get(item.metadata.uid)?.metadata;
    if (known?.resourceVersion !== item.metadata.resourceVersion) take(options, item, false);
  }
  return metadata.resourceVersion;
}

async function follow<Item extends Stored>(
  kubectl: Kubectl,
  url: string,
  options: WatchOptions<Item>,
): Promise<void> {
  const { signal } = options;
  const { stdout, close } = kubectl.open([
    "get",
    `--raw=${url}&timeoutSeconds=${renewAfterSeconds}`,
  ]);
  signal.addEventListener("abort", close);
  try {
    for await (const line of createInterface({ input: stdout })) {
      const { type, object } = JSON.parse(line) as { type: string; object: Item };
      if (type === "ERROR") return;
      take(options, object, type === "DELETED");
    }
  } finally {
    signal.removeEventListener("abort", close);
    close();
  }
}

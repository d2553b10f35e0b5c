import type { Disk, FileContent, Json } from "../../../../interfaces/node-env.ts";
import { openDurableFiles } from "./durable-files.ts";
import { decodeRecords, encodeRecords } from "./record-codec.ts";

type Task =
  | { readonly kind: "read"; readonly file: string; readonly done: Parameters<Disk["read"]>[1] }
  | Write;
type Write = {
  readonly kind: "append" | "append-unsynced" | "replace";
  readonly file: string;
  readonly records: readonly Json[];
  readonly onDurable: (error: Error | null) => void;
};

/**
 * A node's disk: files in one folder, with one operation at a time. Appends that are requested while another is in flight are
 * written and synced together. `beforeEffect` is called before anything is written.
 */
export function createNodeDisk(folder: string, beforeEffect: () => void): Disk {
  const files = openDurableFiles(folder);
  const queue: Task[] = [];
  let isBusy = false;

  function enqueue(task: Task): void {
    queue.push(task);
    // Start on the next tick, so that all requests in this tick form one group.
    if (!isBusy) process.nextTick(work);
    isBusy = true;
  }

  async function work(): Promise<void> {
    for (let task = queue.shift(); task !== undefined; task = queue.shift()) {
      if (task.kind === "read") task.done(await contentOf(task.file));
      else await write(task);
    }
    isBusy = false;
  }

  function contentOf(file: string): Promise<FileContent> {
    return files
      .read(file)
      .then(decodeRecords, (error: NodeJS.ErrnoException) =>
        error.code === "ENOENT" ? { kind: "absent" } : { kind: "error", error },
      );
  }

  async function write(task: Write): Promise<void> {
    beforeEffect();
    const group = task.kind === "replace" ? [task] : [task, ...takeAppends(queue, task)];
    const bytes = encodeRecords(group.flatMap(({ records }) => records));
    const writing =
      task.kind === "replace"
        ? files.replace(task.file, bytes)
        : files.append(task.file, bytes, task.kind === "append-unsynced");
    const error = await writing.then(
      () => null,
      (reason: Error) => reason,
    );
    for (const { onDurable } of group) onDurable(error);
  }

  return {
    read: (file, done) => enqueue({ kind: "read", file, done }),
    append: (file, record, onDurable) =>
      enqueue({ kind: "append", file, records: [record], onDurable }),
    appendUnsynced: (file, record, onDurable) =>
      enqueue({ kind: "append-unsynced", file, records: [record], onDurable }),
    replace: (file, records, onDurable) => enqueue({ kind: "replace", file, records, onDurable }),
  };
}

/** Removes the appends of this kind to this file from the head of the queue. */
function takeAppends(queue: Task[], { kind, file }: Write): Write[] {
  const taken: Write[] = [];
  for (let next = queue[0]; next?.kind === kind && next.file === file; next = queue[0]) {
    taken.push(next);
    queue.shift();
  }
  return taken;
}

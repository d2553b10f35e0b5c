import type { NodeName } from "./node-env.ts";

/** The system calls behind each kind of file operation. `pwrite` is apart from `write`, because sockets never use it. */
export const systemCalls: Readonly<Record<string, readonly string[]>> = {
  write: ["write", "writev"],
  pwrite: ["pwrite64", "pwritev", "pwritev2"],
  copy: ["copy_file_range", "sendfile"],
  fsync: ["fsync", "fdatasync"],
  truncate: ["truncate", "ftruncate"],
  fallocate: ["fallocate"],
  rename: ["rename", "renameat", "renameat2"],
  link: ["link", "linkat"],
  unlink: ["unlink", "unlinkat", "rmdir"],
  mkdir: ["mkdir", "mkdirat"],
};

/** `operation` is a kind and a path in the data directory, with a star for each word that has a digit: `fsync log-*`. */
export type IoPoint = {
  readonly operation: string;
  readonly moment: "before" | "after";
  /** How long the tracer delays each call that may be the operation. */
  readonly holdMs?: number;
};

export function partsOf(operation: string): { readonly kind: string; readonly path: string } {
  const [kind = "", ...words] = operation.split(" ");
  return { kind, path: words.join(" ") };
}

/** The latest trace of a node. Only a trace without a point counts the operations. */
export type IoTrace = {
  readonly isTracing: boolean;
  readonly counts: Readonly<Record<string, number>>;
  /** Why the tracer does not work. */
  readonly complaint?: string;
};

type Callback<Value = never> = (error: Error | null, value?: Value) => void;

/** Observes the file operations of unmodified programs. */
export type IoControl = {
  /** Traces the node's processes, or those of its next start. They freeze when they reach `point`. */
  trace(node: NodeName, point: IoPoint | null, done: Callback): void;
  /** Kills the node at the point of its trace, and counts that under `crashes`. False if it did not get there in time. */
  crash(node: NodeName, withinMs: number, done: Callback<boolean>): void;
  untrace(node: NodeName, done: Callback): void;
  probe(node: NodeName, done: Callback<IoTrace>): void;
};

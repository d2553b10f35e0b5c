// Lets a fault crash a node just before or after one of its file operations, such as an fsync of its log.
import type { NodeName } from "./node-env.ts";

/** `fd` and `name` are the positions of the arguments that identify the file. `x64` and `arm64` are the call's numbers. */
type SystemCall = { kind: string; fd?: number; name?: number; x64: number; arm64?: number };

/** The system calls behind each kind of file operation. */
export const systemCalls: Readonly<Record<string, SystemCall>> = {
  write: { kind: "write", fd: 0, x64: 1, arm64: 64 },
  writev: { kind: "write", fd: 0, x64: 20, arm64: 66 },
  pwrite64: { kind: "pwrite", fd: 0, x64: 18, arm64: 68 },
  pwritev: { kind: "pwrite", fd: 0, x64: 296, arm64: 70 },
  pwritev2: { kind: "pwrite", fd: 0, x64: 328, arm64: 287 },
  copy_file_range: { kind: "copy", fd: 2, x64: 326, arm64: 285 },
  sendfile: { kind: "copy", fd: 0, x64: 40, arm64: 71 },
  fsync: { kind: "fsync", fd: 0, x64: 74, arm64: 82 },
  fdatasync: { kind: "fsync", fd: 0, x64: 75, arm64: 83 },
  truncate: { kind: "truncate", name: 0, x64: 76, arm64: 45 },
  ftruncate: { kind: "truncate", fd: 0, x64: 77, arm64: 46 },
  fallocate: { kind: "fallocate", fd: 0, x64: 285, arm64: 47 },
  rename: { kind: "rename", name: 0, x64: 82 },
  renameat: { kind: "rename", fd: 0, name: 1, x64: 264, arm64: 38 },
  renameat2: { kind: "rename", fd: 0, name: 1, x64: 316, arm64: 276 },
  link: { kind: "link", name: 0, x64: 86 },
  linkat: { kind: "link", fd: 0, name: 1, x64: 265, arm64: 37 },
  unlink: { kind: "unlink", name: 0, x64: 87 },
  unlinkat: { kind: "unlink", fd: 0, name: 1, x64: 263, arm64: 35 },
  rmdir: { kind: "unlink", name: 0, x64: 84 },
  mkdir: { kind: "mkdir", name: 0, x64: 83 },
  mkdirat: { kind: "mkdir", fd: 0, name: 1, x64: 258, arm64: 34 },
};

/** `operation` is a kind and a path in the data directory, with a star for each word that has a digit: `fsync log-*`. */
export type IoPoint = {
  readonly operation: string;
  readonly moment: "before" | "after";
  /** How long the thread stalls there before the crash. */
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
  /** Traces the node's processes, or those of its next start. The first thread that reaches `point` stalls. */
  trace(node: NodeName, point: IoPoint | null, done: Callback): void;
  /** Kills the node at the point of its trace, and counts that under `crashes`. False if it did not get there in time. */
  crash(node: NodeName, withinMs: number, done: Callback<boolean>): void;
  untrace(node: NodeName, done: Callback): void;
  probe(node: NodeName, done: Callback<IoTrace>): void;
};

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Clock, NodeName, TraceRecord } from "../../../interfaces/node-env.ts";
import { openLineFile } from "./line-file.ts";

export type NodeTrace = {
  /** The number of this start of the node, counting from 1. */
  readonly inc: number;
  trace(record: TraceRecord): void;
  /** Writes all records to the kernel. It is called before any effect leaves the node. */
  flush(): void;
};

/** A node's trace file, in JSON Lines. All incarnations append to it. */
export function openNodeTrace({
  node,
  clock,
  traceFile,
  folder,
  onError,
}: {
  readonly node: NodeName;
  readonly clock: Clock;
  readonly traceFile: string;
  /** Where the starts are counted. It must be outside the data directory, where a disk fault would reset the count. */
  readonly folder: string;
  readonly onError: (error: Error) => void;
}): NodeTrace {
  const inc = nextIncarnation(join(folder, "incarnation"));
  const { add, flush } = openLineFile({ file: traceFile, onError });
  const name = JSON.stringify(node);
  let seq = 0;

  return {
    inc,
    flush,
    trace(record) {
      const stamp = `"mono":${clock.now()},"wall":${clock.wallMs()},"node":${name},"inc":${inc},"seq":${seq++}`;
      // Concatenate strings, because copying the record into a stamped object costs more than serializing it.
      add(`{${stamp},${JSON.stringify(record).slice(1)}`);
    },
  };
}

/** Counts this node's starts, from 1. */
function nextIncarnation(file: string): number {
  let last = 0;
  try {
    last = Number(readFileSync(file, "utf8"));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
  writeFileSync(file, String(last + 1));
  return last + 1;
}

import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import type { OutputSink } from "../node-output.ts";

const pollMs = 50;
const chunkBytes = 2 ** 16;

/** Passes on what is appended to a file from now on. The function that it returns reads the rest and ends the sink. */
export function followFile(path: string, sink: OutputSink): () => void {
  const file = openSync(path, "a+");
  let position = fstatSync(file).size;
  let isEnded = false;
  const drain = (): void => {
    // Up to a fixed size, so that a node that prints without pause cannot keep this loop running.
    const { size } = fstatSync(file);
    while (position < size) {
      const chunk = Buffer.allocUnsafe(chunkBytes);
      const count = readSync(file, chunk, 0, chunkBytes, position);
      if (count === 0) return;
      position += count;
      sink.write(chunk.subarray(0, count));
    }
  };
  const timer = setInterval(drain, pollMs).unref();
  return () => {
    if (isEnded) return;
    isEnded = true;
    clearInterval(timer);
    drain();
    closeSync(file);
    sink.end();
  };
}

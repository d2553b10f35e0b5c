import { closeSync, ftruncateSync, openSync, writeSync } from "node:fs";
import type { HistoryHeader } from "porcupine-ts";
import { formatHeader, formatOp, messageOf } from "porcupine-ts/internal";
import type { Journal } from "../../../../workloads/src/clients/recorder.ts";
import { ClusterError } from "../../../interfaces/errors.ts";
import { withoutTokens } from "../../../interfaces/secrets/mask-data.ts";

export type JournalFile = Journal & { close(): void };

/**
 * Opens `history.jsonl` and writes its header; the file must not exist yet.
 *
 * Every append is a `write(2)` that has returned: a killed orchestrator loses nothing. When the disk
 * is full the half-written line is cut off again, so the file stays readable, and `append` throws a
 * `ClusterError` (`E_DISK`).
 */
export function openJournalFile(file: string, header: HistoryHeader): JournalFile {
  const descriptor = openNew(file);
  let isOpen = true;
  let size = 0;

  function write(text: string): void {
    const bytes = Buffer.from(text, "utf8");
    let written = 0;
    try {
      // write(2) may write only a part. Writing the rest then raises the error.
      while (written < bytes.length) written += writeSync(descriptor, bytes, written);
      size += written;
    } catch (cause) {
      if (written > 0) ftruncateSync(descriptor, size);
      throw diskError(file, size, cause);
    }
  }

  write(`${formatHeader(header)}\n`);
  return {
    append: (op) => write(`${formatOp(withoutTokens(op))}\n`),
    close: () => {
      if (isOpen) closeSync(descriptor);
      isOpen = false;
    },
  };
}

function openNew(file: string): number {
  try {
    return openSync(file, "wx");
  } catch (cause) {
    throw diskError(file, 0, cause);
  }
}

function diskError(file: string, size: number, cause: unknown): ClusterError {
  const message = `cannot write the history to ${file}: ${messageOf(cause)}. The first ${size} bytes were saved.`;
  return new ClusterError("E_DISK", message, {}, { cause });
}

import type { HistoryReader, ReadSummary } from "../history/operation-sink.ts";
import type { Random } from "./random.ts";

/** Feeds a string or bytes to a reader, optionally split at random positions. */
export function readInChunks(
  reader: HistoryReader,
  content: string | Uint8Array,
  random?: Random,
): ReadSummary {
  const bytes = typeof content === "string" ? new TextEncoder().encode(content) : content;
  let from = 0;
  while (from < bytes.length) {
    const size =
      random === undefined ? bytes.length : 1 + random.below(random.chance(0.5) ? 9 : 999);
    // The copy is wiped afterwards, to verify that readers keep no reference to a chunk.
    const chunk = bytes.slice(from, from + size);
    reader.push(chunk);
    chunk.fill(0);
    from += size;
  }
  return reader.end();
}

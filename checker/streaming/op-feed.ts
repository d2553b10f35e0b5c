import { canonicalJson } from "../base/json.ts";
import type { Op } from "../history/history.ts";
import { outcomeOf, pairLines } from "../history/pairing.ts";
import { isVersioned } from "../history/value-form.ts";
import type { HistoryStream } from "./history-stream.ts";
import type { Token } from "./stream-operation.ts";

/**
 * Feeds the lines of a growing history to a stream, in journal order. Like `pairOperations`, throws `HistoryError` for lines
 * that single-threaded clients could not have recorded.
 */
export class OpFeed {
  readonly #take: (op: Op) => void;

  constructor(stream: HistoryStream) {
    this.#take = pairLines(
      ({ index, f, key, value }, process) => {
        const { token, version } = toToken(value);
        return stream.call(stream.partitionOf(key), index, index, process, f, key, token, version);
      },
      (operation, op) => {
        const { token, version } = toToken(op.type === "ok" ? op.value : undefined);
        stream.end(op.index, operation, outcomeOf(op) ?? "leftOut", token, version, op.error);
      },
    );
  }

  push(op: Op): void {
    this.#take(op);
  }
}

/** Converts a JSON value to the form that streams use. */
export function toToken(value: unknown): { token: Token | undefined; version: number } {
  if (value === undefined) return { token: undefined, version: -1 };
  if (!isVersioned(value)) return { token: canonicalJson(value), version: -1 };
  return { token: canonicalJson(value.value), version: value.version };
}

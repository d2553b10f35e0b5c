import { detectFormat } from "../formats/detect-format.ts";
import type { ColumnNames } from "../formats/records/columns.ts";
import type { Op } from "../history/history.ts";
import type { ReadSummary } from "../history/operation-sink.ts";
import { OpsBuilder } from "../history/ops-builder.ts";

export type ReadOps = ReadSummary & {
  readonly format: string;
  readonly ops: readonly Op[];
  /** Each op as `process type f key value`, without the parts that it lacks. */
  readonly events: readonly string[];
};

/** Detects the format of a text, and reads it. */
export function readOps(text: string, columns?: ColumnNames): ReadOps {
  const bytes = new TextEncoder().encode(text);
  const builder = new OpsBuilder();
  const { name, open } = detectFormat(bytes);
  const reader = open(builder, undefined, columns);
  reader.push(bytes);
  const summary = reader.end();
  const ops = builder.finish();
  const events = ops.map(({ process, type, f, key, value }) =>
    [summary.clientNames?.[Number(process)] ?? process, type, f, key, JSON.stringify(value)]
      .filter((part) => part !== undefined)
      .join(" "),
  );
  return { ...summary, format: name, ops, events };
}

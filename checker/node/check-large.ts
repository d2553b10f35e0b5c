import { fstatSync } from "node:fs";
import { plural } from "../base/plural.ts";
import { withSkipped } from "../contracts/accounting.ts";
import type { CheckResult } from "../contracts/checker.ts";
import type { Model } from "../contracts/model.ts";
import { countIgnored, ignored, mapFunctions } from "../history/mapped-sink.ts";
import type { HistoryReader, OperationSink, SinkEvent } from "../history/operation-sink.ts";
import { forms, type Operations } from "../history/operations.ts";
import { OperationsBuilder } from "../history/operations-builder.ts";
import { IntegerValues } from "../history/values.ts";
import { describeOpen } from "../linearizability/progress.ts";
import { vacuousIfWeak } from "../linearizability/weak-evidence.ts";
import { HistoryStream } from "../streaming/history-stream.ts";
import { PassingValues } from "../streaming/passing-values.ts";
import { StreamSink } from "../streaming/stream-sink.ts";
import type { ReadFacts, ReadingProgress } from "./check-file-messages.ts";
import { feed, formatOf, type Reading, withFile } from "./read-operations.ts";

/** A larger history is checked while it is read, because its columns would need as much memory as the file. */
export const largeBytes: number = 192 * 2 ** 20;

export type LargeHistory = ReadFacts & { readonly result: CheckResult };

export type LargeInput = Reading & {
  readonly file: string;
  /** Receives the model that the file names, and the file's format. */
  readonly chooseModel: (named: string | null, format: string) => Model;
  /** Polled once per chunk. Returning true ends the check with `unknown`. */
  readonly shouldStop: () => boolean;
  /** Called once per chunk. */
  readonly onProgress?: (progress: ReadingProgress) => void;
};

/** Checks a history while reading it, in bounded memory (see `HistoryStream`). Throws like `checkFile`. */
export function checkLarge(input: LargeInput): LargeHistory {
  const { file, format, nil, chooseModel, shouldStop, onProgress } = input;
  return withFile(file, (fd) => {
    const { name, open } = formatOf(fd, format);
    const createStream = (): HistoryStream => new HistoryStream(chooseModel(reader.model, name));
    const sink: StreamSink = new StreamSink({ createStream, isWholeRows: name === "hist1" });
    const mapped = mapFunctions(sink, input.functions);
    const reader: HistoryReader = open(mapped, nil, input.columns);
    let read: ReadingProgress = { bytes: 0, fileBytes: fstatSync(fd).size, operations: 0 };
    const isWhole = feed(fd, reader, (bytes) => {
      read = { ...read, bytes, operations: sink.stream?.operations ?? 0 };
      onProgress?.(read);
      return shouldStop();
    });
    const { integersMax: _, ...summary } = isWhole ? reader.end() : unread;
    if (isWhole) sink.end();
    const stream = sink.stream ?? createStream();
    const isKnown = isWhole || stream.anomalies.length > 0;
    const result = isKnown ? finishStream(stream, mapped) : outOfTime(stream, read);
    const model = stream.model.name;
    return { result, format: name, model, nilReads: 0, ...summary };
  });
}

/** The result for a file that reached the stream through this sink. */
export function finishStream(stream: HistoryStream, mapped: OperationSink): CheckResult {
  const result = vacuousIfWeak(stream.finish(), stream.weakEvidence);
  return withSkipped(result, "ignored", countIgnored(mapped));
}

const unread = { lines: null, skipped: 0, truncatedAtLine: null, integersMax: null };

function outOfTime(stream: HistoryStream, { bytes, fileBytes }: ReadingProgress): CheckResult {
  const { operations, underWay } = stream;
  const { open, openCount } = underWay;
  const share = `${Math.floor((100 * bytes) / fileBytes)}% of the file`;
  const far = `time ran out after ${plural(operations, "operation")} (${share}), with no anomaly so far`;
  const summary = openCount === 0 ? far : `${far}; in flight: ${describeOpen(open, openCount)}`;
  return { verdict: "unknown", summary, anomalies: [], stats: stream.result().stats ?? {} };
}

/** The operations of one key (undefined: all of them) as columns; null when there are more than `most`. */
export function readKey(
  { file, format, nil, columns, functions }: Reading & { readonly file: string },
  key: string | undefined,
  most: number,
): Operations | null {
  return withFile(file, (fd) => {
    const { name, open } = formatOf(fd, format);
    const sink = new KeySink(key, name === "hist1");
    const { builder } = sink;
    const reader = open(mapFunctions(sink, functions), nil, columns);
    if (!feed(fd, reader, () => builder.count > most)) return null;
    const { integersMax } = reader.end();
    return builder.finish(integersMax === null ? builder.values : new IntegerValues(integersMax));
  });
}

/** Builds columns for one key only, and keeps none of the other keys' values. */
class KeySink implements OperationSink {
  readonly builder: OperationsBuilder = new OperationsBuilder();
  readonly functions: OperationsBuilder["functions"] = this.builder.functions;
  readonly keys: OperationsBuilder["keys"] = this.builder.keys;
  readonly errors: OperationsBuilder["errors"] = this.builder.errors;
  readonly nodes: OperationsBuilder["nodes"] = this.builder.nodes;
  readonly values: PassingValues = new PassingValues();
  readonly #key: string | undefined;
  readonly #isInteger: boolean;

  constructor(key: string | undefined, isInteger: boolean) {
    this.#key = key;
    this.#isInteger = isInteger;
  }

  onCall(event: SinkEvent): number {
    if (this.#key !== undefined && this.keys.list[event.key] !== this.#key) return ignored;
    this.#keep(event);
    return this.builder.onCall(event);
  }

  onReturn(row: number, event: SinkEvent): void {
    if (row === ignored) return;
    this.#keep(event);
    this.builder.onReturn(row, event);
  }

  /** Gives the event's values permanent ids. */
  #keep(event: SinkEvent): void {
    if (this.#isInteger || event.form === forms.none) return;
    const { values } = this.builder;
    event.a = values.internText(this.values.text(event.a));
    if (event.form === forms.pair) event.b = values.internText(this.values.text(event.b));
  }
}

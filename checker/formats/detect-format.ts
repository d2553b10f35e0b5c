import { HistoryError, refuse } from "../base/errors.ts";
import { ToUtf8 } from "../base/to-utf8.ts";
import type { HistoryReader, OperationSink } from "../history/operation-sink.ts";
import { compressionOf } from "./compressed.ts";
import { DecodedReader } from "./decoded-reader.ts";
import { EdnReader } from "./edn/edn-reader.ts";
import { isJepsenLogLine, JepsenLogReader } from "./edn/jepsen-log-reader.ts";
import { excerpt } from "./excerpt.ts";
import { Hist1Reader, parseHist1Header } from "./hist1-reader.ts";
import { JsonLinesReader } from "./json-lines-reader.ts";
import type { NilReading } from "./op-lines.ts";

/** A file format for histories. */
export type Format = {
  readonly name: string;
  readonly summary: string;
  /** Whether a file looks like this format. `lines` are its first lines; the last may be cut off. */
  isLike(lines: readonly string[]): boolean;
  /** `nil` sets the meaning of a nil read if the format leaves that open. Default: `unknown`. */
  open(sink: OperationSink, nil?: NilReading): HistoryReader;
};

const kvLine = /^\s*\{(?=.*:key\s)(?!.*:(?:time|index)\s)(?=.*:process\s)/;

// The first matching format is used.
const list: readonly Format[] = [
  {
    name: "jsonl",
    summary:
      'JSON Lines, with or without Whitewater\'s header: {"type":"invoke","f":"read","process":0,...}',
    isLike: ([first = ""]) => /^\s*\{\s*"/.test(first),
    open: (sink, nil) => new DecodedReader(new JsonLinesReader(sink, { nil })),
  },
  {
    name: "hist1",
    summary: 'generated histories: #{"format":"hist1",...}, then ten integers per line',
    isLike: ([first = ""]) => parseHist1Header(first) !== null,
    open: (sink) => new DecodedReader(new Hist1Reader(sink)),
  },
  {
    name: "kv",
    summary: "Porcupine's key-value logs: {:process 0, :type :invoke, :f :get, :key ...} per line",
    isLike: ([first = ""]) => kvLine.test(first),
    open: (sink, nil) => new DecodedReader(new EdnReader(sink, { keyPlace: "field", nil })),
  },
  {
    name: "edn",
    summary: "Jepsen's history.edn: {:type :invoke, :f :read, :process 0, ...}",
    isLike: (lines) => {
      const first = lines.find((line) => !/^\s*(?:;.*)?$/.test(line)) ?? "";
      return /^[\s[(]*(?:#[\w./]+\s*)?\{\s*:/.test(first) || /^\s*[[(]\s*[\])]?\s*$/.test(first);
    },
    open: (sink, nil) => new DecodedReader(new EdnReader(sink, { nil })),
  },
  {
    name: "jepsen-log",
    summary: "Jepsen's log: ... jepsen.util - 0 :invoke :write 4",
    isLike: (lines) => lines.some(isJepsenLogLine),
    open: (sink, nil) => new DecodedReader(new JepsenLogReader(sink, { nil })),
  },
];

/** Every format by its name. */
export const formats: Readonly<Record<string, Format>> = Object.fromEntries(
  list.map((format) => [format.name, format]),
);

/**
 * Detects a file's format from its first bytes (64 KiB are enough). Throws `HistoryError` for a compressed file, or with the
 * list of all formats if none matches.
 */
export function detectFormat(start: Uint8Array): Format {
  const packed = compressionOf(start);
  if (packed !== null) refuse(1, `the file is ${packed}`);
  const text = startOf(start);
  const lines = new TextDecoder().decode(text).split(/\r?\n/);
  const format = list.find(({ isLike }) => isLike(lines));
  if (format !== undefined) return format;
  const end = text.indexOf(0x0a);
  const got =
    text.length === 0 ? "an empty file" : excerpt(text, 0, end === -1 ? text.length : end);
  const known = list.map(({ name, summary }) => `\n  ${name.padEnd(10)}  ${summary}`);
  refuse(1, `expected one of these formats, got ${got}${known.join("")}`);
}

/** Converts the bytes to UTF-8, dropping an incomplete character at the end. */
function startOf(bytes: Uint8Array): Uint8Array {
  const converter = new ToUtf8();
  try {
    const text = converter.push(bytes);
    return text.length === 0 ? converter.end() : text;
  } catch (error) {
    // The bytes are not text, so show them as they are.
    if (error instanceof HistoryError) return bytes;
    throw error;
  }
}

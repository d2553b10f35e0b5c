import { HistoryError, refuse } from "../base/errors.ts";
import { ToUtf8 } from "../base/utf8.ts";
import type { HistoryReader, OperationSink } from "../history/operation-sink.ts";
import { describeBinary, isControl, sampleBytes } from "./binary.ts";
import { DecodedReader } from "./decoded-reader.ts";
import { EdnReader } from "./edn/edn-reader.ts";
import { isJepsenLogLine, JepsenLogReader } from "./edn/jepsen-log-reader.ts";
import { excerpt } from "./excerpt.ts";
import { Hist1Reader, parseHist1Header } from "./hist1-reader.ts";
import { JsonLinesReader } from "./json-lines-reader.ts";
import { JsonReader } from "./json-reader.ts";
import type { NilReading } from "./op-lines.ts";
import { isBlankOrComment, isPlumeLine, PlumeReader } from "./plume-reader.ts";
import type { ColumnNames } from "./records/columns.ts";
import { CsvReader, isLikeCsv } from "./records/csv-reader.ts";

/** A file format for histories. */
export type Format = {
  readonly name: string;
  readonly summary: string;
  /** Whether a file looks like this format. `lines` are its first lines; the last may be cut off. */
  isLike(lines: readonly string[]): boolean;
  /**
   * `nil` sets the meaning of a nil read if the format leaves that open. Default: `absent` for records of whole operations,
   * and otherwise `unknown`. `columns` names the fields of such records.
   */
  open(sink: OperationSink, nil?: NilReading, columns?: ColumnNames): HistoryReader;
};

const kvLine = /^\s*\{(?=.*:key\s)(?!.*:(?:time|index)\s)(?=.*:process\s)/;

// The first matching format is used.
const list: readonly Format[] = [
  {
    name: "jsonl",
    summary:
      'JSON Lines, with or without Whitewater\'s header: {"type":"invoke","f":"read","process":0,...}',
    isLike: ([first = ""]) => /^\s*\{\s*"/.test(first),
    open: (sink, nil, columns) => new DecodedReader(new JsonLinesReader(sink, { nil, columns })),
  },
  {
    name: "json",
    summary: 'a JSON array: [{"type":"invoke",...}, ...] or [{"call":1,"return":5,...}, ...]',
    isLike: (lines) => /^\s*(?:\[\s*)?\{\s*"/.test(lines.slice(0, 20).join("")),
    open: (sink, nil, columns) => new DecodedReader(new JsonReader(sink, { nil, columns })),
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
    summary: "Jepsen's log or history.txt: ... jepsen.util - 0 :invoke :write 4",
    isLike: (lines) => lines.some(isJepsenLogLine),
    open: (sink, nil) => new DecodedReader(new JepsenLogReader(sink, { nil })),
  },
  {
    name: "plume",
    summary: "transactions for PolySI, Plume and AWDIT: w(key,value,session,txn) per line",
    isLike: (lines) => isPlumeLine(lines.find((line) => !isBlankOrComment(line)) ?? ""),
    open: (sink) => new DecodedReader(new PlumeReader(sink)),
  },
  {
    name: "csv",
    summary: "a table with one operation per row: client,op,key,value,call,return",
    isLike: isLikeCsv,
    open: (sink, nil, columns) => new DecodedReader(new CsvReader(sink, { nil, columns })),
  },
];

/** Every format by its name. */
export const formats: Readonly<Record<string, Format>> = Object.fromEntries(
  list.map((format) => [format.name, format]),
);

/**
 * Detects a file's format from its first bytes (64 KiB are enough). Throws `HistoryError` for a binary file, or with the
 * list of all formats if none matches.
 */
export function detectFormat(start: Uint8Array): Format {
  const problem = whyNotText(start);
  if (problem !== null) refuse(1, `the file is ${problem}`);
  const text = startOf(start);
  const lines = new TextDecoder().decode(text).split(/\r?\n/);
  if (lines.length === 1 && /\r\S/.test(lines[0] ?? "")) {
    refuse(1, "the lines end with CR alone. Save the file with LF or CRLF line ends.");
  }
  const format = list.find(({ isLike }) => isLike(lines));
  if (format !== undefined) return format;
  const end = text.indexOf(0x0a);
  const isBinary = text.some(isControl) || lines[0]?.includes("\ufffd");
  const first = isBinary
    ? "data that is not UTF-8 text"
    : excerpt(text, 0, end === -1 ? text.length : end);
  const got = text.length === 0 ? "an empty file" : first;
  const known = list.map(({ name, summary }) => `\n  ${name.padEnd(10)}  ${summary}`);
  refuse(1, `expected one of these formats, got ${got}${known.join("")}`);
}

/** If a file that starts with these bytes is not text, says what it is and names the supported formats. */
export function whyNotText(start: Uint8Array): string | null {
  const what = describeBinary(start, startOf(start.subarray(0, sampleBytes)));
  return what && `${what}. The supported formats are: ${Object.keys(formats).join(", ")}`;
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

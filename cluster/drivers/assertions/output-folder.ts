import {
  closeSync,
  constants,
  fstatSync,
  openSync,
  readdirSync,
  readSync,
  renameSync,
  watch,
} from "node:fs";
import { join } from "node:path";
import { StringDecoder } from "node:string_decoder";
import type { AssertionEvent, AssertionRecord, OutputNote } from "../../interfaces/assertions.ts";
import { parseSdkLine } from "./sdk-line.ts";

/** The records of each node, service or `clients`, oldest first. */
export type RecordsBySource = Readonly<Record<string, readonly AssertionRecord[]>>;

type Tail = { position: number; rest: string; readonly decoder: StringDecoder };
type Kept = { readonly records: Map<string, AssertionRecord>; failures: number };

/** For each source. Failures have their own limit, so that no amount of other output can displace one. */
const recordsMax = { failures: 100, others: 10_000 };
const lineLengthMax = 2 ** 24;
const pollMs = 20;

/** `SOURCE.jsonl` or `SOURCE@PROCESS.jsonl`, followed by a number once the file has been moved aside. */
const fileName = /^([^@]+?)(?:@\d+)?\.jsonl(\.\d+)?$/;

/**
 * Follows the files that SDKs write in a folder, and keeps the first line for each outcome of an assertion.
 *
 * Many SDK versions truncate their file at startup, so a restart, a health check or a child process would erase it. Each file is
 * therefore renamed as soon as it appears. Its writer keeps its descriptor, and the next process creates a new file, with its own
 * user as the owner. A pipe or a prepared file would not do: some SDKs write nothing if they cannot truncate it or change its mode.
 */
export class OutputFolder {
  readonly #folder: string;
  readonly #tails = new Map<string, Tail>();
  readonly #kept = new Map<string, Kept>();
  readonly #chunk = Buffer.allocUnsafe(2 ** 16);
  readonly close: () => void;

  constructor(folder: string) {
    this.#folder = folder;
    try {
      const watcher = watch(folder, { persistent: false }, (_, name) => this.#visit(name ?? ""));
      // `sweep` and `finish` do not depend on events.
      watcher.on("error", () => watcher.close());
      this.close = () => watcher.close();
    } catch {
      // The user's inotify instances are used up.
      const timer = setInterval(() => this.sweep(), pollMs).unref();
      this.close = () => clearInterval(timer);
    }
  }

  /** Afterwards, a process that starts cannot erase anything. */
  sweep(): void {
    for (const name of readdirSync(this.#folder)) this.#visit(name);
  }

  finish(): RecordsBySource {
    this.close();
    this.sweep();
    for (const [name, { rest }] of this.#tails) {
      if (rest.trim() !== "") this.#keep(name, parseSdkLine(rest, true));
    }
    return Object.fromEntries(
      [...this.#kept].map(([source, { records }]) => [source, [...records.values()]]),
    );
  }

  #visit(found: string): void {
    const [, source, number] = fileName.exec(found) ?? [];
    if (source === undefined) return;
    const name = number === undefined ? `${found}.${this.#tails.size}` : found;
    try {
      if (name !== found) renameSync(join(this.#folder, found), join(this.#folder, name));
      const tail = this.#tails.get(name) ?? { position: 0, rest: "", decoder: new StringDecoder() };
      this.#tails.set(name, tail);
      this.#read(name, tail);
    } catch (error) {
      // Events still arrive for a name that has been moved aside.
      if ((error as NodeJS.ErrnoException).code === "ENOENT" && name !== found) return;
      this.#keep(name, { kind: "lost", message: `a file is unreadable: ${String(error)}` });
    }
  }

  #read(name: string, tail: Tail): void {
    const { O_RDONLY, O_NOFOLLOW, O_NONBLOCK } = constants;
    const file = openSync(join(this.#folder, name), O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
    try {
      const { size } = fstatSync(file);
      if (size < tail.position) {
        const message = "two processes opened the file at the same moment, and one truncated it";
        this.#keep(name, { kind: "lost", message });
        Object.assign(tail, { position: 0, rest: "" });
      }
      while (tail.position < size) {
        const count = readSync(file, this.#chunk, 0, this.#chunk.length, tail.position);
        if (count === 0) return;
        tail.position += count;
        const lines = tail.decoder.write(this.#chunk.subarray(0, count)).split("\n");
        lines[0] = tail.rest + lines[0];
        tail.rest = (lines.at(-1)?.length ?? 0) > lineLengthMax ? "" : (lines.pop() ?? "");
        for (const line of lines)
          if (line.trim() !== "") this.#keep(name, parseSdkLine(line, false));
      }
    } finally {
      closeSync(file);
    }
  }

  #keep(name: string, said: AssertionEvent | OutputNote): void {
    const source = fileName.exec(name)?.[1] ?? name;
    const kept = this.#kept.get(source) ?? { records: new Map(), failures: 0 };
    this.#kept.set(source, kept);
    const id = "outcome" in said ? `${said.kind} ${said.outcome} ${said.message}` : said.kind;
    if (kept.records.has(id)) return;
    if ("outcome" in said && said.outcome === "failed") {
      if (++kept.failures > recordsMax.failures) return;
    } else if ("outcome" in said && kept.records.size >= recordsMax.others) {
      this.#keep(name, { kind: "dropped", message: `more than ${recordsMax.others} records` });
      return;
    }
    kept.records.set(id, { mono: Number(process.hrtime.bigint()), ...said });
  }
}

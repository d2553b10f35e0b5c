import {
  appendFileSync,
  closeSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { trafficFile } from "../../../../reports/traffic/traffic-log.ts";
import { ClusterError } from "../../../interfaces/errors.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { clipLog, logBytesMax } from "../../../interfaces/utilities/clip-log.ts";
import type { NodeOutput } from "../observe-nodes.ts";

/** Lines wait in a buffer of this size. As strings they would outlive the young generation and fill the heap. */
const bufferBytes = 64 * 1024;

/** `size` is what the file has had since it was last rotated: lines of messages, or bytes of a log. */
type OpenFile = { readonly path: string; readonly buffer: Buffer; used: number; size: number };

function openFile(path: string): OpenFile {
  return { path, buffer: Buffer.alloc(bufferBytes), used: 0, size: 0 };
}

/** Joins the earlier, rotated lines and the current file, copying one buffer at a time. */
function joinRotated({ path, buffer }: OpenFile): void {
  const descriptor = openSync(path, "r");
  try {
    for (let size = readSync(descriptor, buffer); size > 0; size = readSync(descriptor, buffer)) {
      appendFileSync(`${path}.old`, buffer.subarray(0, size));
    }
  } finally {
    closeSync(descriptor);
  }
  renameSync(`${path}.old`, path);
}

/** The files of a simulated run. They are written while it runs, because they are too large for memory. */
export class RunFiles implements Required<NodeOutput> {
  readonly #runDir: string;
  readonly #messagesMin: number;
  readonly #history: OpenFile;
  readonly #files = {
    trace: new Map<NodeName, OpenFile>(),
    logs: new Map<NodeName, OpenFile>(),
    messages: new Map<NodeName, OpenFile>(),
  };
  /** Files whose earlier lines are in a second file. */
  readonly #rotated = new Set<OpenFile>();
  #traffic: OpenFile | null = null;
  #failure: Error | null = null;

  /** Keeps between `messagesMin` and twice that many of each node's latest messages, as on a real node. */
  constructor(runDir: string, messagesMin = 100_000) {
    this.#runDir = runDir;
    this.#messagesMin = messagesMin;
    this.#history = openFile(join(runDir, "history.jsonl"));
    this.#attempt(() => {
      for (const folder of Object.keys(this.#files)) mkdirSync(join(runDir, folder));
    });
  }

  /** Whether a write has failed. `close` throws the error. */
  get hasFailed(): boolean {
    return this.#failure !== null;
  }

  history(line: string): void {
    this.#append(this.#history, line);
  }

  traffic(line: string): void {
    this.#traffic ??= openFile(join(this.#runDir, trafficFile));
    this.#append(this.#traffic, line);
  }

  trace(node: NodeName, line: string): void {
    this.#append(this.#open("trace", node), line);
  }

  log(node: NodeName, line: string): void {
    const file = this.#open("logs", node);
    if (file.size >= logBytesMax) this.#rotate(file);
    file.size += Buffer.byteLength(line) + 1;
    this.#append(file, line);
  }

  message(node: NodeName, line: string): void {
    const file = this.#open("messages", node);
    if (file.size === this.#messagesMin) this.#rotate(file);
    file.size += 1;
    this.#append(file, line);
  }

  /** Throws a `ClusterError` (`E_DISK`) if any write has failed. */
  close(): void {
    this.#flush(this.#history);
    if (this.#traffic !== null) this.#flush(this.#traffic);
    for (const files of Object.values(this.#files)) {
      for (const file of files.values()) this.#flush(file);
    }
    for (const file of this.#rotated) this.#attempt(() => joinRotated(file));
    for (const { path } of this.#files.logs.values())
      this.#attempt(() => writeFileSync(path, clipLog(readFileSync(path))));
    const cause = this.#failure;
    if (cause === null) return;
    const message = `cannot write to ${this.#runDir}: ${cause.message}`;
    throw new ClusterError("E_DISK", message, {}, { cause });
  }

  #open(folder: "trace" | "logs" | "messages", node: NodeName): OpenFile {
    return this.#files[folder].getOrInsertComputed(node, () => {
      const name = `${node}.${folder === "logs" ? "log" : "jsonl"}`;
      return openFile(join(this.#runDir, folder, name));
    });
  }

  #rotate(file: OpenFile): void {
    this.#flush(file);
    this.#attempt(() => renameSync(file.path, `${file.path}.old`));
    this.#rotated.add(file);
    file.size = 0;
  }

  #append(file: OpenFile, line: string): void {
    // One UTF-16 unit takes at most three bytes.
    const bytesMax = 3 * line.length + 1;
    if (file.used + bytesMax > bufferBytes) this.#flush(file);
    if (bytesMax > bufferBytes) {
      this.#attempt(() => appendFileSync(file.path, `${line}\n`));
      return;
    }
    file.used += file.buffer.write(line, file.used);
    file.buffer[file.used++] = 0x0a;
  }

  #flush(file: OpenFile): void {
    this.#attempt(() => appendFileSync(file.path, file.buffer.subarray(0, file.used)));
    file.used = 0;
  }

  /** An error must not be thrown into a node's code: it would count as a crash of the node. */
  #attempt(write: () => void): void {
    if (this.#failure !== null) return;
    try {
      write();
    } catch (error) {
      this.#failure = error instanceof Error ? error : new Error(String(error));
    }
  }
}

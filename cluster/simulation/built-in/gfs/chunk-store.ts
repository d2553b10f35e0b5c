import type { NodeEnv } from "../../../interfaces/node-env.ts";
import { hashText } from "../raft/hash.ts";
import { padding, type Report } from "./messages.ts";
import type { FileRules } from "./rules.ts";

/** `serial` is the number of the last mutation in this version. */
export type Replica = {
  readonly id: number;
  readonly version: number;
  readonly serial: number;
  readonly data: string;
};
/** A replica with its checksum. In the file, a record that is only a number drops the replica with that ID. */
type Stored = Replica & { readonly checksum: number };

const file = "chunks";
/** The file is rewritten after this many appended records. */
const recordsMax = 2000;

/** The checksummed replicas of one chunkserver. On disk they form a log, in which the last record for each ID wins. */
export class ChunkStore {
  readonly #env: NodeEnv;
  readonly #rules: FileRules;
  readonly #replicas = new Map<number, Stored>();
  /** Corrupt replicas are kept until they are stale, so that a late copy of their version cannot restore older data. */
  readonly #corrupt = new WeakSet<Stored>();
  #records = 0;
  #lastSaved = 0;
  #isFlipDue = false;

  constructor(env: NodeEnv, rules: FileRules, onRead: () => void) {
    this.#env = env;
    this.#rules = rules;
    env.disk.read(file, (content) => {
      if (content.kind === "error") env.fatal(`cannot read chunks: ${content.error.message}`);
      if (content.kind === "corrupt") env.fatal(`the file of chunks is corrupt: ${content.reason}`);
      for (const record of content.kind === "records" ? content.records : [])
        this.#take(record as Stored | number);
      env.trace({
        kind: "holds",
        chunks: [...this.#replicas.values()].map((one) => [one.id, one.version, isWhole(one)]),
      });
      this.#rewrite();
      onRead();
    });
  }

  /** Returns 0 if this chunkserver has no replica of the chunk. */
  versionOf(id: number): number {
    return this.#replicas.get(id)?.version ?? 0;
  }

  /** Returns undefined if there is no replica or its checksum is wrong. */
  open(id: number, use: Parameters<FileRules["verifies"]>[0]): Replica | undefined {
    const stored = this.#replicas.get(id);
    if (stored === undefined || !this.#rules.verifies(use) || isWhole(stored)) return stored;
    this.#corrupt.add(stored);
    return undefined;
  }

  save({ id, version, serial, data }: Replica, onDurable: () => void): void {
    if (version !== this.versionOf(id)) this.#env.trace({ kind: "chunk", id, version });
    this.#lastSaved = id;
    this.#write({ id, version, serial, data, checksum: hashText(data, id) }, onDurable);
    if (this.#isFlipDue) this.flipBit();
  }

  drop(id: number): void {
    this.#env.trace({ kind: "dropped", id });
    this.#write(id, () => undefined);
  }

  /** Detects corruption in unused replicas. */
  scrub(): void {
    for (const id of this.#replicas.keys()) this.open(id, "scrub");
  }

  report(): { readonly sound: Report; readonly corrupt: Report } {
    const [sound, corrupt]: [Record<number, number>, Record<number, number>] = [{}, {}];
    for (const stored of this.#replicas.values())
      (this.#corrupt.has(stored) ? corrupt : sound)[stored.id] = stored.version;
    return { sound, corrupt };
  }

  /** Injects a fault: flips a bit in the last written replica, also on disk. If there is no data, waits for a write. */
  flipBit(): void {
    const sound = [...this.#replicas.values()].filter((one) => one.data !== "" && isWhole(one));
    const stored = sound.find(({ id }) => id === this.#lastSaved) ?? sound.at(-1);
    this.#isFlipDue = stored === undefined;
    if (stored === undefined) return;
    const at = this.#env.randomSeed() % stored.data.length;
    this.#env.trace({ kind: "flipped", id: stored.id });
    this.#write(
      {
        ...stored,
        data: withText(stored.data, at, String.fromCharCode(stored.data.charCodeAt(at) ^ 1)),
      },
      () => undefined,
    );
  }

  #take(record: Stored | number): void {
    if (typeof record === "number") this.#replicas.delete(record);
    else this.#replicas.set(record.id, record);
  }

  #write(record: Stored | number, onDurable: () => void): void {
    this.#take(record);
    this.#env.disk.append(file, record, (error) => {
      this.#stopAt(error);
      onDurable();
    });
    if (++this.#records > recordsMax) this.#rewrite();
  }

  #rewrite(): void {
    this.#records = 0;
    this.#env.disk.replace(file, [...this.#replicas.values()], (error) => this.#stopAt(error));
  }

  #stopAt(error: Error | null): void {
    if (error !== null) this.#env.fatal(`cannot write chunks: ${error.message}`);
  }
}

function isWhole({ id, data, checksum }: Stored): boolean {
  return hashText(data, id) === checksum;
}

/** Returns `data` with `text` written at `offset`, padded up to that offset if necessary. */
export function withText(data: string, offset: number, text: string): string {
  return data.slice(0, offset).padEnd(offset, padding) + text + data.slice(offset + text.length);
}

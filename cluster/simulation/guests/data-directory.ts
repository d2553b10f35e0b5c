import { posix } from "node:path";

/** The working directory of a user's program that runs in virtual time (JavaScript or WASI). */
export const dataPath = "/data";
/** Files here are unsupported, because a program may rely on what the user's real home folder contains. */
export const homePath = "/home/user";

/** The limit for the files of all nodes of a run together. */
export const filesBytesMax: number = 512 * 2 ** 20;
/** What a file or a folder takes in addition to its contents. */
const entryBytes = 1024;

/** The bytes of a file. An open file stays usable after it is renamed or removed. */
export class DataFile {
  size = 0;
  #buffer = Buffer.alloc(0);
  readonly #reserve: (bytes: number) => void;

  /** Calls `reserve`, which may throw, before the file grows by that many bytes. */
  constructor(reserve: (bytes: number) => void = () => {}) {
    this.#reserve = reserve;
  }

  /** Returns a view, which is valid until the next change. */
  read(position = 0, length: number = this.size): Buffer {
    return this.#buffer.subarray(position, Math.min(this.size, position + length));
  }

  write(position: number, bytes: Uint8Array): void {
    this.resize(Math.max(this.size, position + bytes.length));
    this.#buffer.set(bytes, position);
  }

  resize(size: number): void {
    if (size > this.size) this.#reserve(size - this.size);
    // A file that shrinks returns its memory, because only its size counts towards the limit.
    if (size > this.#buffer.length || 4 * size < this.#buffer.length)
      this.#buffer = Buffer.concat([this.read(0, size)], Math.ceil(1.5 * size));
    else if (size < this.size) this.#buffer.fill(0, size, this.size);
    this.size = size;
  }
}

export class FileError extends Error {
  readonly code: "ENOENT" | "EEXIST" | "EISDIR" | "ENOTDIR" | "ENOTEMPTY" | "EINVAL" | "EBADF";

  constructor(code: FileError["code"], path: string) {
    super(`${code}: '${path}'`);
    this.code = code;
  }
}

export type Folder = Map<string, DataFile | Folder>;

/** The process that uses a directory. */
type User = {
  /** A removed file takes memory for as long as it is open. */
  openEntries(): Iterable<DataFile | Folder>;
  /** Ends the process without blaming it. An error such as ENOSPC would make a correct program crash. */
  refuse(what: string, more: { readonly isDiskFull: true }): never;
};

/**
 * A node's files, in memory. Every write survives a kill, as it does in the page cache of a real machine. Relative paths
 * start at `dataPath`. The methods throw a `FileError`.
 */
export class DataDirectory {
  readonly #root: Folder = new Map([
    ["data", new Map()],
    ["tmp", new Map()],
  ]);
  readonly #bytesMax: number;
  /** An upper bound, because it does not fall when files shrink or go. */
  #bytes = 0;
  #user: User | undefined;

  constructor(bytesMax: number = filesBytesMax) {
    this.#bytesMax = bytesMax;
  }

  /** Each process calls this before it uses the directory. */
  attach(user: User): void {
    this.#user = user;
  }

  find(path: string): DataFile | Folder | undefined {
    let entry: DataFile | Folder | undefined = this.#root;
    for (const name of posix.resolve(dataPath, path).split("/")) {
      if (name !== "") entry = entry instanceof Map ? entry.get(name) : undefined;
    }
    return entry;
  }

  get(path: string): DataFile | Folder {
    const entry = this.find(path);
    if (entry === undefined) throw new FileError("ENOENT", path);
    return entry;
  }

  open(path: string, how: { create?: boolean; exclusive?: boolean; truncate?: boolean }): DataFile {
    const { folder, name } = this.#locate(path);
    if (how.exclusive && folder.has(name)) throw new FileError("EEXIST", path);
    if (how.create && !folder.has(name)) {
      this.#reserve(entryBytes);
      folder.set(name, new DataFile((bytes) => this.#reserve(bytes)));
    }
    const file = this.get(path);
    if (file instanceof Map) throw new FileError("EISDIR", path);
    if (how.truncate) file.resize(0);
    return file;
  }

  list(path: string): string[] {
    const folder = this.get(path);
    if (!(folder instanceof Map)) throw new FileError("ENOTDIR", path);
    return [...folder.keys()].sort();
  }

  makeFolder(path: string): void {
    if (this.find(path) !== undefined) throw new FileError("EEXIST", path);
    const { folder, name } = this.#locate(path);
    this.#reserve(entryBytes);
    folder.set(name, new Map());
  }

  remove(path: string, what: "file" | "empty-folder" | "anything"): void {
    if (this.get(path) instanceof Map && what === "file") throw new FileError("EISDIR", path);
    if (what === "empty-folder" && this.list(path).length > 0) {
      throw new FileError("ENOTEMPTY", path);
    }
    const { folder, name } = this.#locate(path);
    folder.delete(name);
  }

  rename(from: string, to: string): void {
    const entry = this.get(from);
    if (this.find(to) === entry) return;
    const { folder, name } = this.#locate(to);
    const isIntoItself = posix
      .resolve(dataPath, to)
      .startsWith(`${posix.resolve(dataPath, from)}/`);
    if (isIntoItself) throw new FileError("EINVAL", to);
    if (folder.has(name)) this.remove(to, entry instanceof Map ? "empty-folder" : "file");
    this.remove(from, "anything");
    folder.set(name, entry);
  }

  #reserve(bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes <= this.#bytesMax) return;
    this.#bytes = bytes;
    // The loop also visits the entries that it adds.
    const entries = new Set([this.#root, ...(this.#user?.openEntries() ?? [])]);
    for (const entry of entries) {
      this.#bytes += entryBytes + (entry instanceof DataFile ? entry.size : 0);
      if (entry instanceof Map) for (const child of entry.values()) entries.add(child);
    }
    const what = `more than ${Math.floor(this.#bytesMax / 2 ** 20)} MiB of files`;
    if (this.#bytes > this.#bytesMax) this.#user?.refuse(what, { isDiskFull: true });
  }

  #locate(path: string): { folder: Folder; name: string } {
    const { dir, base } = posix.parse(posix.resolve(dataPath, path));
    const folder = this.find(dir);
    if (!(folder instanceof Map)) throw new FileError(folder ? "ENOTDIR" : "ENOENT", path);
    return { folder, name: base || "." };
  }
}

import { posix } from "node:path";
import { type DataDirectory, DataFile, dataPath, FileError, homePath } from "../data-directory.ts";
import { refuse } from "./stop.ts";

type Print = (fd: number, bytes: Uint8Array) => void;
type Open = {
  readonly path: string;
  /** Folders and the standard streams have no `file`. */
  readonly file?: DataFile;
  readonly rights?: number;
  position: number;
  flags: number;
  entries?: readonly Entry[];
};
type Entry = Status & { readonly name: string };
export type Status = { readonly type: number; readonly size: number; readonly inode: number };

/** The folders that a program finds open, from descriptor 3 on. The home folder is listed so that `resolve` can refuse its files. */
export const preopened: readonly string[] = ["/", dataPath, "/tmp", homePath];
const types = { other: 0, folder: 3, file: 4 };
const openFlags = { create: 1, folder: 2, exclusive: 4, truncate: 8 };
const rightFlags = { read: 2, write: 64 };
const appendFlag = 1;

/**
 * The file descriptors of one WASI process. All arguments and results are plain data, so that a program on another thread can
 * call the methods too. They throw a `FileError`.
 */
export class OpenFiles {
  readonly #data: DataDirectory;
  readonly #print: Print;
  readonly #input: Buffer[] = [];
  readonly #open = new Map<number, Open>();
  readonly #inodes = new WeakMap<object, number>();
  #lastInode = 0;
  #lastFd = -1;

  constructor(data: DataDirectory, isGo: boolean, print: Print) {
    this.#data = data;
    this.#print = print;
    const openEntries = () => [...this.#open.values()].flatMap(({ file }) => file ?? []);
    data.attach({ openEntries, refuse });
    // Go takes its working directory from PWD. Other languages start at the root, so that must be the data directory.
    const folders = isGo ? preopened : preopened.with(0, dataPath);
    for (const path of ["", "", "", ...folders]) this.#add({ path, position: 0, flags: 0 });
  }

  addInput(line: string): void {
    this.#input.push(Buffer.from(`${line}\n`));
  }

  hasInput(): boolean {
    return this.#input.length > 0;
  }

  /** A file of the real machine is refused, because a missing file would look like the program's fault. */
  resolve(fd: number, name: string): string {
    const path = posix.resolve("/", this.describe(fd).path, name);
    const top = `/${path.split("/")[1]}`;
    return preopened.includes(top) || path === "/dev/null" ? path : refuse(`the file ${path}`);
  }

  open(path: string, how: number, flags: number, rights: number): number {
    const has = (flag: keyof typeof openFlags): boolean => (how & openFlags[flag]) !== 0;
    const open = { path, position: 0, flags, rights };
    if (path === "/dev/null")
      return this.#add({ ...open, file: new DataFile(() => refuse("resizing /dev/null")) });
    if (!has("create") && this.#data.get(path) instanceof Map) return this.#add(open);
    if (has("folder")) throw new FileError("ENOTDIR", path);
    const mode = { create: has("create"), exclusive: has("exclusive"), truncate: has("truncate") };
    return this.#add({ ...open, file: this.#data.open(path, mode) });
  }

  close(fd: number): void {
    this.describe(fd);
    this.#open.delete(fd);
  }

  describe(fd: number): Open {
    const open = this.#open.get(fd);
    if (open === undefined) throw new FileError("EBADF", String(fd));
    return open;
  }

  setFlags(fd: number, flags: number): void {
    this.describe(fd).flags = flags;
  }

  read(fd: number, length: number, at?: number): Uint8Array {
    if (fd === 0) {
      const line = this.#input.shift() ?? Buffer.alloc(0);
      if (line.length > length) this.#input.unshift(line.subarray(length));
      return line.subarray(0, length);
    }
    const open = this.describe(fd);
    const bytes = fileOf(open, "read").read(at ?? open.position, length);
    if (at === undefined) open.position += bytes.length;
    return bytes;
  }

  write(fd: number, bytes: Uint8Array, at?: number): void {
    const open = this.describe(fd);
    if (fd === 1 || fd === 2) this.#print(fd, bytes);
    else if (open.path !== "/dev/null") {
      const file = fileOf(open, "write");
      const start = at ?? (open.flags & appendFlag ? file.size : open.position);
      file.write(start, bytes);
      if (at === undefined) open.position = start + bytes.length;
    }
  }

  seek(fd: number, offset: number, whence: number): number {
    const open = this.describe(fd);
    const base = [0, open.position, open.file?.size ?? 0][whence];
    if (fd < 3 || base === undefined || base + offset < 0) throw new FileError("EINVAL", open.path);
    open.position = base + offset;
    return open.position;
  }

  resize(fd: number, size: number): void {
    fileOf(this.describe(fd), "write").resize(size);
  }

  status(of: number | string): Status {
    const { path, file } = typeof of === "number" ? this.describe(of) : { path: of };
    if (path === "" || path === "/dev/null") return { type: types.other, size: 0, inode: 0 };
    const entry = file ?? this.#data.get(path);
    const inode = this.#inodes.getOrInsertComputed(entry, () => ++this.#lastInode);
    if (entry instanceof Map) return { type: types.folder, size: 0, inode };
    return { type: types.file, size: entry.size, inode };
  }

  /** A listing stays the same until it restarts, so a program that removes entries as it reads them skips none. */
  list(fd: number, restarts: boolean): readonly Entry[] {
    const open = this.describe(fd);
    const entryOf = (name: string): Entry => ({ name, ...this.status(`${open.path}/${name}`) });
    if (restarts || !open.entries) open.entries = this.#data.list(open.path).map(entryOf);
    return open.entries;
  }

  makeFolder(path: string): void {
    this.#data.makeFolder(path);
  }

  remove(path: string, what: "file" | "empty-folder"): void {
    this.#data.remove(path, what);
  }

  rename(from: string, to: string): void {
    this.#data.rename(from, to);
  }

  #add(open: Open): number {
    this.#open.set(++this.#lastFd, open);
    return this.#lastFd;
  }
}

function fileOf({ file, path, rights = 0 }: Open, access: keyof typeof rightFlags): DataFile {
  if (file === undefined) throw new FileError(path === "" ? "EBADF" : "EISDIR", path);
  if ((rights & rightFlags[access]) === 0) throw new FileError("EBADF", path);
  return file;
}

// The file system of a user's JavaScript program in the simulator. `turns.unsupported` ends the program without blaming it.
import { posix } from "node:path";
import { fileURLToPath } from "node:url";
import { DataFile, dataPath, FileError, type Folder } from "../data-directory.ts";
import type { Runtime } from "./runtime.ts";

export type Path = string | URL | number;
type Data = string | ArrayBufferView;
type Options = { encoding?: BufferEncoding; flag?: string; [name: string]: unknown };
type Position = number | null | undefined;
type Open = { readonly entry: DataFile | Folder; readonly flags: string; position: number };

const devices = ["/dev/stdin", "/dev/stdout", "/dev/stderr"];

/** The synchronous calls of `node:fs`, on the data directory. Each public method `x` becomes `xSync`, `x` and `promises.x`. */
export class FileCalls {
  readonly #turns: Runtime["turns"];
  readonly #data: Runtime["host"]["data"];
  readonly #open = new Map<number, Open>();
  #lastDescriptor = 2;

  constructor({ turns, host }: Runtime) {
    this.#turns = turns;
    this.#data = host.data;
    host.data.attach({
      openEntries: () => [...this.#open.values()].map(({ entry }) => entry),
      refuse: (what, more) => turns.unsupported(what, more),
    });
  }

  open(path: Path, flags: string | number = "r"): number {
    if (devices.includes(String(path))) return devices.indexOf(String(path));
    if (typeof flags === "number") return this.#turns.unsupported("fs.open with numeric flags");
    const name = this.#resolve(path);
    const how = {
      create: /[wa]/.test(flags),
      exclusive: /x/.test(flags),
      truncate: /w/.test(flags),
    };
    // Programs open a folder to sync it.
    const entry = flags === "r" ? this.#data.get(name) : this.#data.open(name, how);
    this.#open.set(++this.#lastDescriptor, { entry, flags, position: 0 });
    return this.#lastDescriptor;
  }

  close(fd: number): void {
    if (fd > 2 && !this.#open.delete(fd)) throw new FileError("EBADF", String(fd));
  }

  read(fd: number, target: ArrayBufferView, ...range: unknown[]): number {
    const { open, file } = this.#file(fd, /[r+]/);
    if (!ArrayBuffer.isView(target)) this.#turns.unsupported("fs.read without a buffer");
    const { bytes, position } = rangeOf(target, range);
    const count = file.read(position ?? open.position, bytes.length).copy(bytes);
    if (position === undefined) open.position += count;
    return count;
  }

  write(fd: number, data: Data, ...rest: unknown[]): number {
    const { bytes, position } =
      typeof data === "string"
        ? rangeOf(Buffer.from(data, rest[1] as BufferEncoding), [0, null, rest[0]])
        : rangeOf(data, rest);
    if (fd === 1 || fd === 2) {
      this.#turns.write(fd, bytes);
      return bytes.length;
    }
    const { open, file } = this.#file(fd, /[wa+]/);
    const start = open.flags.includes("a") ? file.size : (position ?? open.position);
    file.write(start, bytes);
    if (position === undefined) open.position = start + bytes.length;
    return bytes.length;
  }

  readFile(path: Path, options?: Options | BufferEncoding): string | Buffer {
    const { encoding, flag = "r" } = optionsOf(options);
    return this.#using(path, flag, (fd) => {
      const buffer = Buffer.alloc(this.#file(fd, /[r+]/).file.size);
      const bytes = buffer.subarray(0, this.read(fd, buffer));
      return encoding ? bytes.toString(encoding) : bytes;
    });
  }

  writeFile(path: Path, data: Data, options?: Options | BufferEncoding): void {
    const { encoding, flag = "w" } = optionsOf(options);
    const bytes = typeof data === "string" ? Buffer.from(data, encoding) : data;
    if (!ArrayBuffer.isView(bytes)) this.#turns.unsupported("fs.writeFile without text or bytes");
    this.#using(path, flag, (fd) => this.write(fd, bytes));
  }

  appendFile(path: Path, data: Data, options?: Options | BufferEncoding): void {
    this.writeFile(path, data, { flag: "a", ...optionsOf(options) });
  }

  copyFile(from: Path, to: Path, mode = 0): void {
    this.writeFile(to, this.readFile(from), { flag: mode & 1 ? "wx" : "w" });
  }

  truncate(path: Path, size = 0): void {
    this.#using(path, "r+", (fd) => this.#file(fd, /[wa+]/).file.resize(size));
  }

  /** A kill loses no write, so there is nothing to do. */
  fsync(fd: number): void {
    if (fd > 2) this.#descriptor(fd);
  }

  access(path: Path): void {
    this.#data.get(this.#resolve(path));
  }

  stat(path: Path, options?: Options): object | undefined {
    if (options?.["throwIfNoEntry"] === false && !this.#data.find(this.#resolve(path))) return;
    const { entry } = this.#using(path, "r", (fd) => this.#descriptor(fd));
    const stats = {
      size: entry instanceof DataFile ? entry.size : 4096,
      isFile: () => entry instanceof DataFile,
      isDirectory: () => entry instanceof Map,
      isSymbolicLink: () => false,
    };
    return new Proxy(stats, {
      get: (own, name) =>
        name in own || typeof name === "symbol" || name === "then"
          ? Reflect.get(own, name)
          : this.#turns.unsupported(`fs.Stats.${name}`),
    });
  }

  readdir(path: Path, options?: Options): unknown[] {
    if (options?.["recursive"]) this.#turns.unsupported("fs.readdir with `recursive`");
    const folder = this.#resolve(path);
    const names = this.#data.list(folder);
    if (!options?.["withFileTypes"]) return names;
    return names.map((name) => ({ name, parentPath: path, ...this.stat(`${folder}/${name}`) }));
  }

  mkdir(path: Path, options?: Options): void {
    const name = this.#resolve(path);
    if (options?.["recursive"]) {
      if (this.#data.find(name) instanceof Map) return;
      this.mkdir(posix.dirname(name), options);
    }
    this.#data.makeFolder(name);
  }

  rename(from: Path, to: Path): void {
    this.#data.rename(this.#resolve(from), this.#resolve(to));
  }

  unlink(path: Path): void {
    this.rm(path);
  }

  rmdir(path: Path, options?: Options): void {
    this.#data.remove(this.#resolve(path), options?.["recursive"] ? "anything" : "empty-folder");
  }

  rm(path: Path, options?: Options): void {
    const name = this.#resolve(path);
    if (options?.["force"] && this.#data.find(name) === undefined) return;
    this.#data.remove(name, options?.["recursive"] ? "anything" : "file");
  }

  /** Another file may exist on the real machine, so it would be wrong to report it as missing. */
  #resolve(path: Path): string {
    const name = posix.resolve(dataPath, path instanceof URL ? fileURLToPath(path) : String(path));
    if (/^\/(data|tmp)(\/|$)/.test(name)) return name;
    return this.#turns.unsupported(`a file outside the data directory (${name})`);
  }

  #using<T>(path: Path, flags: string, use: (fd: number) => T): T {
    const fd = typeof path === "number" ? path : this.open(path, flags);
    try {
      return use(fd);
    } finally {
      if (fd !== path) this.close(fd);
    }
  }

  #descriptor(fd: number): Open {
    if (fd <= 2) this.#turns.unsupported(`reading ${devices[fd]} as a file`);
    const open = this.#open.get(fd);
    if (open === undefined) throw new FileError("EBADF", String(fd));
    return open;
  }

  #file(fd: number, access: RegExp): { open: Open; file: DataFile } {
    const open = this.#descriptor(fd);
    if (!access.test(open.flags)) throw new FileError("EBADF", String(fd));
    if (open.entry instanceof Map) throw new FileError("EISDIR", String(fd));
    return { open, file: open.entry };
  }
}

export function optionsOf(options: Options | BufferEncoding | undefined): Options {
  return typeof options === "string" ? { encoding: options } : (options ?? {});
}

/** Node.js accepts the offset, the length and the position as arguments or as an object. */
function rangeOf(view: ArrayBufferView, [first, second, third]: unknown[]) {
  const range =
    Object(first) === first ? first : { offset: first, length: second, position: third };
  const { offset, length, position } = range as Record<string, Position>;
  const rest = Buffer.from(view.buffer, view.byteOffset, view.byteLength).subarray(offset ?? 0);
  return {
    bytes: rest.subarray(0, length ?? undefined),
    position: (position ?? -1) < 0 ? undefined : Number(position),
  };
}

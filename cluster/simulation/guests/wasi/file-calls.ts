/** The file functions of WASI preview 1: https://github.com/WebAssembly/WASI/blob/main/legacy/preview1/docs.md */

import { FileError } from "../data-directory.ts";
import type { Memory } from "./memory.ts";
import { type OpenFiles, preopened, type Status } from "./open-files.ts";

/** A call returns an error number, or nothing for success. Arguments of 64 bits are really bigints, and need `Number`. */
export type Calls = Record<string, (...args: number[]) => unknown>;

const errorNumbers = {
  EAGAIN: 6,
  EBADF: 8,
  EEXIST: 20,
  EINVAL: 28,
  EISDIR: 31,
  ENOENT: 44,
  ENOTDIR: 54,
  ENOTEMPTY: 55,
};
const allRights = 2 ** 30 - 1;

/** `awaitInput` blocks until there is input, or returns false if the read must not block. */
export function fileCalls(memory: Memory, files: OpenFiles, awaitInput: () => boolean): Calls {
  const calls = {
    ...transferCalls(memory, files, awaitInput),
    ...descriptorCalls(memory, files),
    ...pathCalls(memory, files),
  };
  for (const [name, call] of Object.entries(calls)) {
    calls[name] = (...args) => {
      try {
        return call(...args);
      } catch (error) {
        if (error instanceof FileError) return errorNumbers[error.code];
        throw error;
      }
    };
  }
  return calls;
}

function transferCalls(memory: Memory, files: OpenFiles, awaitInput: () => boolean): Calls {
  const read = (fd: number, buffer: Buffer, at?: number): number => {
    const bytes = files.read(fd, buffer.length, at);
    buffer.set(bytes);
    return bytes.length;
  };
  const write = (fd: number, buffer: Buffer, at?: number): number => {
    files.write(fd, buffer, at);
    return buffer.length;
  };
  const eachBuffer =
    (move: typeof read) => (fd: number, list: number, count: number, out: number, at?: number) => {
      let total = 0;
      for (let item = list; item < list + 8 * count; item += 8) {
        const buffer = memory.bytes(memory.get32(item), memory.get32(item + 4));
        const moved = move(fd, buffer, at === undefined ? at : Number(at) + total);
        total += moved;
        if (moved < buffer.length) break;
      }
      memory.set32(out, total);
    };
  const [readAll, writeAll] = [eachBuffer(read), eachBuffer(write)];
  return {
    fd_read: (fd, list, count, out) =>
      fd === 0 && !awaitInput() ? errorNumbers.EAGAIN : readAll(fd, list, count, out),
    fd_write: writeAll,
    fd_pread: (fd, list, count, at, out) => readAll(fd, list, count, out, at),
    fd_pwrite: (fd, list, count, at, out) => writeAll(fd, list, count, out, at),
  };
}

function descriptorCalls(memory: Memory, files: OpenFiles): Calls {
  // Every write already survives a kill.
  const sync = (fd: number): void => void files.describe(fd);
  return {
    fd_sync: sync,
    fd_datasync: sync,
    fd_close: (fd) => files.close(fd),
    fd_seek: (fd, offset, whence, out) => memory.set64(out, files.seek(fd, Number(offset), whence)),
    fd_tell: (fd, out) => memory.set64(out, files.describe(fd).position),
    fd_filestat_get: (fd, out) => memory.setFields(out, statusFields(files.status(fd))),
    fd_filestat_set_size: (fd, size) => files.resize(fd, Number(size)),
    fd_fdstat_set_flags: (fd, flags) => files.setFlags(fd, flags),
    fd_fdstat_get(fd, out) {
      const typeAndFlags = files.status(fd).type | (files.describe(fd).flags << 16);
      memory.setFields(out, [typeAndFlags, allRights, allRights]);
    },
    fd_prestat_get(fd, out) {
      const name = preopened[fd - 3];
      return name === undefined ? errorNumbers.EBADF : memory.set64(out, name.length * 2 ** 32);
    },
    fd_prestat_dir_name(fd, out, length) {
      memory.bytes(out, length).write(preopened[fd - 3] ?? "");
    },
    fd_readdir(fd, buffer, length, first, out) {
      const entries = files.list(fd, Number(first) === 0).map(({ name, inode, type }, index) => {
        const header = Uint32Array.of(index + 1, 0, inode, 0, Buffer.byteLength(name), type);
        return Buffer.concat([Buffer.from(header.buffer), Buffer.from(name)]);
      });
      const rest = Buffer.concat(entries.slice(Number(first)));
      memory.set32(out, rest.copy(memory.bytes(buffer, length)));
    },
  };
}

function pathCalls(memory: Memory, files: OpenFiles): Calls {
  const path = (fd: number, at: number, length: number): string =>
    files.resolve(fd, memory.bytes(at, length).toString());
  return {
    path_open: (fd, _lookup, at, length, how, rights, _inherited, flags, out) =>
      memory.set32(
        out,
        files.open(path(fd, at, length), how, flags, Number(BigInt(rights) & 0xffn)),
      ),
    path_filestat_get: (fd, _lookup, at, length, out) =>
      memory.setFields(out, statusFields(files.status(path(fd, at, length)))),
    path_create_directory: (fd, at, length) => files.makeFolder(path(fd, at, length)),
    path_remove_directory: (fd, at, length) => files.remove(path(fd, at, length), "empty-folder"),
    path_unlink_file: (fd, at, length) => files.remove(path(fd, at, length), "file"),
    path_rename: (fd, at, length, toFd, toAt, toLength) =>
      files.rename(path(fd, at, length), path(toFd, toAt, toLength)),
    // No file is a link.
    path_readlink: () => errorNumbers.EINVAL,
  };
}

/** The device, the inode, the type, the number of links, the size, and three times that are not kept. */
function statusFields({ inode, type, size }: Status): number[] {
  return [0, inode, type, 1, size, 0, 0, 0];
}

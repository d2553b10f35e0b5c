import { writeSync } from "node:fs";
import { type FileHandle, open, rename } from "node:fs/promises";
import { join } from "node:path";

/** The files in one folder. Calls must not overlap. */
export type DurableFiles = {
  /** Returns only durable data, even if an earlier incarnation wrote it without syncing. */
  read(file: string): Promise<Buffer>;
  /** Appends bytes, creating the file if necessary. Resolves when they are durable, unless `skipsSync` is set. */
  append(file: string, bytes: Uint8Array, skipsSync?: boolean): Promise<void>;
  /** Replaces the file atomically: a crash leaves either the old file or the new file. */
  replace(file: string, bytes: Uint8Array): Promise<void>;
};

export function openDurableFiles(folder: string): DurableFiles {
  /** The handles for appending. Each stays open until its file is replaced or fails. */
  const handles = new Map<string, FileHandle>();

  async function openForAppend(file: string): Promise<FileHandle> {
    const handle = await open(join(folder, file), "a");
    handles.set(file, handle);
    // The file may be new. Without this sync, a crash could lose its directory entry.
    await syncFolder(folder);
    return handle;
  }

  async function close(file: string): Promise<void> {
    const handle = handles.get(file);
    handles.delete(file);
    await handle?.close();
  }

  return {
    read: (file) =>
      withHandle(join(folder, file), "r+", async (handle) => {
        const bytes = await handle.readFile();
        // After a failed fsync, Linux keeps the data in its cache but marks it as written. Only a new write gets it to the disk.
        for (let at = 0; at < bytes.length;) at += writeSync(handle.fd, bytes, at, undefined, at);
        await handle.datasync();
        // An earlier incarnation may have been killed just after a rename.
        await syncFolder(folder);
        return bytes;
      }),
    async append(file, bytes, skipsSync = false) {
      try {
        const handle = handles.get(file) ?? (await openForAppend(file));
        // A synchronous write to the page cache takes microseconds, which is less than a round trip to the thread pool.
        for (let at = 0; at < bytes.length;) at += writeSync(handle.fd, bytes, at);
        if (!skipsSync) await handle.datasync();
      } catch (error) {
        await close(file).catch(() => undefined); // report the first error
        throw error;
      }
    },
    async replace(file, bytes) {
      const temporary = join(folder, `${file}.tmp`);
      await close(file);
      await withHandle(temporary, "w", async (handle) => {
        await handle.writeFile(bytes);
        await handle.sync();
      });
      await rename(temporary, join(folder, file));
      await syncFolder(folder);
    },
  };
}

function syncFolder(folder: string): Promise<void> {
  return withHandle(folder, "r", (handle) => handle.sync());
}

async function withHandle<Result>(
  path: string,
  flags: string,
  use: (handle: FileHandle) => Promise<Result>,
): Promise<Result> {
  const handle = await open(path, flags);
  try {
    return await use(handle);
  } finally {
    await handle.close();
  }
}

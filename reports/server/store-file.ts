import { constants } from "node:fs";
import { type FileHandle, open, readdir, realpath } from "node:fs/promises";
import { join, sep } from "node:path";

/** A file of the store that may be served. The caller closes it. */
export type StoreFile = { readonly handle: FileHandle; readonly size: number };

/** Resolves these names to a real path. Returns null if it does not exist or a symlink leads outside the store. */
export async function resolveInStore(
  store: string,
  names: readonly string[],
): Promise<string | null> {
  try {
    const root = await realpath(store);
    const real = await realpath(join(root, ...names));
    if (real !== root && !real.startsWith(root.endsWith(sep) ? root : root + sep)) return null;
    // A symlink within the store must not lead to a hidden file either.
    const below = real.slice(root.length).split(sep);
    return below.some((name) => name.startsWith(".")) ? null : real;
  } catch {
    return null;
  }
}

/** Opens a regular file. Returns null for anything else, including pipes and devices. */
export async function openStoreFile(
  store: string,
  names: readonly string[],
): Promise<StoreFile | null> {
  const real = await resolveInStore(store, names);
  if (real === null) return null;
  try {
    // Do not follow symlinks or block, because the file may have changed since it was checked.
    const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
    const handle = await open(real, flags);
    const stat = await handle.stat();
    if (stat.isFile()) return { handle, size: stat.size };
    await handle.close();
    return null;
  } catch {
    return null;
  }
}

/**
 * Whether a folder contains only folders and regular files. If so, building its page can neither read nor write outside the
 * store.
 */
export async function isPlainFolder(folder: string): Promise<boolean> {
  const entries = await readdir(folder, { withFileTypes: true, recursive: true });
  return entries.every((entry) => entry.isFile() || entry.isDirectory());
}

import { chmodSync, existsSync, lstatSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, normalize, sep } from "node:path";
import { InputError } from "../../interfaces/errors.ts";

// A CI artifact has no file modes and no empty folders, and by default no hidden files. A run therefore lists its copies.

const listFile = "files.json";

/** By the path in the run's folder. A folder has no size. */
type StoredFiles = Record<string, { readonly mode: number; readonly bytes: number | null }>;

export function recordFiles(runDir: string, files: StoredFiles): void {
  const all = { ...readList(runDir), ...files };
  writeFileSync(join(runDir, listFile), `${JSON.stringify(all)}\n`);
}

/** Restores the modes, folders and empty files below a folder of a run. Returns the hidden files that are missing. */
export function restoreFiles(runDir: string, folder: string): string[] {
  return Object.entries(readList(runDir)).flatMap(([name, { mode, bytes }]) => {
    if (!isInside(runDir, folder, name)) return [];
    const path = join(runDir, name);
    try {
      mkdirSync(bytes === null ? path : dirname(path), { recursive: true });
      if (bytes === 0 && !existsSync(path)) writeFileSync(path, "");
      if (!existsSync(path)) return isHiddenPath(name) ? [name] : [];
      if ((lstatSync(path).mode & 0o777) !== mode) chmodSync(path, mode & 0o777);
      return [];
    } catch (cause) {
      const message = `cannot restore ${path} with its mode. Copy the run to a folder that you own`;
      throw new InputError(message, { cause });
    }
  });
}

export function isHiddenPath(name: string): boolean {
  return name.split(sep).some((part) => part.startsWith("."));
}

export const lostReason = "the run stored it, but a CI artifact omits hidden files by default";

/** Like `restoreFiles`, but throws an `InputError` that lists the missing files. */
export function requireFiles(runDir: string, folder: string): void {
  const lines = restoreFiles(runDir, folder).map((name) => `\n  ${join(runDir, name)}`);
  if (lines.length > 0)
    throw new InputError(`copy each original to its path (${lostReason}):${lines.join("")}`);
}

/** The list may come from another machine, so neither `..` nor a link may lead elsewhere. */
function isInside(runDir: string, folder: string, name: string): boolean {
  const parts = normalize(name).split(sep);
  const isLink = (_: string, at: number) =>
    lstatSync(join(runDir, ...parts.slice(0, at + 1)), { throwIfNoEntry: false })?.isSymbolicLink();
  return parts[0] === folder && !parts.some(isLink);
}

/** Empty for a run of an earlier release, and for a bundle, whose archive keeps modes. */
function readList(runDir: string): StoredFiles {
  const file = join(runDir, listFile);
  try {
    const files: StoredFiles = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {};
    if (Object.values(files).every(({ mode }) => Number.isInteger(mode))) return files;
    throw new Error("a mode is missing");
  } catch (cause) {
    throw new InputError(`${file} is damaged. Delete it to use the files as they are`, { cause });
  }
}

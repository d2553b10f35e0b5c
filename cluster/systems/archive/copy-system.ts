import { existsSync, readdirSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { dirname, join, relative, sep } from "node:path";
import { messageOf } from "porcupine-ts/internal";
import { hasHistory } from "../../interfaces/secrets/history-secrets.ts";
import { hideSecretBytes } from "../../interfaces/secrets/secrets.ts";
import type { SystemFile, SystemPart } from "../system-file.ts";
import { dependencyFolder, hasPrivateKey, hasPrivateName } from "./file-kinds.ts";
import { publicKubernetesFile, withoutOtherValues } from "./kubernetes-files.ts";
import { programFiles } from "./program-files.ts";
import { hideByName, hideInUrls, learnConfiguration, secretPlaces } from "./redact.ts";

/** The limit per run. A campaign has thousands of runs. */
const mebibytesMax = 8;
const filesMax = 1000;

/** All paths are relative to the folder that holds the system's files. */
export type SystemCopy = {
  /** The absolute path of that folder. */
  readonly root: string;
  /** An entry without bytes is a folder. `isHidden`: a secret in the file was replaced with `***`. */
  readonly entries: Map<string, { mode: number; bytes: Buffer | null; isHidden: boolean }>;
  /** What is left out, and why. */
  readonly lacks: Map<string, string>;
};

/** Copies the files of a system or of custom checks, to be stored with a run. People share run folders, so all known secrets are removed. */
export function copySystem({
  parts,
  programs,
}: Pick<SystemFile, "parts" | "programs">): SystemCopy {
  const all: SystemPart[] = [
    ...parts,
    ...programs.map(({ folder }) => ({ path: folder, files: [] })),
    ...programs.flatMap(programFiles).map((path) => ({ path })),
  ];
  // A folder that contains all other parts is itself the root, so that the names above it stay private.
  const root = folderOfAll(all.map(({ path }) => (isFolder(path) ? join(path, "*") : path)));
  // A file inside a folder may also be listed as a separate part.
  const kinds = new Map(parts.flatMap(({ path, holds }) => (holds ? [[path, holds]] : [])));
  const copy: SystemCopy = { root, entries: new Map(), lacks: new Map() };
  let room = mebibytesMax * 2 ** 20;
  for (const part of all) {
    try {
      // Installed packages come last, so that the limit leaves out only them.
      const isPackages = dependencyFolder.test(relative(root, part.path));
      const paths = pathsOf(part, (path) => !isPackages && all.push({ path }) > 0);
      const used = part.holds === "kubernetes" ? withoutOtherValues(part.path, [...paths]) : paths;
      const found = listWithin(used, room, (path) => !copy.entries.has(relative(root, path)));
      for (const { path, mode, size } of found) {
        const [name, holds] = [relative(root, path), kinds.get(path) ?? part.holds];
        const bytes = size === null || holds === "secret" ? null : readFileSync(path);
        if (bytes && holds === undefined) learnConfiguration(name, bytes);
        if (holds) kinds.set(path, holds);
        if (size !== null && bytes === null) copy.lacks.set(name, "private");
        else copy.entries.set(name, { mode, bytes, isHidden: false });
        room -= size ?? 0;
      }
    } catch (error) {
      // The run itself does not need the copy, so it continues.
      copy.lacks.set(relative(root, part.path), messageOf(error));
    }
  }
  // Masking comes last, because a later file may reveal a secret of an earlier one.
  for (const [name, { mode, bytes: written }] of copy.entries) {
    if (written === null) continue;
    const bytes = publicBytes(name, written, kinds.get(join(root, name)));
    if (bytes === null) {
      copy.entries.delete(name);
      copy.lacks.set(name, "private");
    } else copy.entries.set(name, { mode, bytes, isHidden: !bytes.equals(written) });
  }
  return copy;
}

/** Folders have no size. Throws where the files are more than `room` bytes. */
function listWithin(paths: Iterable<string>, room: number, isNew: (path: string) => boolean) {
  const found = [];
  let bytes = 0;
  for (const path of paths) {
    if (!isNew(path)) continue;
    const stats = statSync(path);
    const size = stats.isDirectory() ? null : stats.size;
    found.push({ path, mode: stats.mode & 0o777, size });
    bytes += size ?? 0;
    if (bytes > room) throw new RangeError(`over the limit of ${mebibytesMax} MiB`);
    if (found.length > filesMax) throw new RangeError(`more than ${filesMax} files`);
  }
  return found;
}

function* pathsOf(
  { path, files }: SystemPart,
  postpone: (path: string) => boolean,
): Generator<string> {
  yield path;
  if (files !== undefined) yield* files.map((file) => join(path, file));
  if (files !== undefined || !isFolder(path)) return;
  for (const entry of readdirSync(path, { withFileTypes: true })) {
    const inside = join(path, entry.name);
    // Run folders are among the user's files, and each run would otherwise copy all earlier ones.
    if (entry.name === ".git" || hasHistory(inside)) continue;
    // A symlink is copied as its target file, unless it may point outside the folder.
    const isNear = entry.isSymbolicLink() && !/^\/|\.\./.test(readlinkSync(inside));
    if (entry.isDirectory() && dependencyFolder.test(entry.name) && postpone(inside)) continue;
    if (entry.isFile() || entry.isDirectory() || (isNear && existsSync(inside)))
      yield* pathsOf({ path: inside }, postpone);
  }
}

/** Null if the whole file is secret. */
function publicBytes(name: string, written: Buffer, holds: SystemPart["holds"]): Buffer | null {
  if (holds === "kubernetes") return publicKubernetesFile(name, written);
  const isPrivate = holds === undefined && hasPrivateName(name);
  if (holds === "secret" || isPrivate || hasPrivateKey(name, written)) return null;
  if (holds === undefined) return hideSecretBytes(written, secretPlaces(name));
  // An env file is where people keep their real database's URL.
  return hideByName(holds === "variables" ? hideInUrls(written) : written, holds);
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** The deepest folder that holds all these absolute paths. */
export function folderOfAll([first = sep, ...others]: readonly string[]): string {
  let folder = dirname(first);
  while (folder !== dirname(folder) && others.some((path) => !path.startsWith(folder + sep))) {
    folder = dirname(folder);
  }
  return folder;
}

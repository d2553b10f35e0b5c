// Chooses the files for `whitewater bundle`, which packs a run for another machine.
import { existsSync, lstatSync, readdirSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from "node:path";
import { parse } from "yaml";
import { InputError } from "../../interfaces/errors.ts";
import { buildContextEntries } from "../../interfaces/utilities/build-context.ts";
import { filesInGit } from "../compose/mounts.ts";
import { type Contents, readContents } from "./archived-system.ts";
import { folderOfAll } from "./copy-system.ts";
import { dependencyFolder, isProgram } from "./file-kinds.ts";
import { programFiles } from "./program-files.ts";

const testOutput = /(^|\/)(test-results|playwright-report|__pycache__|\.pytest_cache)(\/|$)/;

/** What a run needs on another machine. Names are relative to the new run folder. */
export type SharedFiles = {
  /** The absolute path of each file, by its name. */
  readonly files: Map<string, string>;
  /** Why a file or folder is left out, by its name. */
  readonly omitted: Map<string, string>;
  /** The build contexts among the files. */
  readonly contexts: string[];
  /** The names of the files without which the run cannot start. */
  readonly required: Set<string>;
  /** Files with secrets that the stored copies lack. */
  readonly originals: readonly string[];
  /** The original folder that `system/` now stands for. */
  readonly top: string;
  readonly isKubernetes: boolean;
  /** The new `system.json`. Null if the run needs none. */
  readonly contents: Contents | null;
};

/** Lists a run's system, and adds from the original folder what runs do not store: build contexts and large files. */
export function listSystemFiles(runDir: string, mebibytesMax: number): SharedFiles {
  const stored = readContents(runDir);
  const system = readYaml(join(runDir, "system.yaml"));
  // A run keeps only the path of a Maelstrom program that runs as real processes.
  const bin: string | null = isAbsolute(system?.bin ?? "") ? system.bin : null;
  const root = stored ? originalRoot(runDir, stored) : bin ? dirname(bin) : runDir;
  const builds = (stored?.builds ?? []).map((one) => ({
    ...one,
    folder: resolve(root, one.folder),
  }));
  const dockerfiles = builds.map(({ folder, dockerfile }) => resolve(folder, dockerfile ?? "*"));
  const folders = [root, ...builds.map(({ folder }) => folder)];
  const top = folderOfAll([...folders.map((path) => join(path, "*")), ...dockerfiles]);
  const user = homedir().startsWith(join(top, sep)) ? basename(homedir()) : null;
  const inside = (path: string): string => {
    const parts = relative(top, resolve(root, path)).split(sep);
    if (parts[0] === "..")
      throw new InputError(`${join(runDir, "system.json")} is damaged: ${path} is outside the run`);
    return join(...parts.map((part) => (part === user ? "user" : part)));
  };
  const moved = (record: Readonly<Record<string, string>>) =>
    Object.fromEntries(Object.entries(record).map(([name, value]) => [inside(name), value]));
  const shared: SharedFiles = {
    files: new Map(),
    omitted: new Map(),
    contexts: [],
    required: new Set(),
    top,
    isKubernetes: system?.kubernetes !== undefined,
    originals: Object.keys({ ...stored?.hidden, ...stored?.lacks }).flatMap((name) => [
      join(root, name),
      join(runDir, "system", name),
    ]),
    contents: stored && {
      ...stored,
      systemFile: inside(stored.systemFile),
      hidden: moved(stored.hidden),
      lacks: moved(stored.lacks),
      builds: builds.map((one) => ({ ...one, folder: inside(one.folder) })),
      ...(stored.mounts && { mounts: stored.mounts.map(inside) }),
      ...(stored.suite !== undefined && { suite: inside(stored.suite) }),
    },
  };

  const { add, addPackages } = limitedAdder(shared, mebibytesMax);
  if (bin !== null) addProgram(bin, add, shared);
  for (const { folder, dockerfile } of builds) {
    const name = join("system", inside(folder));
    const outside =
      dockerfile?.startsWith("..") && existsSync(join(folder, dockerfile)) ? [dockerfile] : [];
    if (add(name, folder, () => [...contextEntries(folder, dockerfile), ...outside]))
      shared.contexts.push(name);
  }
  for (const folder of stored?.suite === undefined ? [] : [resolve(root, stored.suite)])
    add(join("system", inside(folder)), folder, () => suiteEntries(folder));
  const isOlder = stored !== null && stored.builds === undefined && stored.otherImage === null;
  const images = [system?.image, system?.client?.image].flat();
  if (isOlder && images.some((image) => image?.build !== undefined))
    shared.omitted.set("system/BUILD_CONTEXT", "an older version did not record its folder");
  // `--image` is recorded as an absolute path.
  const { build } = system?.image ?? {};
  if (stored?.otherImage !== null && typeof build === "string") {
    const folder = resolve(runDir, build);
    if (add("image", folder, () => contextEntries(folder))) shared.contexts.push("image");
  }
  for (const name of entriesIn(join(runDir, "system"))) {
    shared.files.set(join("system", inside(name)), join(runDir, "system", name));
    shared.required.add(join("system", inside(name)));
  }
  for (const [name, why] of Object.entries(stored?.lacks ?? {})) {
    const [path, to] = [join(root, name), join("system", inside(name))];
    shared.required.add(to);
    // The user may have restored a private file in order to repeat the run.
    if (why === "private") shared.files.delete(to);
    const isFile = lstatSync(path, { throwIfNoEntry: false })?.isFile() === true;
    const isPackages = dependencyFolder.test(basename(name));
    if (why !== "private" && (isFile || isPackages)) add(to, path, () => ["", ...entriesIn(path)]);
    if (!shared.files.has(to) && !shared.omitted.has(to)) shared.omitted.set(to, why);
  }
  addPackages();
  if (mebibytesMax === 0)
    for (const mount of stored?.mounts ?? []) omitPrograms(join("system", inside(mount)), shared);
  return shared;
}

const unasked = "it may be private, so it needs --context-limit";

/** A mounted folder may have the source code of a service, next to its settings and its schema. */
function omitPrograms(mount: string, { files, omitted }: SharedFiles): void {
  for (const name of files.keys()) {
    const isInside = join(name, sep).startsWith(join(mount, sep));
    if (!isInside || !isProgram(name, "") || name.endsWith(".sql")) continue;
    files.delete(name);
    omitted.set(mount, unasked);
  }
}

function addProgram(bin: string, add: Add, { omitted }: SharedFiles): void {
  const folder = dirname(bin);
  const files = programFiles({ command: JSON.stringify(basename(bin)), folder });
  if (files.length === 0) omitted.set(join("system", basename(bin)), "it no longer exists");
  else add("system", folder, () => files.map((file) => relative(folder, file)));
}

type Add = (name: string, from: string, list: () => string[]) => boolean;

/**
 * `add` adds the listed entries of `from` as `name`, unless that would exceed the limit. Folders of installed packages wait for
 * `addPackages`, so that they do not displace the user's own files.
 */
function limitedAdder(shared: SharedFiles, mebibytesMax: number) {
  let room = mebibytesMax * 2 ** 20;
  const packages = new Map<string, [name: string, path: string][]>();
  const addAll = (name: string, entries: readonly [string, string][]): boolean => {
    const fresh = entries.filter(([to]) => !shared.files.has(to));
    const bytes = fresh.reduce((sum, [, path]) => sum + lstatSync(path).size, 0);
    if (bytes > room) {
      shared.omitted.set(
        name,
        mebibytesMax === 0 ? unasked : `over the limit of ${mebibytesMax} MiB`,
      );
      return false;
    }
    room -= bytes;
    for (const [to, path] of fresh) shared.files.set(to, path);
    return true;
  };
  const add: Add = (name, from, list) => {
    if (!existsSync(from)) {
      shared.omitted.set(name, "it no longer exists");
      return false;
    }
    const entries = list();
    const pair = (entry: string): [string, string] => [join(name, entry), join(from, entry)];
    const own = entries.filter((entry) => !dependencyFolder.test(entry));
    if (!addAll(name, own.map(pair))) return false;
    for (const entry of entries) {
      const [folder] = dependencyFolder.exec(entry) ?? [];
      if (folder !== undefined) packages.getOrInsert(join(name, folder), []).push(pair(entry));
    }
    return true;
  };
  return {
    add,
    addPackages: () => packages.forEach((entries, name) => void addAll(name, entries)),
  };
}

/** Everything below a folder. Symbolic links are not followed. */
export function entriesIn(folder: string): string[] {
  if (lstatSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true) return [];
  return readdirSync(folder).flatMap((name) => [
    name,
    ...entriesIn(join(folder, name)).map((inner) => join(name, inner)),
  ]);
}

function contextEntries(folder: string, dockerfile?: string): string[] {
  return withoutRecords(buildContextEntries(folder, dockerfile));
}

/** What Git ignores may be a database dump, or a browser's trace with its cookies. Only installed packages are needed. */
function suiteEntries(folder: string): string[] {
  const own = new Set(filesInGit(folder, "--cached", "--others", "--exclude-standard"));
  const isOwn = (name: string): boolean => (own.size > 0 ? own.has(name) : !testOutput.test(name));
  return withoutRecords(entriesIn(folder)).filter(
    (name) => isOwn(name) || dependencyFolder.test(name),
  );
}

/** Leaves out Git's files, which may hold credentials, and the results of other runs. */
function withoutRecords(entries: readonly string[]): string[] {
  const results = entries
    .filter((name) => /[^/]\/(history\.jsonl|campaign\.json)$/.test(name))
    .map((name) => join(dirname(name), sep));
  return entries.filter(
    (name) =>
      !/(^|\/)(\.git|whitewater-runs)(\/|$)/.test(name) &&
      !results.some((result) => join(name, sep).startsWith(result)),
  );
}

/** The folder that `system/` was copied from. A repeated run was copied from the run before it. */
export function originalRoot(runDir: string, { systemFile }: Contents): string {
  const file = resolve(runDir, String(readYaml(join(runDir, "workload.yaml"))?.system));
  const root = resolve(file, ...systemFile.split(sep).map(() => ".."));
  const earlier =
    basename(root) === "system" && dirname(root) !== runDir ? readContents(dirname(root)) : null;
  return earlier?.systemFile === systemFile ? originalRoot(dirname(root), earlier) : root;
}

function readYaml(file: string) {
  return existsSync(file) ? parse(readFileSync(file, "utf8")) : null;
}

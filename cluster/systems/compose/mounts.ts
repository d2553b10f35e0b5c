import { spawnSync } from "node:child_process";
import { accessSync, constants, existsSync, readdirSync, realpathSync, statSync } from "node:fs";
import { extname, join, posix, relative } from "node:path";
import { messageOf } from "porcupine-ts/internal";
import type { Path } from "../../../workloads/src/yaml/diagnostic.ts";
import { listIn, type Mapping, mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";
import type { ContainerSettings, Disk, FileCopy } from "../../interfaces/container.ts";
import type { ComposeSource } from "./compose-source.ts";
import { readMode } from "./granted-files.ts";

type Mount = {
  readonly type: string;
  readonly source: string;
  readonly target: string;
  readonly isReadOnly: boolean;
  /** The options for its type, such as `nocopy` for a volume or `size` for a tmpfs. */
  readonly options: Mapping;
};
export type Mounts = Required<
  Pick<ContainerSettings, "disks" | "dataDisks" | "copies" | "inMemory">
>;

const copiedBytesMax = 1e9;
/** Names of files that people write, as opposed to stores. Redis keeps its cluster state in `nodes.conf`. */
const configuration =
  /(?<![\\/]nodes[^\\/]*)\.(conf|cnf|cfg|config|ini|toml|ya?ml|xml|hcl|properties|acl|env|sh|sql|cql|js|lua|pem|crt|cer|key|csr|srl)$/i;
/** A Git hook exports its repository to child processes, but the folder may belong to another repository. */
const ownEnv = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !name.startsWith("GIT_")),
);
/** The host's system directories. */
const ofTheMachine = /^\/($|(proc|sys|dev|run|boot|var\/run|var\/lib\/(docker|containerd))(\/|$))/;

/**
 * Where a container's files come from. No user files are mounted. Volumes start empty, and files and read-only folders are
 * copied. A writable folder gets what a fresh clone would have, or its configuration files.
 */
export function readMounts(source: ComposeSource, written: unknown, path: Path): Mounts {
  const disks: Record<string, Disk> = {};
  const copies: FileCopy[] = [];
  const dataDisks: string[] = [];
  const inMemory: string[] = [];
  const mounts = listIn(written).map(readMount);
  for (const [at, mount] of mounts.entries()) {
    const place = [...path, at];
    const { type, target } = mount;
    // The last mount of a target wins.
    if (mounts.findLast((other) => other.target === target) !== mount) continue;
    source.noteOtherKeys(place, ["type", "source", "target", "read_only", "consistency", type]);
    if (type === "tmpfs") inMemory.push(tmpfsOf(source, mount, place));
    else if (type === "volume") {
      disks[target] = diskOf(source, mount, place);
      if (!mount.isReadOnly) dataDisks.push(target);
    } else if (type === "bind") {
      const copy = copyOf(source, mount, place);
      // A mount hides the image's files at that path. A writable folder is shared by all containers that mount it.
      const folder = source.resolve(mount.source, place);
      const name = mount.isReadOnly ? place.join(" ") : `folder ${folder}`;
      if (copy?.isFolder !== false) disks[target] = { name, isEmpty: true };
      if (copy !== null) copies.push(copy);
      if (!mount.isReadOnly && copy?.mayHoldData !== false) dataDisks.push(target);
    } else source.refuse(place, `volumes: expected a volume, bind or tmpfs, got ${type}`);
  }
  return { disks, dataDisks, copies, inMemory };
}

function readMount(entry: unknown): Mount {
  const clean = (target: unknown): string => posix.join(String(target), ".");
  if (typeof entry !== "string") {
    const written = mappingIn(entry);
    const { type = "volume", source = "", target, read_only: isReadOnly } = written;
    const texts = { type: String(type), source: String(source), target: clean(target) };
    return { ...texts, isReadOnly: isReadOnly === true, options: mappingIn(written[texts.type]) };
  }
  // A target without a source is an anonymous volume.
  const [source = "", target, flags = ""] = entry.includes(":") ? entry.split(":") : ["", entry];
  const has = (flag: string): boolean => flags.split(",").includes(flag);
  return {
    type: /^[./~]/.test(source) ? "bind" : "volume",
    source,
    target: clean(target),
    isReadOnly: has("ro"),
    options: { nocopy: has("nocopy") },
  };
}

function tmpfsOf(source: ComposeSource, mount: Mount, place: Path): string {
  const { size, mode } = mount.options;
  if (mode !== undefined && Number.isNaN(readMode(mode))) {
    const message = `mode: expected an octal mode such as 01777, got ${mode}`;
    source.refuse([...place, "tmpfs", "mode"], message);
  }
  const options = [
    ...(mount.isReadOnly ? ["ro"] : []),
    ...(size === undefined ? [] : [`size=${source.bytes(size, [...place, "tmpfs", "size"])}`]),
    ...(mode === undefined ? [] : [`mode=${readMode(mode).toString(8)}`]),
  ];
  return options.length === 0 ? mount.target : `${mount.target}:${options.join(",")}`;
}

function diskOf(source: ComposeSource, mount: Mount, place: Path): Disk {
  const { nocopy, subpath } = mount.options;
  source.noteOtherKeys([...place, "volume"], ["nocopy", "subpath"]);
  const access = { isEmpty: nocopy === true, ...(mount.isReadOnly && { isReadOnly: true }) };
  if (mount.source === "") return { name: `of ${place.join(" ")}`, ...access };
  if (!source.names("volumes").includes(mount.source)) {
    const message = `volumes: ${mount.source} is not declared in the top-level volumes. To mount a folder, start its path with ./`;
    source.refuse(place, message);
  }
  source.noteOtherKeys(["volumes", mount.source], ["name"], { driver: "local", external: false });
  if (!subpath) return { name: `volume ${mount.source}`, ...access };
  // Docker requires the folder to exist in the volume, and every volume of a run starts empty.
  const message =
    "subpath gets a separate volume, so a mount of the whole volume does not include its files";
  source.note([...place, "volume", "subpath"], message);
  return { name: `volume ${posix.join(mount.source, String(subpath), ".")}`, ...access };
}

/** Null if the folder does not exist yet, and Compose would create it. */
function copyOf(
  source: ComposeSource,
  mount: Mount,
  place: Path,
): (FileCopy & { readonly isFolder: boolean; readonly mayHoldData: boolean }) | null {
  const named = source.resolve(mount.source, place);
  const refuse = (why: string): null => {
    source.refuse(place, `volumes: ${mount.source} ${why}`);
    return null;
  };
  if (!existsSync(named)) {
    // Compose would create a folder here, even in place of a missing file.
    if (!mount.isReadOnly && (extname(named) === "" || mount.source.endsWith("/"))) return null;
    return refuse("does not exist. The path is relative to the Compose file");
  }
  const from = realpathSync(named);
  const stats = statSync(from);
  if (stats.isSocket()) {
    return refuse(
      "is a socket. Sockets cannot be mounted, because Docker's socket gives a container control of the host",
    );
  }
  if (ofTheMachine.test(from)) return refuse("is a system path of the host. Remove this mount");
  const isFolder = stats.isDirectory();
  // A run's stored copy of a folder already contains only the fresh files.
  const files = isFolder && !mount.isReadOnly && !source.isKept ? freshFiles(from) : null;
  const copied = files?.map((file) => join(from, file)) ?? (isFolder ? filesIn(from) : [from]);
  const problem = findCopyProblem(from, copied);
  if (problem !== null) return refuse(problem);
  source.addPart(mount.source, place, { isMounted: true, ...(files && { files }) });
  if (files !== null && hasOthers(from, files)) {
    const begins = files.length === 0 ? "empty" : "with only the files that Git tracks";
    const message = `volumes: ${mount.source} starts ${begins}, and your folder is not modified. To copy all its files, mount it read-only (:ro)`;
    source.note(place, message);
  }
  // A run's stored copy of a folder must give the same result as the original.
  const fresh = files ?? (isFolder && !mount.isReadOnly ? [...filesIn(from)] : []);
  const mayHoldData = isFolder && !fresh.some((file) => configuration.test(join(from, file)));
  return { from, to: mount.target, files, isFolder, mayHoldData };
}

/**
 * A folder's initial files, as relative paths: those tracked by Git, or otherwise all of them if they are only configuration,
 * or otherwise none.
 */
function freshFiles(folder: string): string[] {
  const known = filesInGit(folder);
  if (known.length > 0) return known;
  const files: string[] = [];
  try {
    for (const file of filesIn(folder)) {
      if (!configuration.test(file)) return [];
      files.push(relative(folder, file));
    }
    return files;
  } catch {
    return []; // unreadable, because a store took ownership
  }
}

/** The files that a fresh clone has. */
export function filesInGit(folder: string, ...flags: string[]): string[] {
  // There is no output without a repository, or without Git.
  const options = { cwd: folder, encoding: "utf8", env: ownEnv, maxBuffer: Infinity } as const;
  const { stdout } = spawnSync("git", ["ls-files", "-z", ...flags, "--", "."], options);
  const listed = (stdout ?? "").split("\0").filter((file) => file !== "");
  return listed.filter((file) => existsSync(join(folder, file)));
}

function hasOthers(folder: string, files: readonly string[]): boolean {
  const known = new Set(files.map((file) => join(folder, file)));
  try {
    for (const file of filesIn(folder)) if (!known.has(file)) return true;
    return false;
  } catch {
    return true; // unreadable, because a store took ownership
  }
}

function findCopyProblem(path: string, files: Iterable<string>): string | null {
  let bytes = 0;
  try {
    for (const file of files) {
      accessSync(file, constants.R_OK);
      bytes += statSync(file).size;
      if (bytes > copiedBytesMax) {
        return `(${path}) is larger than 1 GB, which is too much to copy into each node`;
      }
    }
    return null;
  } catch (error) {
    return `cannot be copied: ${messageOf(error)}`;
  }
}

function* filesIn(folder: string): Generator<string> {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const inside = join(folder, entry.name);
    if (entry.isDirectory()) yield* filesIn(inside);
    else if (entry.isFile()) yield inside;
  }
}

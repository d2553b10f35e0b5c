// A run stores a copy of its system's files without secrets, so that it can be repeated. This writes and reads that copy.
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { chmod, mkdir, writeFile } from "node:fs/promises";
import { dirname, isAbsolute, join, relative } from "node:path";
import { InputError } from "../../interfaces/errors.ts";
import type { UsedEnvironment } from "../../interfaces/system.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import { environment } from "../../interfaces/utilities/environment.ts";
import { plannedImages } from "../../interfaces/utilities/planned-images.ts";
import type { Variant } from "../../interfaces/variants.ts";
import { type ModelFunctions, readSystem } from "../read-system.ts";
import type { SystemFile } from "../system-file.ts";
import { hideDeclaredSecrets, secretValue } from "../system-secrets.ts";
import { environmentOf } from "../used-environment.ts";
import { baseImagesOf } from "./base-images.ts";
import { copySystem, type SystemCopy } from "./copy-system.ts";
import { isSecret, redactFile } from "./redact.ts";
import { isHiddenPath, lostReason, recordFiles, restoreFiles } from "./stored-files.ts";

const copyFolder = "system";
const contentsFile = "system.json";
const plainFile = "system.yaml";

/** The entries of a run folder that define its system. */
export const systemEntries: readonly string[] = [plainFile, contentsFile, copyFolder];

/** A run's `system.json`, which describes its `system/` folder. All paths are relative to that folder. */
export type Contents = {
  readonly systemFile: string;
  /** The value of `--image`. */
  readonly otherImage: string | null;
  /** The variables of a Compose file. A secret's value is null. */
  readonly variables: Readonly<Record<string, string | null>>;
  /** Absent in older files. */
  readonly environment?: UsedEnvironment;
  /** Files in which secrets were replaced with `***`, and their hashes after the replacement. */
  readonly hidden: Readonly<Record<string, string>>;
  /** What is left out, and why. */
  readonly lacks: Readonly<Record<string, string>>;
  /** The build contexts of the images, which are not stored. Absent in older files. */
  readonly builds?: readonly {
    readonly folder: string;
    readonly dockerfile?: string;
    /** The images that the build needs. Absent in older files. */
    readonly bases?: readonly string[];
  }[];
  /** The folder of `load` or of an application in `local`. It is not stored, because a test runner would also find the copies. */
  readonly suite?: string;
  /** The files and folders that Compose services mount. Absent in older files. */
  readonly mounts?: readonly string[];
  /** Only in a bundle: the build contexts that it includes, relative to the run's folder. */
  readonly contexts?: readonly string[];
};

/** Writes a system's files into the folder of a run. */
export async function keepSystem(
  system: SystemFile,
  runDir: string,
  otherImage?: string,
): Promise<void> {
  const copy = copySystem(system);
  const hidden = await writeCopy(copy, runDir, copyFolder);
  const variables = Object.fromEntries(system.variables);
  const { folder } = system.suite ?? (system.deployment.kind === "local" ? system.deployment : {});
  const contents: Contents = {
    systemFile: relative(copy.root, system.file),
    otherImage: otherImage ?? null,
    hidden,
    variables: mapValues(variables, (value, name) => (isSecret(name, value) ? null : value)),
    environment: { ...system.storedEnvironment, ...environmentOf(system) },
    lacks: Object.fromEntries(copy.lacks),
    builds: buildsOf(system, copy.root),
    mounts: system.parts.flatMap(({ path, isMounted }) =>
      isMounted ? relative(copy.root, path) : [],
    ),
    ...(folder !== undefined && { suite: relative(copy.root, folder) }),
  };
  await writeFile(join(runDir, contentsFile), `${JSON.stringify(contents, null, 2)}\n`);
}

/** Warns about each Compose variable that is not what the user may expect in a repeat. A secret is not stored, so it cannot be compared. */
export function* warnVariables(runDir: string, { variables }: SystemFile): Generator<string> {
  const [stored, file] = [readContents(runDir)?.variables ?? {}, join(runDir, contentsFile)];
  for (const name of new Set([...Object.keys(stored), ...variables.keys()])) {
    const value = variables.get(name);
    if (stored[name] === null ? value === undefined : stored[name] !== value)
      yield `warning: ${name} has changed since the run, which may hide the failure. The run's variables are in ${file}`;
    else if ((environment()[name] ?? value) !== value)
      yield `warning: your value of ${name} is ignored. Whitewater uses the value in ${file}`;
  }
}

export function environmentOfRun(runDir: string): UsedEnvironment {
  const declared = hideDeclaredSecrets(runDir).map((name) => [name, null]);
  return readContents(runDir)?.environment ?? Object.fromEntries(declared);
}

function buildsOf({ deployment }: SystemFile, root: string): NonNullable<Contents["builds"]> {
  const images = deployment.kind === "containers" ? [...plannedImages(deployment).values()] : [];
  return images.flat().flatMap((image) => {
    if (!("build" in image)) return [];
    const { build, dockerfile, contexts = {} } = image;
    const others = Object.values(contexts).filter((path) => isAbsolute(path));
    const args = mapValues(image.args ?? {}, (value, name) =>
      isSecret(name, value) ? "***" : value,
    );
    const bases = baseImagesOf({ ...image, args })?.map((name) => redactFile("", name));
    return [
      {
        folder: relative(root, build),
        ...(dockerfile !== undefined && { dockerfile }),
        ...(bases && { bases }),
      },
      ...others.map((path) => ({ folder: relative(root, path) })),
    ];
  });
}

/** Returns the hashes of the files in which a secret was replaced. */
export async function writeCopy(
  { entries, lacks }: SystemCopy,
  runDir: string,
  inside: string,
): Promise<Record<string, string>> {
  const folder = join(runDir, inside);
  const hidden: Record<string, string> = {};
  const files: Parameters<typeof recordFiles>[1] = {};
  for (const [name, { mode: own, bytes, isHidden }] of entries) {
    // Nodes get their files with these modes; the run's owner must be able to remove them.
    const mode = bytes === null ? own | 0o700 : own;
    files[join(inside, name)] = { mode, bytes: bytes?.length ?? null };
    const path = join(folder, name);
    await mkdir(bytes === null ? path : dirname(path), { recursive: true });
    if (bytes !== null) await writeFile(path, bytes, { mode });
    await chmod(path, mode);
    if (bytes !== null && isHidden) hidden[name] = sha256(bytes);
  }
  // Create the parent folders, so that the user can copy the omitted files there.
  for (const name of lacks.keys()) await mkdir(dirname(join(folder, name)), { recursive: true });
  recordFiles(runDir, files);
  return hidden;
}

/** Reads a run's system from its folder alone. Throws an `InputError` that lists any files to restore first. */
export function readArchivedSystem(
  runDir: string,
  models: ModelFunctions,
  variant?: Variant,
): { readonly system: SystemFile; readonly otherImage: string | null } {
  const [{ file, otherImage }, contents] = [findArchivedSystem(runDir), readContents(runDir)];
  if (contents === null) return { system: readSystem(file, models), otherImage };
  const folder = join(runDir, copyFolder);
  const lost = restoreFiles(runDir, copyFolder).map((name) => relative(copyFolder, name));
  // An earlier release listed only the masked files.
  const stored = [...lost, ...Object.keys(contents.hidden).filter(isHiddenPath)].map((name) => [
    name,
    lostReason,
  ]);
  const lacks = { ...Object.fromEntries(stored), ...contents.lacks };
  const missing = [...findMissing({ ...contents, lacks }, folder)];
  const head = `${runDir} does not include secrets or large files. Restore the following, then run this command again:`;
  if (missing.length > 0) throw new InputError([head, ...missing].join("\n  "));
  const variables = Object.entries(contents.variables).map(
    ([name, value]) => [name, value ?? secretValue(name) ?? ""] as const,
  );
  const system = readSystem(file, models, undefined, new Map(variables), variant);
  return { system: { ...system, storedEnvironment: contents.environment ?? {} }, otherImage };
}

/** The file that `readArchivedSystem` starts from, found without evaluating anything. */
export function findArchivedSystem(
  runDir: string,
): Pick<Contents, "otherImage"> & { file: string } {
  const contents = readContents(runDir);
  const file = join(runDir, contents ? join(copyFolder, contents.systemFile) : plainFile);
  return { file, otherImage: contents?.otherImage ?? null };
}

/** Null for a run whose system is only its `system.yaml`. */
export function readContents(runDir: string): Contents | null {
  const file = join(runDir, contentsFile);
  if (!existsSync(file)) return null;
  try {
    const text = readFileSync(file, "utf8");
    const { systemFile, otherImage = null, variables, hidden, lacks, ...newer } = JSON.parse(text);
    if (typeof systemFile !== "string" || !(variables && hidden && lacks))
      throw new Error("a field is missing");
    return { systemFile, otherImage, variables, hidden, lacks, ...newer };
  } catch (error) {
    throw new InputError(`${file} is damaged, or was not written by Whitewater`, { cause: error });
  }
}

function* findMissing({ variables, hidden, lacks }: Contents, folder: string): Generator<string> {
  for (const [name, value] of Object.entries(variables)) {
    if (value === null && secretValue(name) === undefined)
      yield `${name}: set this environment variable`;
  }
  for (const [name, hash] of Object.entries(hidden)) {
    const path = join(folder, name);
    if (existsSync(path) && sha256(readFileSync(path)) === hash)
      yield `${path}: replace each *** with its secret`;
  }
  for (const [name, why] of Object.entries(lacks)) {
    const path = join(folder, name);
    if (!existsSync(path)) yield `${path}: copy the original to this path (${why})`;
  }
}

export function sha256(data: string | Uint8Array): string {
  return createHash("sha256").update(data).digest("hex");
}

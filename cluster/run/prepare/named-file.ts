import { existsSync, readdirSync, statSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { basename, join, relative } from "node:path";
import { HistoryError } from "porcupine-ts";
import { decodeText } from "porcupine-ts/internal";
import { nearestName } from "../../../workloads/src/yaml/nearest-name.ts";
import { InputError } from "../../interfaces/errors.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";

/** A file named on the command line: its name for error messages, and its contents. */
export type NamedFile = { readonly file: string; readonly text: string };

/** The folders of built-in files that users can name: workloads, system workloads, campaigns and schedules. */
const builtInFolders = [
  "workloads",
  "workloads/systems",
  "workloads/campaigns",
  "nemesis/schedules",
];

/** Finds the built-in `NAME.yaml` in this folder, or otherwise in another built-in folder. */
export function findBuiltIn(name: string, folder: string): string | undefined {
  const places = [folder, ...builtInFolders].map((at) => join(projectRoot, at, `${name}.yaml`));
  // The name of a built-in system stands for its search, unless a workload has that name.
  places.push(join(projectRoot, "workloads", `search-${name}.yaml`));
  return places.find((place) => existsSync(place));
}

/**
 * Reads a user's file. For a plain name that is not a file, reads the built-in `NAME.yaml` from `folder`, or from another
 * built-in folder, in which case the loader reports the wrong kind. Throws an `InputError`.
 */
export async function readNamed(name: string, folder: string): Promise<NamedFile> {
  const builtIn = findBuiltIn(name, folder);
  // Ignore a folder of that name, such as one that a run left.
  const isFree = statSync(name, { throwIfNoEntry: false })?.isDirectory() ?? true;
  const file = isFree && builtIn !== undefined ? relative(".", builtIn) : name;
  // Reading a pipe without a writer would block forever.
  if (statSync(file, { throwIfNoEntry: false })?.isFIFO() === true) {
    throw new InputError(`cannot read ${file}: expected a YAML file, got a named pipe`);
  }
  try {
    return { file, text: decodeText(await readFile(file)) };
  } catch (error) {
    // This message is complete, and Node's own error would add nothing.
    if (error instanceof HistoryError) throw new InputError(`${file}: ${error.message}`);
    const builtInNames = readdirSync(join(projectRoot, folder)).flatMap((entry) =>
      entry.endsWith(".yaml") ? [entry.slice(0, -".yaml".length)] : [],
    );
    const guess = nearestName(basename(name, ".yaml"), builtInNames);
    const hint = guess === undefined ? "" : `; did you mean ${guess}?`;
    throw new InputError(
      `cannot read ${file}: expected a YAML file, or the name of a built-in file in ${folder}/${hint}`,
      { cause: error },
    );
  }
}

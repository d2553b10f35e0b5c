// A run stores its system without secrets, and without the code of a suite or a local application.
// To repeat the run, these functions fall back on the user's original files.
import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { InputError } from "../../interfaces/errors.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import { withEnvironment } from "../../interfaces/utilities/environment.ts";
import type { Variant } from "../../interfaces/variants.ts";
import { type ModelFunctions, readSystem } from "../read-system.ts";
import type { SystemFile } from "../system-file.ts";
import { secretValue } from "../system-secrets.ts";
import { type Contents, readContents } from "./archived-system.ts";
import { copySystem } from "./copy-system.ts";
import { entriesIn, originalRoot } from "./shared-files.ts";
import { isTrustedRun } from "./trusted-runs.ts";

/**
 * Reads the system from `file`, the original of a run's copy, if that copy lacks secrets. Null unless the run is trusted, and the
 * original would still be stored as exactly that copy.
 */
export async function readOriginalSystem(
  runDir: string,
  file: string,
  models: ModelFunctions,
  variant?: Variant,
): Promise<SystemFile | null> {
  const contents = readContents(runDir);
  const reasons = Object.values({
    ...mapValues(contents?.hidden ?? {}, () => "private"),
    ...contents?.lacks,
  });
  // A file that was too large to store may be the program under test, and cannot be compared.
  const lacksOnlySecrets = reasons.length > 0 && reasons.every((why) => why === "private");
  if (contents === null || !lacksOnlySecrets || !(await isTrustedRun(runDir))) return null;
  try {
    // The trust record does not cover every file in the folder.
    if (realpathSync(file).startsWith(realpathSync(runDir) + sep)) return null;
    const variables = mapValues(contents.variables, (value, name) => value ?? secretValue(name));
    const system = withEnvironment(variables, () =>
      readSystem(file, models, undefined, undefined, variant),
    );
    const storedEnvironment = contents.environment ?? {};
    return isStoredAs(system, contents, join(runDir, "system"))
      ? { ...system, storedEnvironment }
      : null;
  } catch {
    return null; // the original is gone or broken, so the caller lists what the copy lacks
  }
}

/** Lets a run's copy of a system run its suite or its local application in the original folder, or in that of its bundle. `own` is the system file in a checkout that has moved. */
export function withOriginalSuite(runDir: string, system: SystemFile, own?: string): SystemFile {
  const contents = readContents(runDir);
  const { suite, deployment } = system;
  if ((!suite && deployment.kind !== "local") || contents?.suite === undefined) return system;
  const recorded = join(originalRoot(runDir, contents), contents.suite);
  const isMoved = own !== undefined && !existsSync(recorded);
  const original = isMoved ? join(own, relative(contents.systemFile, contents.suite)) : recorded;
  if (!existsSync(original)) {
    const part = suite ? "the suite of `load`" : "the application";
    throw new InputError(
      `${runDir} does not include ${part}, and ${original} does not exist. Restore that folder, or make a bundle on the machine that has it`,
    );
  }
  if (deployment.kind === "local")
    return { ...system, deployment: { ...deployment, folder: original } };
  return { ...system, ...(suite && { suite: { ...suite, original } }) };
}

function isStoredAs(
  system: SystemFile,
  { systemFile, variables, lacks }: Contents,
  folder: string,
): boolean {
  const copy = copySystem(system);
  const files = entriesIn(folder).filter((name) => statSync(join(folder, name)).isFile());
  return (
    relative(copy.root, system.file) === systemFile &&
    isDeepStrictEqual(Object.fromEntries(copy.lacks), lacks) &&
    isDeepStrictEqual(new Set(system.variables.keys()), new Set(Object.keys(variables))) &&
    [...system.variables].every(([name, value]) => (variables[name] ?? value) === value) &&
    files.length === [...copy.entries.values()].filter(({ bytes }) => bytes !== null).length &&
    files.every((name) => copy.entries.get(name)?.bytes?.equals(readFileSync(join(folder, name))))
  );
}

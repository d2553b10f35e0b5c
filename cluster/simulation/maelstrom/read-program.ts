import { constants, existsSync } from "node:fs";
import { copyFile, mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname, extname, join, resolve } from "node:path";
import { stringify } from "yaml";
import { runsFolder } from "../../../reports/store/runs-folder.ts";
import { withDefaults } from "../../../workloads/src/yaml/schema.ts";
import { findSchemaProblems } from "../../../workloads/src/yaml/schema-problems.ts";
import { throwIfAny } from "../../../workloads/src/yaml/workload-error.ts";
import { parseYamlSource } from "../../../workloads/src/yaml/yaml-source.ts";
import { learnEnvironment } from "../../interfaces/secrets/secret-variables.ts";
import type { System } from "../../interfaces/system.ts";
import { readText } from "../../interfaces/utilities/read-text.ts";
import { sha256 } from "../../systems/archive/archived-system.ts";
import { trustRun } from "../../systems/archive/trusted-runs.ts";
import type { Prepared } from "../guests/guest.ts";
import { type Config, configKeys, configSchema, type PreparedSystem } from "./config.ts";
import { programSystem } from "./system.ts";

/** Reads a system file that has `bin`. `text` is its default workload, a search. Throws a `WorkloadError`. */
export function readProgram(path: string): { system: System; text: string; config: Config } {
  const file = resolve(path);
  const text = readText(path);
  const { value, problems, locate } = parseYamlSource(path, text);
  throwIfAny(problems);
  throwIfAny(findSchemaProblems(value, configSchema).map(locate));
  const written = value as Config;
  const config: Config = {
    ...withDefaults(written, configKeys),
    bin: resolve(dirname(file), written.bin),
  };
  if (!existsSync(config.bin))
    throwIfAny([locate({ path: ["bin"], message: `bin: ${config.bin} does not exist` })]);

  learnEnvironment();
  let prepared: Promise<PreparedSystem> | undefined;
  const prepare = (): Promise<PreparedSystem> => {
    prepared ??= build(config).then((program) => ({
      file,
      config,
      program,
      isRealTime: program.kind === "native",
    }));
    return prepared;
  };
  const keepFiles = async (runDir: string) => keepProgram(await prepare(), runDir);
  const source = { text, file, path: file, variables: new Map(), environment: {}, keepFiles };
  return {
    config,
    system: { ...programSystem(config, prepare), source },
    text: stringify({ name: config.workload, system: config.system, search: true }),
  };
}

/** Holds built programs, and the files that `maelstrom test` writes. */
export function programsFolder(): string {
  return join(runsFolder(), "maelstrom");
}

async function build({ bin, bundle, realTime }: Config): Promise<Prepared> {
  if (bundle !== undefined) return { kind: bundle, file: bin, hash: sha256(await readFile(bin)) };
  const { prepare, prepareNative } = await import("../guests/prepare.ts");
  const cache = resolve(programsFolder(), "built");
  return realTime ? prepareNative(bin, cache) : prepare(bin, cache);
}

/** An executable may need any file on the machine, so a run keeps only its path. */
async function keepProgram({ config, program }: PreparedSystem, runDir: string): Promise<void> {
  let kept: Config = { ...config, realTime: true };
  if (program.kind !== "native") {
    kept = { ...config, bin: `./system/program${extname(program.file)}`, bundle: program.kind };
    await mkdir(join(runDir, "system"), { recursive: true });
    await copyFile(program.file, join(runDir, kept.bin), constants.COPYFILE_FICLONE);
  }
  await writeFile(join(runDir, "system.yaml"), stringify(kept));
  await trustRun(runDir);
}

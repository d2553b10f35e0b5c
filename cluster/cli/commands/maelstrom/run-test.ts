import { randomInt } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, open, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join, relative } from "node:path";
import { messageOf } from "porcupine-ts/internal";
import { stringify } from "yaml";
import { trafficFile } from "../../../../reports/traffic/traffic-log.ts";
import { hostedOf } from "../../../interfaces/deployment.ts";
import { InputError } from "../../../interfaces/errors.ts";
import { seedMax } from "../../../interfaces/utilities/rng.ts";
import { codeOf } from "../../../run/execute/error-kind.ts";
import type { RunRequest, Simulator } from "../../../run/run-request.ts";
import { programsFolder, readProgram } from "../../../simulation/maelstrom/read-program.ts";
import { sha256 } from "../../../systems/archive/archived-system.ts";
import { exitCodes } from "../../terminal/exit-code.ts";
import { parseInteger, parseSeeds } from "../../terminal/inputs.ts";
import { createOutput, type OutputFlags } from "../../terminal/output.ts";
import { runCommand } from "../run.ts";
import { simCommand } from "../sim.ts";
import type { TestFlags, Translation } from "./translate.ts";

export type Flags = TestFlags &
  OutputFlags & { readonly testCount: string } & Partial<
    Record<"seed" | "seeds" | "jobs" | "out", string>
  > &
  Partial<Record<"logStderr" | "logNetSend" | "logNetRecv", boolean>>;

export async function writeFiles({ system, workload }: Translation, folder: string): Promise<void> {
  await mkdir(folder, { recursive: true });
  const bin = relative(folder, system.bin) || ".";
  for (const [name, value] of Object.entries({ system: { ...system, bin }, workload })) {
    const [file, text] = [join(folder, `${name}.yaml`), stringify(value)];
    // The same command with another seed may be reading the file.
    if (text !== (await readFile(file, "utf8").catch(() => ""))) await writeFile(file, text);
  }
}

/** Returns the exit code. A program that the simulator cannot run gets real processes instead. */
export async function runTest(files: Translation, flags: Flags): Promise<number> {
  try {
    return await runFiles(files, flags);
  } catch (error) {
    if (codeOf(error) !== "E_UNSUPPORTED" || files.system.bin.endsWith(".wasm")) throw error;
    const [cause] = messageOf(error).split("\n");
    createOutput(flags).warn(
      `warning: ${cause} Starting again with real processes, which are not replayable.`,
    );
    return runFiles({ ...files, system: { ...files.system, realTime: true } }, flags);
  }
}

async function runFiles(files: Translation, flags: Flags): Promise<number> {
  const { seeds, jobs, out, json, quiet, verbose } = flags;
  const { from, to } = seedsOf(flags);
  const shown = { ...(json && { json }), ...(quiet && { quiet }), ...(verbose && { verbose }) };
  // The files outlive the command, because the commands that it prints refer to them.
  const name = `${files.system.workload}-${sha256(JSON.stringify(files)).slice(0, 8)}`;
  const folder = join(programsFolder(), name);
  const workload = join(folder, "workload.yaml");
  await writeFiles(files, folder);
  if (seeds !== undefined && out === undefined) {
    createOutput(flags).progress(`building ${flags.bin}`);
    const prepared = await hostedOf(readProgram(join(folder, "system.yaml")).system)?.prepare();
    if (!prepared?.isRealTime)
      return simCommand(workload, { ...shown, seeds, ...(jobs && { jobs }) });
  }
  if (json && to > from)
    throw new InputError(
      "--json cannot describe several stored runs. Use `maelstrom init` and a campaign",
    );
  for (let seed = from; seed <= to; seed++) {
    const place = out && { out: to > from ? join(out, `seed-${seed}`) : out };
    const settings = { ...shown, ...place, driver: "auto", seed };
    const code = await runCommand(workload, settings, (request) => watched(request, flags));
    if (code !== exitCodes.valid) return code;
  }
  return exitCodes.valid;
}

function seedsOf({ seed, seeds, testCount }: Flags): { from: number; to: number } {
  const more = parseInteger("--test-count", testCount, 1, 100_000) - 1;
  if (seeds !== undefined) {
    if (seed === undefined && more === 0) return parseSeeds(seeds);
    throw new InputError("--seeds cannot be combined with --seed or --test-count");
  }
  const from =
    seed === undefined
      ? randomInt(seedMax - more)
      : parseInteger("--seed", seed, 0, seedMax - more);
  return { from, to: from + more };
}

/** Prints the logs before the summary, and removes the files of a run that has to start again. */
function watched(request: RunRequest, flags: Flags): RunRequest {
  const { runDir } = request;
  const driver = request.driver as Simulator;
  const drive: Simulator["drive"] = async (run) => {
    const result = await driver.drive(run).catch(async (error: unknown) => {
      if (codeOf(error) !== "E_UNSUPPORTED") throw error;
      // The folder was new or empty. One that the user named stays.
      const own = flags.out ? await readdir(runDir) : ["."];
      for (const name of own) await rm(join(runDir, name), { recursive: true, force: true });
      throw error;
    });
    await printTraffic(join(runDir, trafficFile), flags);
    return result;
  };
  return { ...request, driver: { ...driver, drive } };
}

async function printTraffic(file: string, flags: Flags): Promise<void> {
  const { logStderr, logNetSend, logNetRecv } = flags;
  if (!(logStderr || logNetSend || logNetRecv) || !existsSync(file)) return;
  const { warn } = createOutput(flags);
  const messages = new Map<number, string>();
  for await (const line of (await open(file)).readLines()) {
    const { time, printed, sent, received, from, to, body, cut } = JSON.parse(line);
    const print = (text: string): void => warn(`[${(time / 1e9).toFixed(4)}s] ${text}`);
    const message = sent && `${from} → ${to} ${cut ?? JSON.stringify(body)}`;
    if (logStderr && printed !== undefined) print(`${from}: ${printed}`);
    if (logNetSend && sent) print(`send ${message}`);
    if (logNetRecv && sent) messages.set(sent, message);
    if (logNetRecv && received) print(`recv ${messages.get(received)}`);
  }
}

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, open, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { signalGroup } from "../interfaces/utilities/signal-group.ts";
import { commandWithinMs } from "./command-end.ts";
import { readTail } from "./read-tail.ts";
import { type ScriptEnd, type ScriptLimits, saidIn } from "./shell.ts";

const outputBytesMax = 16 * 2 ** 20;

/** A string is a script for `sh`, and a list is a program with its arguments. */
export function wordsOf(script: string | readonly string[]): readonly string[] {
  return typeof script === "string" ? ["sh", "-c", script] : script;
}

/** Runs a command of a system file on this machine. */
export async function runOnMachine(
  script: string | readonly string[],
  { withinMs = commandWithinMs, signal, separatesErrors }: ScriptLimits,
  place: { readonly cwd?: string; readonly env?: NodeJS.ProcessEnv } = {},
): Promise<ScriptEnd> {
  const folder = await mkdtemp(join(tmpdir(), "whitewater-command-"));
  // Files and not pipes: a server left in the background keeps writing, and must be neither awaited nor killed.
  const [saidFile, errorFile] = [join(folder, "output"), join(folder, "errors")];
  const [said, errors] = await Promise.all([open(saidFile, "a"), open(errorFile, "a")]);
  const [program = "", ...words] = wordsOf(script);
  const stdio = ["ignore" as const, said.fd, (separatesErrors ? errors : said).fd];
  const child = spawn(program, words, { ...place, stdio, detached: true });
  let isStopped = false;
  const stop = (): void => {
    isStopped = true;
    if (child.pid !== undefined) signalGroup(child.pid, "SIGKILL");
  };
  const timer = setTimeout(stop, signal?.aborted ? 0 : withinMs);
  signal?.addEventListener("abort", stop);
  const read = async (file: string) => String(await readTail(file, outputBytesMax));
  try {
    const [code] = await once(child, "exit");
    const separate = separatesErrors && { errors: saidIn(await read(errorFile)) };
    return { code, isStopped, said: saidIn(await read(saidFile), separatesErrors), ...separate };
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", stop);
    await Promise.all([said.close(), errors.close()]);
    await rm(folder, { recursive: true, force: true });
  }
}

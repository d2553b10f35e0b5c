import { join } from "node:path";
import { Writable } from "node:stream";
import { pathToFileURL } from "node:url";
// esbuild remembers the working directory of its first import, which must not be a folder that a test deletes.
import "esbuild";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import type { CliEnd } from "../../tools/testing/cli.ts";

const load = (path: string) => import(pathToFileURL(join(projectRoot, path)).href);

// The build is what users run, and its threads start several times as fast as those of the sources.
const { buildIfStale } = await load("cluster/tools/build/build.mjs");
await buildIfStale();
const { runArguments }: typeof import("../main.ts") = await load("dist/command/main.js");

/** Like `runCli`, but in this process, which saves the start-up. Calls must not overlap, because they replace its streams. */
export function callCli(...args: readonly string[]): Promise<CliEnd> {
  return callCliIn(process.cwd(), ...args);
}

/** `callCli` with `folder` as the working directory. */
export async function callCliIn(folder: string, ...args: readonly string[]): Promise<CliEnd> {
  const { argv } = process;
  const cwd = process.cwd();
  try {
    process.chdir(folder);
    process.argv = [process.execPath, join(projectRoot, "cluster/cli/whitewater.mjs"), ...args];
    return await captured(() => runArguments(args));
  } finally {
    process.argv = argv;
    process.chdir(cwd);
  }
}

/** Returns what a command prints, and the exit code that it sets. */
export async function captured(command: () => Promise<unknown>): Promise<CliEnd> {
  const { stdout, stderr } = Object.getOwnPropertyDescriptors(process);
  const { exitCode } = process;
  const written = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"] as const) {
    const value = new Writable({
      write: (chunk, _encoding, done) => {
        written[name] += chunk;
        done();
      },
    });
    Object.defineProperty(process, name, { value });
  }
  try {
    process.exitCode = 0;
    await command();
    return { code: Number(process.exitCode), ...written };
  } finally {
    Object.defineProperties(process, { stdout, stderr });
    process.exitCode = exitCode;
  }
}

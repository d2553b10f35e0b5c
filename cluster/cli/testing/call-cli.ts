import { Writable } from "node:stream";
import type { CliEnd } from "../../testing/cli.ts";
import { runArguments } from "../main.ts";

/** Like `runCli`, but in this process, which saves the start-up. Calls must not overlap, because they replace its streams. */
export async function callCli(...args: readonly string[]): Promise<CliEnd> {
  const { stdout, stderr } = Object.getOwnPropertyDescriptors(process);
  const before = process.exitCode;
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
    await runArguments(args);
    return { code: Number(process.exitCode), ...written };
  } finally {
    Object.defineProperties(process, { stdout, stderr });
    process.exitCode = before;
  }
}

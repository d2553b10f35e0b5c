import { spawn } from "node:child_process";
import { mkdtemp, open, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { CommandConfig } from "../../interfaces/container.ts";
import type { NodeName } from "../../interfaces/node-env.ts";
import { raiseTimeout } from "../../interfaces/timeouts.ts";
import { type CommandEnd, commandError, commandWithinMs } from "../command-end.ts";

/** Runs a command of a system file on this machine. Rejects on a nonzero exit code or a timeout. */
export async function runCommand(
  node: NodeName,
  name: string,
  { place, script }: CommandConfig<NodeName>,
  withinMs: number = commandWithinMs,
): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), "whitewater-command-"));
  // Use a file and not a pipe: a node left in the background keeps writing, and must be neither awaited nor killed.
  const file = join(folder, "output");
  const output = await open(file, "a");
  try {
    const end = await runShell(script(node), output.fd, withinMs);
    const said = await readFile(file, "utf8");
    const error = commandError({ place, name, node, withinMs }, { ...end, said });
    if (error === null) return;
    if (end.isStopped && name === "start")
      error.message += `; ${raiseTimeout("restart", withinMs)}`;
    throw error;
  } finally {
    await output.close();
    await rm(folder, { recursive: true, force: true });
  }
}

function runShell(
  script: string,
  output: number,
  withinMs: number,
): Promise<Omit<CommandEnd, "said">> {
  return new Promise((resolve, reject) => {
    let isStopped = false;
    const shell = spawn("sh", ["-c", script], {
      stdio: ["ignore", output, output],
      detached: true,
    });
    const timer = setTimeout(() => {
      isStopped = true;
      // Kill the whole process group.
      if (shell.pid !== undefined) process.kill(-shell.pid, "SIGKILL");
    }, withinMs);
    shell.on("error", reject);
    shell.on("exit", (code) => {
      clearTimeout(timer);
      resolve({ code, isStopped });
    });
  });
}

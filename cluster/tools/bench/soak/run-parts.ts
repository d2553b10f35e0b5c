import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { formatDuration } from "../../../../reports/wording/campaign-format.ts";

/** The folder holds the part's outcome, log and runs. Parts share no file, so separate commands can run them at once. */
export type Part = { readonly name: string; readonly command: string[]; readonly folder: string };

type Outcome = {
  readonly status: "passed" | "failed" | "skipped";
  readonly commit: string;
  readonly durationMs: number;
};

/** Null if the part has not run to its end. */
export function outcomeOf({ folder }: Part): Outcome | null {
  const file = join(folder, "outcome.json");
  return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : null;
}

export function formatPart(part: Part): string {
  const outcome = outcomeOf(part);
  if (outcome === null) return `not run  ${part.name}`;
  const { status, durationMs, commit } = outcome;
  const log = status === "passed" ? "" : `: see ${join(part.folder, "log")}`;
  return `${status.padEnd(9)}${part.name} (${formatDuration(durationMs)}, ${commit})${log}`;
}

/** Runs the parts in order, whether or not they pass, and yields each when it has ended. */
export async function* runParts(
  parts: readonly Part[],
  commit: string,
  signal: AbortSignal,
): AsyncGenerator<Part> {
  // Forget all earlier outcomes first, so that they do not count when this run is resumed.
  for (const { folder } of parts) rmSync(folder, { recursive: true, force: true });
  for (const part of parts) {
    mkdirSync(part.folder, { recursive: true });
    const startMs = performance.now();
    const status = await runPart(part, signal);
    if (signal.aborted) return;
    const outcome: Outcome = { status, commit, durationMs: performance.now() - startMs };
    writeFileSync(join(part.folder, "outcome.json"), JSON.stringify(outcome));
    yield part;
  }
}

async function runPart({ command, folder }: Part, signal: AbortSignal): Promise<Outcome["status"]> {
  const log = openSync(join(folder, "log"), "a");
  // env(1) logs a program that is missing. The process group lets an interruption reach everything that the part starts.
  const child = spawn("env", command, { detached: true, stdio: ["ignore", log, log] });
  closeSync(log);
  try {
    const [code] = await once(child, "exit", { signal });
    if (code !== 0) return "failed";
    return /^skipped: /m.test(readFileSync(join(folder, "log"), "utf8")) ? "skipped" : "passed";
  } catch (error) {
    if (!signal.aborted) throw error;
    return "failed";
  } finally {
    // A failed part can also leave processes, which would slow down the later parts.
    if (child.pid !== undefined) await endGroup(child.pid);
  }
}

/** Gives the processes a minute to remove their clusters. */
async function endGroup(pid: number): Promise<void> {
  try {
    process.kill(-pid, "SIGINT");
    for (let polls = 0; polls < 600 && process.kill(-pid, 0); polls++) await sleep(100);
    process.kill(-pid, "SIGKILL");
  } catch {
    // `kill` throws when no process is left.
  }
}

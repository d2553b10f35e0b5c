import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { models } from "porcupine-ts";
import { drainDefaultMs } from "../../interfaces/timeouts.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { readSystem } from "../../systems/read-system.ts";
import { check } from "./soak/requirements.ts";

const afterDrainMs = 20_000;
const responseMs = 3000;
const edits = 5;

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

/** Measures how long the user of an application's system file waits. `baseline` is another checkout, whose run is timed too. */
export async function timeWaits(file: string, baseline?: string): Promise<void> {
  const { drainMs = drainDefaultMs } = readSystem(file, new Map(Object.entries(models))).timeouts;
  const folder = await mkdtemp(join(tmpdir(), "whitewater-bench-"));
  try {
    const times = await timeEdits(file, folder);
    check(
      `try --watch shows a changed request's response within ${seconds(responseMs)}: ${times.map(seconds).join(", ")}`,
      Math.max(...times) <= responseMs,
    );
    const own = await timeAfterLoad(projectRoot, { file, out: join(folder, "own") });
    const limitMs = drainMs + afterDrainMs;
    check(`a run ends within ${seconds(limitMs)} of its load: ${own.text}`, own.ms <= limitMs);
    if (baseline === undefined) return;
    const other = await timeAfterLoad(baseline, { file, out: join(folder, "baseline") });
    console.log(`${baseline}: ${other.text}`);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Edits a file that extends the given one. Any response counts, so the request fits every application. */
async function timeEdits(file: string, folder: string): Promise<number[]> {
  const edited = join(folder, "system.yaml");
  const save = (edit: number): Promise<void> => {
    const probe = { readOnly: true, http: `GET /?${edit}`, ok: `\${true}`, value: `edit-${edit}` };
    return writeFile(edited, JSON.stringify({ extends: resolve(file), operations: { probe } }));
  };
  await save(0);
  const command = start(projectRoot, ["try", edited, "--watch", "--out", join(folder, "try")]);
  const times: number[] = [];
  try {
    for (let edit = 1; edit <= edits; edit++) {
      await command.until("waiting for changes");
      const startMs = performance.now();
      await save(edit);
      await command.until(`ok "edit-${edit}"`);
      times.push(performance.now() - startMs);
    }
    return times;
  } finally {
    command.child.kill("SIGINT");
    await command.ended;
  }
}

async function timeAfterLoad(checkout: string, { file, out }: { file: string; out: string }) {
  const command = start(checkout, ["run", file, "--seed", "1", "--out", out]);
  await command.until("healing all faults");
  const startMs = performance.now();
  const [code] = await command.ended;
  const ms = performance.now() - startMs;
  return { ms, text: `${seconds(ms)}, with exit code ${code}` };
}

/** `until` consumes the command's output up to a text, and rejects if the command fails first. */
function start(checkout: string, args: readonly string[]) {
  const child = spawn(process.execPath, [join(checkout, "cluster/cli/whitewater.mjs"), ...args]);
  const ended = once(child, "close");
  let unread = "";
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (chunk) => {
      unread += chunk;
      child.emit("output");
    });
  async function until(text: string): Promise<void> {
    for (;;) {
      if ((child.exitCode ?? child.signalCode) !== null || /^error: /m.test(unread))
        throw new Error(`${args[0]} failed:\n${unread}`);
      if (unread.includes(text)) break;
      await Promise.race([once(child, "output"), ended]);
    }
    unread = unread.slice(unread.indexOf(text) + text.length);
  }
  return { child, ended, until };
}

import { existsSync } from "node:fs";
import {
  lstat,
  mkdir,
  readdir,
  readFile,
  readlink,
  realpath,
  rm,
  writeFile,
} from "node:fs/promises";
import { homedir } from "node:os";
import { isAbsolute, join } from "node:path";
import { sha256, systemEntries } from "./archived-system.ts";
import { checksFolder, storedCode } from "./stored-checks.ts";

// Repeating a run executes the code in its folder, so a folder from elsewhere needs the user's consent first.
// Each trusted folder has a record outside it, with its path and a hash of its system and custom checks. The path matters because
// a client program also loads files that the hash does not cover, such as a node_modules folder further up.

let pruned: Promise<void> | undefined;

/** Records that the code in this run folder may be executed. Without a writable home, the folder stays untrusted. */
export async function trustRun(runDir: string): Promise<void> {
  try {
    const { file, text } = await recordOf(runDir);
    await mkdir(recordsFolder(), { recursive: true, mode: 0o700 });
    pruned ??= pruneRecords().catch(() => undefined);
    await pruned;
    await writeFile(file, text);
  } catch {
    // The only consequence is a question, or the need for `--trust`, when the folder is run again.
  }
}

/** Whether the folder was written or confirmed on this machine, and its code is unchanged. */
export async function isTrustedRun(runDir: string): Promise<boolean> {
  try {
    const { file, text } = await recordOf(runDir);
    return (await readFile(file, "utf8")) === text;
  } catch {
    return false;
  }
}

function recordsFolder(): string {
  const state = process.env["XDG_STATE_HOME"] ?? "";
  const base = isAbsolute(state) ? state : join(homedir(), ".local", "state");
  return join(base, "whitewater", "trusted-runs");
}

async function recordOf(runDir: string): Promise<{ readonly file: string; readonly text: string }> {
  const folder = await realpath(runDir);
  const system = await hashEntries(folder, [...systemEntries, checksFolder]);
  const checks = storedCode(folder);
  const text = JSON.stringify({ folder, system, ...(checks.length > 0 && { checks }) });
  return { file: join(recordsFolder(), sha256(folder)), text };
}

async function hashEntries(folder: string, names: readonly string[]): Promise<string> {
  const entries: string[][] = [];
  for (const name of [...names].sort()) {
    const path = join(folder, name);
    const stats = await lstat(path).catch(() => null);
    if (stats?.isFile() === true) entries.push([name, "file", sha256(await readFile(path))]);
    else if (stats?.isSymbolicLink() === true) entries.push([name, "link", await readlink(path)]);
    else if (stats?.isDirectory() === true) {
      entries.push([name, "folder", await hashEntries(path, await readdir(path))]);
    }
  }
  return sha256(JSON.stringify(entries));
}

/** Removes the records of folders that no longer exist, so that nightly campaigns do not pile them up. */
async function pruneRecords(): Promise<void> {
  for (const name of await readdir(recordsFolder())) {
    const file = join(recordsFolder(), name);
    // Another process may be writing or removing this record.
    const record = await readFile(file, "utf8")
      .then(JSON.parse)
      .catch(() => null);
    if (record !== null && !existsSync(record.folder)) await rm(file, { force: true });
  }
}

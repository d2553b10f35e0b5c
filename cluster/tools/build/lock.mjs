import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

/** After this time, the process id in a lock probably belongs to another program. */
const holdMaxMs = 10 * 60_000;

/** Runs `work` when no other process holds the lock `file`. The lock of an interrupted process is taken over. */
export async function withLock(file, work) {
  mkdirSync(dirname(file), { recursive: true });
  while (!tryLock(file)) {
    if (isAbandoned(file)) rmSync(file, { force: true });
    else await sleep(100);
  }
  try {
    await work();
  } finally {
    rmSync(file, { force: true });
  }
}

function tryLock(file) {
  try {
    writeFileSync(file, String(process.pid), { flag: "wx" });
    return true;
  } catch (error) {
    if (error.code === "EEXIST") return false;
    throw error;
  }
}

function isAbandoned(file) {
  try {
    const { mtimeMs, size } = statSync(file);
    // A full disk leaves an empty lock.
    if (Date.now() - mtimeMs > (size === 0 ? 5000 : holdMaxMs)) return true;
    const holder = Number(readFileSync(file, "utf8"));
    // Signal 0 only tests that the process exists. In a new container, this process can have the id of the last one.
    process.kill(holder, 0);
    return holder === process.pid;
  } catch (error) {
    return error.code === "ESRCH";
  }
}

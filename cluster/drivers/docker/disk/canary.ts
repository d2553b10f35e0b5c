import { existsSync } from "node:fs";
import { open, readFile } from "node:fs/promises";

const tickMs = 100;

export type Canary = {
  /** The time that was in the file when it was opened; null if it is new. */
  readonly foundMs: number | null;
  /** Stops the updates, and waits for the one in progress. */
  pause(): Promise<void>;
  resume(): void;
  /** Writes the current time without fsync, and returns it. */
  write(): Promise<number>;
};

/**
 * A file that proves a power loss. It holds a token, which is synced once, and a time, which is updated without fsync. The time
 * that survives shows how far back unsynced writes were lost. It is overwritten in place, so it works on a full disk.
 */
export async function openCanary(path: string, token: string): Promise<Canary> {
  const isNew = !existsSync(path);
  const [foundToken, found] = isNew ? [token] : (await readFile(path, "utf8")).split(" ");
  if (foundToken !== token) throw new Error("the disk has lost a synced write of Whitewater");
  const file = await open(path, isNew ? "w" : "r+");
  let lastMs = 0;
  async function write(): Promise<number> {
    // Monotonic, and different from the previous write.
    const nowMs = Math.max(lastMs + 1, Number(process.hrtime.bigint() / 1_000_000n));
    lastMs = nowMs;
    await file.write(`${token} ${String(nowMs).padStart(16, "0")}`, 0);
    return nowMs;
  }
  await write();
  await file.sync();
  // A power loss before the first tick must also find an unsynced sector.
  await write();

  let timer: NodeJS.Timeout | undefined;
  let writing: Promise<unknown> | null = null;
  function resume(): void {
    clearInterval(timer);
    timer = setInterval(() => {
      // Errors are expected while the device has a fault.
      writing ??= write()
        .catch(() => undefined)
        .finally(() => {
          writing = null;
        });
    }, tickMs);
  }
  resume();
  return {
    foundMs: found === undefined ? null : Number(found),
    async pause() {
      clearInterval(timer);
      await writing;
    },
    resume,
    write,
  };
}

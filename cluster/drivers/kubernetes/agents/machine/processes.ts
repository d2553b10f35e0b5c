import { readFileSync, readlinkSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

/** Null if the process or the cgroup has vanished, which either may do at any time. */
export function unlessGone<Result>(work: () => Result): Result | null {
  try {
    return work();
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    if (["ENOENT", "ESRCH", "ENODEV"].includes(code)) return null;
    throw error;
  }
}

/** Empty if the file has vanished. */
export function readText(file: string): string {
  return unlessGone(() => readFileSync(file, "latin1")) ?? "";
}

/** In clock ticks since the boot. It distinguishes a process from a later one with the same pid. */
export function startTimeOf(pid: number): number | null {
  const stat = readText(`/proc/${pid}/stat`);
  return stat === "" ? null : Number(stat.slice(stat.lastIndexOf(")") + 2).split(" ")[19]);
}

export function oldestOf(pids: readonly number[]): number | null {
  const all = pids.map((pid) => ({ pid, at: startTimeOf(pid) ?? Infinity }));
  return all.sort((one, other) => one.at - other.at || one.pid - other.pid)[0]?.pid ?? null;
}

/** Null if the process has exited. */
export function namespaceOf(pid: number, kind: "net" | "pid"): string | null {
  try {
    return unlessGone(() => readlinkSync(`/proc/${pid}/ns/${kind}`));
  } catch (error) {
    // The kernel reports EACCES for a process that is reaped during the call.
    if (startTimeOf(pid) === null) return null;
    throw error;
  }
}

/** Whether a fault on this process could hit the machine. That also holds briefly while a runtime sets up a container. */
export function sharesMachine(pid: number): boolean {
  return (["net", "pid"] as const).some((kind) => namespaceOf(pid, kind) === namespaceOf(1, kind));
}

export function sendSignal(pid: number, signal: NodeJS.Signals): void {
  unlessGone(() => process.kill(pid, signal));
}

/** Polls with growing pauses. False if the time runs out. */
export async function until(isDone: () => boolean, withinMs: number): Promise<boolean> {
  const untilMs = performance.now() + withinMs;
  for (let pauseMs = 2; !isDone(); pauseMs = Math.min(pauseMs * 2, 50)) {
    if (performance.now() >= untilMs) return false;
    await sleep(pauseMs);
  }
  return true;
}

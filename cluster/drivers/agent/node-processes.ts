import { readdirSync, readlinkSync } from "node:fs";

/** Every process in the agent's process namespace. */
export function listProcesses(): number[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .map(Number);
}

/** Whether this is the agent or one of its children, which see the agent's files. Throws if the process has exited. */
export function isOurs(pid: number): boolean {
  return readlinkSync(`/proc/${pid}/ns/mnt`) === readlinkSync("/proc/self/ns/mnt");
}

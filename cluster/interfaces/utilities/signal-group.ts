/** Signals a detached child process and everything that it has started. */
export function signalGroup(pid: number, signal: string): void {
  try {
    process.kill(-pid, signal);
  } catch {
    // The whole group has already ended.
  }
}

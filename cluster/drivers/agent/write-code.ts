import { spawnSync } from "node:child_process";
import { readFileSync, writeSync } from "node:fs";
import { scaled } from "../../interfaces/timeout-scale.ts";

export type Patch = { readonly from: number; readonly code: Buffer };

/** The kernel requires a tracer, and the write as a tracer failed. */
export class TracerError extends Error {}

/**
 * Node cannot call ptrace, so Perl does. PTRACE_SEIZE sends no signal and interrupts no system call. The tracer's exit
 * detaches it, even if it is killed, and a stopped process stays stopped.
 */
const tracer = `
my ($pid, %patches) = @ARGV;
syscall(101, 0x4206, $pid + 0, 0, 0) == 0 or die "ptrace: $!\\n";
open(my $memory, "+<&=", 3) or die "open: $!\\n";
while (my ($from, $code) = each %patches) {
  sysseek($memory, $from, 0) && syswrite($memory, pack("H*", $code)) or die "write: $!\\n";
}`;

/** With cgroup v1, the attach blocks if the process was frozen after it stopped. */
const traceWithinMs = scaled(5_000);

/**
 * Returns a function that writes to read-only pages through `memory`, the open /proc/PID/mem. New kernels let only the
 * process's tracer do that (PROC_MEM_FORCE_PTRACE). Rewriting the first byte of the vDSO shows which kind this kernel is.
 */
export function codeWriter(
  pid: number,
  { memory, vdso }: { readonly memory: number; readonly vdso: number },
): (patches: readonly Patch[]) => void {
  const write = (patches: readonly Patch[]): void => {
    for (const { from, code } of patches) writeSync(memory, code, 0, code.length, from);
  };
  try {
    write([{ from: vdso, code: Buffer.of(0x7f) }]);
    return write;
  } catch (error) {
    // A process has at most one tracer. Throw now, so that the caller does not stop the process.
    if (!/^TracerPid:\s0$/m.test(readFileSync(`/proc/${pid}/status`, "latin1")))
      throw new TracerError("the process already has a tracer", { cause: error });
  }
  return (patches) => {
    const args = patches.flatMap(({ from, code }) => [String(from), code.toString("hex")]);
    const { status, error, stderr } = spawnSync("perl", ["-e", tracer, String(pid), ...args], {
      stdio: ["ignore", "ignore", "pipe", memory],
      timeout: traceWithinMs,
    });
    if (status === 0) return;
    const reason = String(error ?? stderr).trim();
    throw new TracerError(`cannot patch a process as its tracer (${reason})`);
  };
}

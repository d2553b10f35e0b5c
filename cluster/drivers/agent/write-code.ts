import { spawnSync } from "node:child_process";
import { readFileSync, writeSync } from "node:fs";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";
import { requireProcessor } from "./processors.ts";

// Clock faults on a third-party system replace the machine code with which a process reads the time. That code is mostly in the
// vDSO, a small library that the kernel maps into every process. This file writes the replacements into a running process.

/** Machine code, and the address at which to write it. `moveBy` turns an offset within an image into an address in the process. */
export type Patch = { readonly from: number; readonly code: Buffer };

export function moveBy(distance: number, patches: readonly Patch[]): Patch[] {
  return patches.map(({ from, code }) => ({ from: from + distance, code }));
}

/** The process is running, and another attempt to patch it will probably fail too. */
export class UnpatchableError extends Error {}

/**
 * Node cannot call ptrace, so Perl does. PTRACE_SEIZE sends no signal and interrupts no system call. The tracer's exit
 * detaches it, even if it is killed, and a stopped process stays stopped.
 */
const tracer = `
my ($ptrace, $pid, @patches) = @ARGV;
syscall($ptrace, 0x4206, $pid + 0, 0, 0) == 0 or die "ptrace: $!\\n";
open(my $memory, "+<&=", 3) or die "open: $!\\n";
while (my ($from, $code) = splice(@patches, 0, 2)) {
  sysseek($memory, $from, 0) && syswrite($memory, pack("H*", $code)) or die "write: $!\\n";
}`;

/** With cgroup v1, the attach blocks if the process was frozen after it stopped. */
const traceWithinMs = scaled(5_000);

/**
 * Returns a function that writes to read-only pages through `memory`, the open /proc/PID/mem. New kernels let only the
 * process's tracer do that (PROC_MEM_FORCE_PTRACE). Rewriting the first byte of the vDSO shows which kind this kernel is.
 * After each write to an executable page, the kernel flushes the instruction caches, as arm64 requires.
 */
export function codeWriter(
  pid: number,
  { memory, vdso }: { readonly memory: number; readonly vdso: number },
): (patches: readonly Patch[]) => void {
  const write = (patches: readonly Patch[]): void => {
    for (const { from, code } of patches) writeSync(memory, code, 0, code.length, from);
  };
  try {
    // Every ELF image starts with 0x7f, so this write changes nothing.
    write([{ from: vdso, code: Buffer.of(0x7f) }]);
    return write;
  } catch (error) {
    // A process has at most one tracer. Throw now, so that the caller does not stop the process.
    if (!/^TracerPid:\s0$/m.test(readFileSync(`/proc/${pid}/status`, "latin1")))
      throw new UnpatchableError("the process already has a tracer", { cause: error });
  }
  return (patches) => {
    const args = patches.flatMap(({ from, code }) => [String(from), code.toString("hex")]);
    const numbers = [requireProcessor().ptrace, pid].map(String);
    const { status, error, stderr } = spawnSync("perl", ["-e", tracer, ...numbers, ...args], {
      stdio: ["ignore", "ignore", "pipe", memory],
      timeout: traceWithinMs,
    });
    if (status === 0) return;
    const reason = String(error ?? stderr).trim();
    throw new UnpatchableError(`cannot patch a process as its tracer (${reason})`);
  };
}

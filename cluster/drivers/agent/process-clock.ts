import { closeSync, openSync, readdirSync, readFileSync, readSync, writeSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { arm64Patches, x64Patches } from "./clock-code.ts";
import { directCallPatches } from "./direct-calls.ts";
import { findMapping, readMappings, readMemory } from "./process-memory.ts";
import { requireProcessor } from "./processors.ts";
import { codeWriter, moveBy, UnpatchableError } from "./write-code.ts";

// Skews the clock of a third-party process for clock faults. It patches the vDSO, the library that the kernel maps into every
// process for reading the time. The patched functions add an offset, which `set` writes into the process's memory.

const isArm64 = process.arch === "arm64";
const offsetBytes = 8;

/** All threads stop within this time, unless the process is frozen. */
const stopWithinMs = 20;
const triesMax = 100;
const pause = new Int32Array(new SharedArrayBuffer(4));

/** The wall clock of one process, as long as it runs the same program. */
export class ProcessClock {
  readonly #memory: number;
  readonly #offsetAt: number;

  /** Throws if the clock cannot be patched, either temporarily or permanently. */
  constructor(pid: number) {
    requireProcessor();
    // The patch would reach the translator's vDSO, which the x86-64 program may never call.
    if (readMappings(pid).some(({ name }) => name.endsWith("/rosetta")))
      throw new UnpatchableError("the process runs under Rosetta");
    this.#memory = openSync(`/proc/${pid}/mem`, "r+");
    try {
      this.#offsetAt = findStackEnd(pid) - offsetBytes;
      const [elf, start] = readVdso(pid, this.#memory);
      const patches = moveBy(start, (isArm64 ? arm64Patches : x64Patches)(elf, this.#offsetAt));
      // A forked process inherits its parent's patch.
      if (patches.every(({ code }) => elf.includes(code))) return;
      if (this.read() !== 0) throw new Error("the end of the process's stack is in use");
      if (isArm64 && elf.includes(".gnu.hash"))
        patches.unshift(...directCallPatches(pid, this.#memory, this.#offsetAt));
      const write = codeWriter(pid, { memory: this.#memory, vdso: start });
      whileStopped(pid, [start, start + elf.length], () => write(patches));
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** False when the process has ended, or runs another program. */
  set(offsetMs: number): boolean {
    const seconds = Math.floor(offsetMs / 1000);
    const offset = Buffer.alloc(offsetBytes);
    offset.writeInt32LE(seconds);
    offset.writeInt32LE(Math.round((offsetMs - seconds * 1000) * 1000), 4);
    return writeSync(this.#memory, offset, 0, offsetBytes, this.#offsetAt) > 0;
  }

  /** The offset in milliseconds, read from the process's memory. Null in the cases where `set` returns false. */
  read(): number | null {
    const offset = Buffer.alloc(offsetBytes);
    if (readSync(this.#memory, offset, 0, offsetBytes, this.#offsetAt) === 0) return null;
    return offset.readInt32LE() * 1000 + offset.readInt32LE(4) / 1000;
  }

  close(): void {
    closeSync(this.#memory);
  }
}

/** Retries as the agent does, because a program on a busy machine may not stop in time. */
export async function patchClock(pid: number): Promise<ProcessClock> {
  for (let tries = 1; ; tries++) {
    try {
      return new ProcessClock(pid);
    } catch (error) {
      if (tries === triesMax) throw error;
      await sleep(20);
    }
  }
}

export function readVdso(pid: number, memory: number): readonly [elf: Buffer, start: number] {
  const vdso = readMappings(pid).find(({ name }) => name === "[vdso]");
  if (vdso === undefined) throw new Error("the kernel provides no vDSO");
  return [readMemory(memory, vdso), vdso.start];
}

/**
 * The kernel leaves the last 8 bytes of the stack unused, after the program's path. The offset is stored there because they
 * are writable: changing it needs neither a tracer nor a stop, and works on a frozen process. The name `[stack]` is no
 * guide, because glibc splits that mapping when it makes the stack executable.
 */
function findStackEnd(pid: number): number {
  const stack = findMapping(pid, "programPath");
  if (stack === undefined) throw new Error("the process has no stack");
  return stack.end;
}

/**
 * Calls `replace` while no thread of the process is in the vDSO, and throws otherwise. The whole vDSO counts, because a
 * thread in a helper function would return into replaced code.
 */
function whileStopped(
  pid: number,
  [from, to]: readonly [number, number],
  replace: () => void,
): void {
  const threads = (): string[] =>
    readdirSync(`/proc/${pid}/task`).map((thread) => `/proc/${pid}/task/${thread}`);
  const isStopped = (thread: string): boolean =>
    /\) [Tt] [^)]*$/.test(readFileSync(`${thread}/stat`, "latin1"));
  const wasStopped = threads().every(isStopped);
  process.kill(pid, "SIGSTOP");
  try {
    const untilMs = performance.now() + stopWithinMs;
    while (!threads().every(isStopped)) {
      if (performance.now() > untilMs) throw new Error("the process did not stop");
      Atomics.wait(pause, 0, 0, 1);
    }
    for (const thread of threads()) {
      const at = Number(readFileSync(`${thread}/syscall`, "latin1").trim().split(" ").at(-1));
      const isInside = at >= from && at < to;
      if (isInside || Number.isNaN(at)) throw new Error("the process is reading its clock");
    }
    replace();
  } finally {
    if (!wasStopped) process.kill(pid, "SIGCONT");
  }
}

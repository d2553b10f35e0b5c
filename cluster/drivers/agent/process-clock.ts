import { closeSync, openSync, readdirSync, readFileSync, readSync, writeSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { findFunction } from "./vdso.ts";
import { codeWriter } from "./write-code.ts";

/**
 * Replacements for the three vDSO functions that return the wall clock: a system call plus an offset. They work for all
 * programs, including those that a preloaded library cannot reach (Go, static binaries). x86-64 only. Each starts with
 * `loadOffset`, which puts the offset's seconds in the low half of rax, and its microseconds in the high half.
 */
const replacements = {
  __vdso_clock_gettime:
    "4889c2b8e40000000f0585c0753085ff752c4863ca48010e48c1ea204869d2e8030000" +
    "480356084881fa00ca9a3b7c0a4881ea00ca9a3b48ff0648895608c3",
  __vdso_gettimeofday:
    "4889c2b8600000000f0585c0752a4885ff74254863ca48010f48c1ea2048035708" +
    "4881fa40420f007c0a4881ea40420f0048ff0748895708c3",
  __vdso_time: "4863d0b8c90000000f054801d04885ff7403488907c3",
};

const offsetBytes = 8;
const programPathEntry = 31n; // AT_EXECFN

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
    this.#memory = openSync(`/proc/${pid}/mem`, "r+");
    try {
      this.#offsetAt = findStackEnd(pid) - offsetBytes;
      const [elf, start] = readVdso(pid, this.#memory);
      const patches = Object.entries(replacements).map(([name, body]) => {
        const code = Buffer.concat([loadOffset(this.#offsetAt), Buffer.from(body, "hex")]);
        return { code, from: start + findFunction(elf, name, code.length) };
      });
      // A forked process inherits its parent's patch.
      if (patches.every(({ code }) => elf.includes(code))) return;
      if (this.read() !== 0) throw new Error("the end of the process's stack is in use");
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
  const elf = Buffer.alloc(vdso.end - vdso.start);
  readSync(memory, elf, 0, elf.length, vdso.start);
  return [elf, vdso.start];
}

/**
 * The kernel leaves the last 8 bytes of the stack unused, after the program's path. The offset is stored there because they
 * are writable: changing it needs neither a tracer nor a stop, and works on a frozen process. The name `[stack]` is no
 * guide, because glibc splits that mapping when it makes the stack executable.
 */
function findStackEnd(pid: number): number {
  const words = new BigUint64Array(Uint8Array.from(readFileSync(`/proc/${pid}/auxv`)).buffer);
  const path = Number(words.find((_, at) => at % 2 === 1 && words[at - 1] === programPathEntry));
  const stack = readMappings(pid).find(({ start, end }) => start <= path && path < end);
  if (stack === undefined) throw new Error("the process has no stack");
  return stack.end;
}

function readMappings(pid: number) {
  const lines = readFileSync(`/proc/${pid}/maps`, "utf8").trim().split("\n");
  return lines.map((line) => {
    const [start, end, ...rest] = line.split(/[- ]+/);
    return { start: Number(`0x${start}`), end: Number(`0x${end}`), name: rest.at(-1) };
  });
}

/** The instruction `movabs rax, [address]`. */
function loadOffset(address: number): Buffer {
  return Buffer.concat([
    Buffer.of(0x48, 0xa1),
    Buffer.from(BigUint64Array.of(BigInt(address)).buffer),
  ]);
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

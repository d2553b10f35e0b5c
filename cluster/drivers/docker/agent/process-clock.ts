import { closeSync, openSync, readdirSync, readFileSync, readSync, writeSync } from "node:fs";
import { findFunction } from "./vdso.ts";

/**
 * Replacements for the three vDSO functions that return the wall clock: a system call plus an offset. They work for all
 * programs, including those that a preloaded library cannot reach (Go, static binaries). x86-64 only. The offset follows the
 * code, as seconds and nano- or microseconds. `time` has no room for that, so its offset is in its code.
 */
const lies = [
  {
    name: "__vdso_clock_gettime",
    code:
      "b8e40000000f0585c0753085ff752c488b0d2a00000048010e488b0d2800000048034e08" +
      "4881f900ca9a3b7c0a4881e900ca9a3b48ff0648894e08c3",
    offsetAt: 64,
    perMs: 1e6,
  },
  {
    name: "__vdso_gettimeofday",
    code:
      "b8600000000f0585c075314885ff742c488b0d2900000048010f488b0d2700000048034f08" +
      "4881f940420f007c0a4881e940420f0048ff0748894f08c3",
    offsetAt: 64,
    perMs: 1e3,
  },
  {
    name: "__vdso_time",
    code: "b8c90000000f054805000000004885ff7403488907c3",
    offsetAt: 9,
    perMs: null,
  },
].map((lie) => ({ ...lie, code: Buffer.from(lie.code, "hex") }));

type Lie = (typeof lies)[number] & { readonly from: number };

/** All threads stop within this time, unless the process is frozen. */
const stopWithinMs = 20;
const pause = new Int32Array(new SharedArrayBuffer(4));

/** The wall clock of one process, as long as it runs the same program. */
export class ProcessClock {
  readonly #memory: number;
  readonly #lies: readonly Lie[];

  /** Throws if the clock cannot be patched, either temporarily or permanently. */
  constructor(pid: number) {
    this.#memory = openSync(`/proc/${pid}/mem`, "r+");
    try {
      const [elf, start] = readVdso(pid, this.#memory);
      this.#lies = lies.map((lie) => ({
        ...lie,
        from: start + findFunction(elf, lie.name, sizeOf(lie)),
      }));
      // A forked process inherits its parent's patch.
      const isTurned = this.#lies.every(({ code, from }) => isAt(elf, code, from - start));
      if (!isTurned) whileStopped(pid, [start, start + elf.length], () => this.#replace());
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** False when the process has ended, or runs another program. */
  set(offsetMs: number): boolean {
    const seconds = Math.floor(offsetMs / 1000);
    return this.#lies.every(({ from, offsetAt, perMs }) => {
      const offset = Buffer.alloc(perMs === null ? 4 : 16);
      if (perMs === null) offset.writeInt32LE(seconds);
      else {
        offset.writeBigInt64LE(BigInt(seconds));
        offset.writeBigInt64LE(BigInt(Math.round((offsetMs - seconds * 1000) * perMs)), 8);
      }
      return writeSync(this.#memory, offset, 0, offset.length, from + offsetAt) > 0;
    });
  }

  /** The offset in milliseconds, read from the process's memory. Null in the cases where `set` returns false. */
  read(): number | null {
    const [{ from, offsetAt }] = this.#lies as [Lie];
    const offset = Buffer.alloc(16);
    if (readSync(this.#memory, offset, 0, 16, from + offsetAt) === 0) return null;
    return Number(offset.readBigInt64LE()) * 1000 + Number(offset.readBigInt64LE(8)) / 1e6;
  }

  close(): void {
    closeSync(this.#memory);
  }

  #replace(): void {
    for (const lie of this.#lies) {
      const whole = Buffer.alloc(sizeOf(lie));
      lie.code.copy(whole);
      writeSync(this.#memory, whole, 0, whole.length, lie.from);
    }
  }
}

export function readVdso(pid: number, memory: number): readonly [elf: Buffer, start: number] {
  const maps = readFileSync(`/proc/${pid}/maps`, "utf8");
  const [start, end] = (/^([0-9a-f]+-[0-9a-f]+) [^\n]*\[vdso\]$/m.exec(maps)?.[1] ?? "")
    .split("-")
    .map((address) => Number.parseInt(address, 16));
  if (start === undefined || end === undefined) throw new Error("the kernel provides no vDSO");
  const elf = Buffer.alloc(end - start);
  readSync(memory, elf, 0, elf.length, start);
  return [elf, start];
}

/** The bytes that a replacement takes, including its offset. */
function sizeOf({ code, offsetAt, perMs }: (typeof lies)[number]): number {
  return perMs === null ? code.length : offsetAt + 16;
}

/** Compares the code, ignoring the offset that is embedded in `time`. */
function isAt(elf: Buffer, code: Buffer, at: number): boolean {
  return code.compare(elf, at, at + 9, 0, 9) === 0;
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

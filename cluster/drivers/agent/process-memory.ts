import { readFileSync, readSync } from "node:fs";

// Reads the memory of another process through /proc, so that a clock fault can find the code to patch.

export type Mapping = {
  readonly start: number;
  readonly end: number;
  /** Such as `r-xp`. */
  readonly access: string;
  readonly name: string;
};

/** AT_PHDR, AT_BASE and AT_EXECFN in the auxiliary vector. */
const entries = { program: 3n, loader: 7n, programPath: 31n } as const;

export function readMappings(pid: number): Mapping[] {
  const lines = readFileSync(`/proc/${pid}/maps`, "utf8").trim().split("\n");
  return lines.map((line) => {
    const [range = "", access = "", ...rest] = line.split(/ +/);
    const [start = 0, end = 0] = range.split("-").map((hex) => Number(`0x${hex}`));
    return { start, end, access, name: rest.slice(3).join(" ") };
  });
}

/** Where the kernel put the headers of the program or its loader, or the program's path. */
export function findMapping(pid: number, entry: keyof typeof entries): Mapping | undefined {
  const words = new BigUint64Array(Uint8Array.from(readFileSync(`/proc/${pid}/auxv`)).buffer);
  const address = Number(words.find((_, at) => at % 2 === 1 && words[at - 1] === entries[entry]));
  return readMappings(pid).find(({ start, end }) => start <= address && address < end);
}

/** `memory` is the open /proc/PID/mem. */
export function readMemory(memory: number, { start, end }: Mapping): Buffer {
  const bytes = Buffer.alloc(end - start);
  readSync(memory, bytes, 0, bytes.length, start);
  return bytes;
}

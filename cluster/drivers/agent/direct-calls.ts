import { divertCalls } from "./clock-code.ts";
import { findMapping, type Mapping, readMappings, readMemory } from "./process-memory.ts";
import { loadedSegments } from "./vdso.ts";
import { moveBy, type Patch } from "./write-code.ts";

// A clock fault patches the vDSO, the kernel's library through which programs read the time. On new arm64 kernels, it has only
// a GNU hash table. musl 1.2.5 cannot read that table, and old versions of Go look up a wrong hash. Both then make the system
// call themselves, so the fault must also patch their own code.

/** The two hashes of `__kernel_clock_gettime` in the data of a Go program. */
const goHashes = { wrong: "75ec350d18a3436e", right: "25d70c0bfd41a9df" };

/** Patches for the code of an arm64 process that may not have found the vDSO. Large programs rarely need to be read. */
export function directCallPatches(pid: number, memory: number, offsetAt: number): Patch[] {
  const [program, loader] = [findMapping(pid, "program"), findMapping(pid, "loader")];
  if (program === undefined) throw new Error("the process has no program");
  const mappings = readMappings(pid);
  const partsOf = (file: Mapping, wanted: string): Mapping[] =>
    mappings.filter(({ name, access }) => name === file.name && access.includes(wanted));
  const data = partsOf(program, "w").map((part) => readMemory(memory, part));
  const has = (hex: string): boolean => data.some((bytes) => bytes.includes(hex, 0, "hex"));
  const files = loader?.name.includes("musl") ? [loader] : [];
  if (has(goHashes.wrong) || (loader === undefined && !has(goHashes.right))) files.push(program);

  return files.flatMap((file) => {
    const segments = loadedSegments(readMemory(memory, { ...file, end: file.start + 4096 }));
    const base = file.start - (segments[0]?.from ?? 0);
    const ends = segments.map(({ from, size }) => base + from + size);
    return partsOf(file, "x").flatMap((part) => {
      const end = ends.findLast((at) => at > part.start && at <= part.end) ?? part.end;
      const text = readMemory(memory, part);
      // A static glibc finds the vDSO.
      if (!has(goHashes.wrong) && text.includes("GLIBC_TUNABLES")) return [];
      return moveBy(part.start, divertCalls(text, end - part.start, offsetAt));
    });
  });
}

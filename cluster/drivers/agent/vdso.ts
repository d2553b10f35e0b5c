// Finds the functions that a clock fault replaces. They are in the vDSO, the library that the kernel maps into every process
// for reading the time. It is a 64-bit ELF image whose addresses equal its file offsets, and the numbers are offsets of ELF
// fields.

type Range = { readonly from: number; readonly size: number };

const dynamicSymbols = 11; // SHT_DYNSYM
const loaded = 1; // PT_LOAD
const unwindIndex = 0x6474e550; // PT_GNU_EH_FRAME
/** Version 1, with 32-bit values and table entries that are relative to the index. */
const unwindIndexFormat = 0x3b031b01;
/** An optional `endbr64`, an optional empty stack frame, and a near or short `jmp`, in hex. */
const onlyJump = /^(?:f30f1efa)?(?:554889e55d)?(?:e9(?<near>.{8})|eb(?<short>..))/;

/**
 * The offset of the code that implements an exported function on x86-64. Throws unless `needed` bytes can be
 * overwritten there. Some kernels, such as that of Ubuntu 22.04, export only a jump to the implementation.
 */
export function findFunction(elf: Buffer, name: string, needed: number): number {
  const symbol = findSymbol(elf, name);
  const { from, size } = symbol.size >= needed ? symbol : (followJump(elf, symbol) ?? symbol);
  if (size >= needed) return from;
  throw new Error(`${name} in the kernel's vDSO has ${size} bytes, and ${needed} are needed`);
}

/**
 * The offset of the image's last `needed` bytes. They are executable, but belong to no segment. They are padding or, if the
 * last page is nearly full, the last section headers, which loaders do not read.
 */
export function findSpareBytes(elf: Buffer, needed: number): number {
  const from = elf.length - needed;
  if (loadedSegments(elf).every((segment) => segment.from + segment.size <= from)) return from;
  throw new Error(`the kernel's vDSO has fewer than ${needed} spare bytes`);
}

/** The addresses that any ELF image occupies in memory, in ascending order. */
export function loadedSegments(elf: Buffer): Range[] {
  const word = (at: number): number => Number(elf.readBigUInt64LE(at));
  return findSegments(elf, loaded).map((at) => ({ from: word(at + 16), size: word(at + 40) }));
}

function findSegments(elf: Buffer, type: number): number[] {
  const first = Number(elf.readBigUInt64LE(32));
  const headers = Array.from({ length: elf.readUInt16LE(56) }, (_, at) => first + at * 56);
  return headers.filter((header) => elf.readUInt32LE(header) === type);
}

export function findSymbol(elf: Buffer, wanted: string): Range {
  const word = (at: number): number => Number(elf.readBigUInt64LE(at));
  const sections = Array.from({ length: elf.readUInt16LE(60) }, (_, at) => word(40) + at * 64);
  const table = sections.find((header) => elf.readUInt32LE(header + 4) === dynamicSymbols);
  if (table === undefined) throw new Error("the kernel's vDSO has no symbol table");
  const names = word((sections[elf.readUInt32LE(table + 40)] ?? 0) + 24);
  for (let at = word(table + 24); at < word(table + 24) + word(table + 32); at += 24) {
    const name = names + elf.readUInt32LE(at);
    if (elf.toString("latin1", name, elf.indexOf(0, name)) !== wanted) continue;
    return { from: word(at + 8), size: word(at + 16) };
  }
  throw new Error(`the kernel's vDSO has no ${wanted}`);
}

/** The target takes the same arguments, because no instruction before the jump changes them. */
function followJump(elf: Buffer, { from, size }: Range): Range | null {
  const jump = onlyJump.exec(elf.toString("hex", from, from + size));
  if (jump === null) return null;
  const next = from + jump[0].length / 2;
  const isNear = jump.groups?.["near"] !== undefined;
  return functionAt(elf, next + (isNear ? elf.readInt32LE(next - 4) : elf.readInt8(next - 1)));
}

/** A local function has no symbol, but the unwind tables give its size. Null if no function starts there. */
function functionAt(elf: Buffer, from: number): Range | null {
  const [segment] = findSegments(elf, unwindIndex);
  if (segment === undefined) return null;
  const index = Number(elf.readBigUInt64LE(segment + 8));
  if (elf.readUInt32LE(index) !== unwindIndexFormat) return null;
  const entries = Array.from(
    { length: elf.readUInt32LE(index + 8) },
    (_, at) => index + 12 + at * 8,
  );
  const entry = entries.find((at) => index + elf.readInt32LE(at) === from);
  if (entry === undefined) return null;
  // A frame description holds its length, a reference, the function's start and the function's size.
  const description = index + elf.readInt32LE(entry + 4);
  const start = description + 8 + elf.readInt32LE(description + 8);
  return start === from ? { from, size: elf.readUInt32LE(description + 12) } : null;
}

/** The parts of WebAssembly's binary format that patching needs: https://webassembly.github.io/spec/core/binary */

export const op = {
  block: 0x02,
  loop: 0x03,
  if: 0x04,
  end: 0x0b,
  branch: 0x0c,
  branchTable: 0x0e,
  return: 0x0f,
  call: 0x10,
  localGet: 0x20,
  localSet: 0x21,
  localTee: 0x22,
  globalGet: 0x23,
  globalSet: 0x24,
  load: 0x28,
  store64: 0x37,
  noResult: 0x40,
  const: 0x41,
  const64: 0x42,
  floatConst: 0x43,
  floatConst64: 0x44,
  isZero: 0x45,
  isBelow: 0x49,
  isAbove: 0x4b,
  add: 0x6a,
  subtract: 0x6b,
  and: 0x71,
  wrap: 0xa7,
  extended: 0xfc,
} as const;

/** How many numbers follow each opcode, or -1 if that is not fixed or not known. */
const operandCounts = new Int8Array(256)
  .fill(-1)
  .fill(0, 0x45, 0xc5)
  .fill(1, op.localGet, op.globalSet + 1)
  .fill(2, op.load, 0x3f);
for (const code of [0x00, 0x01, 0x05, op.end, op.return, 0x1a, 0x1b]) operandCounts[code] = 0;
for (const code of [2, 3, 4, 0x0c, 0x0d, 0x10, 0x3f, 0x40, 0x41, 0x42]) operandCounts[code] = 1;
operandCounts[0x11] = 2;
/** The same after `op.extended`: eight conversions, and then the instructions for ranges of memory. */
const extendedCounts = [0, 0, 0, 0, 0, 0, 0, 0, 2, 1, 2, 1];

/** LEB128 with a clear sign bit, so that it is valid for both signed and unsigned numbers. */
export function encode(value: number): number[] {
  return value < 0x40 ? [value] : [0x80 | (value % 0x80), ...encode(Math.floor(value / 0x80))];
}

export class Reader {
  readonly bytes: Buffer;
  at = 0;

  constructor(bytes: Buffer) {
    this.bytes = bytes;
  }

  get rest(): Buffer {
    return this.bytes.subarray(this.at);
  }

  byte(): number {
    const byte = this.bytes[this.at++];
    if (byte === undefined) throw new Error("a section is truncated");
    return byte;
  }

  number(): number {
    const byte = this.byte();
    return byte < 0x80 ? byte : byte - 0x80 + 0x80 * this.number();
  }

  /** Reads a length, and that many bytes. */
  sized(): Buffer {
    const length = this.number();
    this.at += length;
    return this.bytes.subarray(this.at - length, this.at);
  }

  /** Skips two bytes if they come next, and returns whether they did. */
  accept(code: number, operand: number): boolean {
    if (this.bytes[this.at] !== code || this.bytes[this.at + 1] !== operand) return false;
    this.at += 2;
    return true;
  }

  /** Returns false for an instruction that it does not know. */
  skipOperands(code: number): boolean {
    if (code === op.floatConst || code === op.floatConst64) {
      this.at += code === op.floatConst ? 4 : 8;
      return true;
    }
    const count = (code === op.extended ? extendedCounts[this.byte()] : operandCounts[code]) ?? -1;
    for (let left = count; left > 0;) if (this.byte() < 0x80) left--;
    return count >= 0;
  }
}

/** Replaces the bytes from `from` up to `to`. */
export type Edit = { readonly from: number; readonly to: number; readonly code: readonly number[] };

/** Returns the edited bytes after their length. The edits must be in order. */
export function applyEdits(bytes: Buffer, edits: readonly Edit[]): Buffer {
  const size = edits.reduce(
    (sum, { from, to, code }) => sum + code.length + from - to,
    bytes.length,
  );
  const prefix = encode(size);
  const result = Buffer.allocUnsafe(prefix.length + size);
  result.set(prefix);
  let [read, written] = [0, prefix.length];
  for (const { from, to, code } of edits) {
    // The pieces are so short that a call of `copy` would cost more.
    while (read < from) result[written++] = bytes[read++] as number;
    for (const byte of code) result[written++] = byte;
    read = to;
  }
  bytes.copy(result, written, read);
  return result;
}

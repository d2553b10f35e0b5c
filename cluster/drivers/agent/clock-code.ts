import { findFunction, findSpareBytes, findSymbol } from "./vdso.ts";
import { type Patch, UnpatchableError } from "./write-code.ts";

// The machine code of clock faults. The vDSO is a library that the kernel maps into every process, and a patch is code to write.
// These replacements for its wall clock functions make a system call and add an offset. They work for all programs,
// including those that a preloaded library cannot reach (Go, static binaries). The offset is the 64-bit word at `offsetAt`,
// with the seconds in its low half and the microseconds in its high half. A patch's position is relative to the given image.

/** Each expects the offset in rax. */
const x64Functions = {
  __vdso_clock_gettime:
    "4889c2b8e40000000f0585c0753085ff752c4863ca48010e48c1ea204869d2e8030000" +
    "480356084881fa00ca9a3b7c0a4881ea00ca9a3b48ff0648895608c3",
  __vdso_gettimeofday:
    "4889c2b8600000000f0585c0752a4885ff74254863ca48010f48c1ea2048035708" +
    "4881fa40420f007c0a4881ea40420f0048ff0748895708c3",
  __vdso_time: "4863d0b8c90000000f054801d04885ff7403488907c3",
};

export function x64Patches(elf: Buffer, offsetAt: number): Patch[] {
  const loadOffset = Buffer.concat([Buffer.of(0x48, 0xa1), address(offsetAt)]); // movabs rax, [offsetAt]
  return Object.entries(x64Functions).map(([name, body]) => {
    const code = Buffer.concat([loadOffset, Buffer.from(body, "hex")]);
    return { code, from: findFunction(elf, name, code.length) };
  });
}

const selectClockGettime = 0xd2800e28; // mov x8, 113
const systemCall = 0xd4000001; // svc 0

/** Each continues with `addOffset`. arm64 has no `time`: glibc reads the coarse clock instead. */
const arm64Functions = {
  __kernel_clock_gettime: [
    0x2a0003e2, // mov w2, w0
    selectClockGettime,
    systemCall,
    0xb5000220, // cbnz x0, done
    0x7100145f, // cmp w2, CLOCK_REALTIME_COARSE
    0x7a401844, // ccmp w2, CLOCK_REALTIME, 4, ne
    0x540001c1, // b.ne done
    0x52807d07, // mov w7, 1000
    0x52994006, // mov w6, 1e9 & 0xffff
    0x72a77346, // movk w6, 1e9 >> 16, lsl 16
  ],
  __kernel_gettimeofday: [
    0xaa0003e2, // mov x2, x0
    0xd2801528, // mov x8, 169
    systemCall,
    0xb5000200, // cbnz x0, done
    0xaa0203e1, // mov x1, x2
    0xb40001c1, // cbz x1, done
    0x52800027, // mov w7, 1
    0x52884806, // mov w6, 1e6 & 0xffff
    0x72a001e6, // movk w6, 1e6 >> 16, lsl 16
  ],
};

/** x1 points to the time, whose fraction has x6 units per second and x7 per microsecond. `offsetAt` follows the code. */
const addOffset = [
  0x58000163, // ldr x3, done + 4
  0xf9400063, // ldr x3, [x3]
  0xa9401424, // ldp x4, x5, [x1]
  0x8b23c084, // add x4, x4, w3, sxtw
  0xd360fc63, // lsr x3, x3, 32
  0x9b071465, // madd x5, x3, x7, x5
  0xeb0600a6, // subs x6, x5, x6
  0x9a8520c5, // csel x5, x6, x5, hs
  0x9a843484, // cinc x4, x4, hs
  0xa9001424, // stp x4, x5, [x1]
  0xd65f03c0, // done: ret
];

const landingPad = 0xd503245f; // bti c
const [jump, call] = [0x14000000, 0x94000000]; // b, bl
const branchBytesMax = 2 ** 27;
/** A system call preserves x2 to x7, x30 and the flags. These instructions push and pop them. */
const save = [0xa9bc0fe2, 0xa90117e4, 0xa9021fe6, 0xd53b4202, 0xa9037be2];
const restore = [0xa9437be2, 0xd51b4202, 0xa9421fe6, 0xa94117e4, 0xa8c40fe2];

/**
 * An exported function may be a single jump, and no unwind tables give the size of its target. The replacements therefore go
 * to the end of the vDSO, and are written before the jumps to them. They never store the return address, so it needs no signature.
 */
export function arm64Patches(elf: Buffer, offsetAt: number): Patch[] {
  let used = 0;
  return Object.entries(arm64Functions).flatMap(([name, body]) => {
    const code = arm64Function(body, offsetAt);
    used += code.length;
    const target = findSpareBytes(elf, used);
    const { from, size } = findSymbol(elf, name);
    // A function of one instruction has no landing pad, so its kernel does not require one.
    const entry = size > 4 ? [landingPad] : [];
    entry.push(branch(jump, from + entry.length * 4, target));
    return [
      { from: target, code },
      { from, code: instructions(entry) },
    ];
  });
}

/**
 * Diverts each `clock_gettime` system call in arm64 code to the rest of its last page, after the `used` bytes. The vDSO is
 * too far away for a jump, and Go must not get a signal there unless it made the call itself.
 */
export function divertCalls(text: Buffer, used: number, offsetAt: number): Patch[] {
  const sites = findCalls(text.subarray(0, used));
  if (sites.length === 0) return [];
  const code = arm64Function(arm64Functions.__kernel_clock_gettime, offsetAt);
  const shared = text.length - code.length;
  const stubBytes = (save.length + restore.length + 2) * 4;
  const stubs = sites.flatMap((site, nth) => {
    const from = shared - (nth + 1) * stubBytes;
    if (from < used || text.length - site > branchBytesMax)
      throw new UnpatchableError("the program's code has no room for a patch");
    const there = branch(call, from + save.length * 4, shared);
    const back = branch(jump, from + stubBytes - 4, site + 4);
    return [
      { from, code: instructions([...save, there, ...restore, back]) },
      { from: site, code: instructions([branch(jump, site, from)]) },
    ];
  });
  return [{ from: shared, code }, ...stubs];
}

function findCalls(text: Buffer): number[] {
  const select = instructions([selectClockGettime]);
  // A compiler may put moves of the arguments in between, but neither a branch nor a change of x8.
  const isBetween = (word: number): boolean => ((word >> 26) & 7) !== 5 && (word & 31) !== 8;
  const sites: number[] = [];
  for (let from = text.indexOf(select); from >= 0; from = text.indexOf(select, from + 1)) {
    for (let at = from + 4; from % 4 === 0 && at + 4 <= text.length; at += 4) {
      if (text.readUInt32LE(at) === systemCall) sites.push(at);
      if (!isBetween(text.readUInt32LE(at))) break;
    }
  }
  return sites;
}

function arm64Function(body: readonly number[], offsetAt: number): Buffer {
  return Buffer.concat([instructions([...body, ...addOffset]), address(offsetAt)]);
}

function branch(kind: number, from: number, to: number): number {
  return kind + (((to - from) / 4) & 0x3ffffff);
}

function instructions(words: readonly number[]): Buffer {
  return Buffer.from(Uint32Array.from(words).buffer);
}

function address(value: number): Buffer {
  return Buffer.from(BigUint64Array.of(BigInt(value)).buffer);
}

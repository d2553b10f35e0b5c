import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import t from "tap";
import { arm64Patches, divertCalls } from "./clock-code.ts";
import { patchClock, readVdso } from "./process-clock.ts";
import { findFunction } from "./vdso.ts";
import { codeWriter } from "./write-code.ts";

const name = "__vdso_clock_gettime";
const [exported, local] = [0x700, 0x690];

/** A vDSO with one exported function, whose code is given in hex, and one local function. */
function image(code: string, { localSize = 100, hasUnwindTables = true } = {}): Buffer {
  const elf = Buffer.alloc(0x1000);
  const [segments, sections, symbols, names, index, frame] = [
    64, 0x100, 0x200, 0x300, 0x400, 0x500,
  ];
  const put = (at: number, ...values: number[]): void => {
    for (const [nth, value] of values.entries()) elf.writeInt32LE(value, at + nth * 4);
  };
  put(32, segments, 0, sections);
  put(56, hasUnwindTables ? 1 : 0, 2);
  put(segments, 0x6474e550, 0, index);
  put(sections, 0, 11, 0, 0, 0, 0, symbols, 0, 48, 0, 1);
  put(sections + 64 + 24, names);
  put(symbols + 24, 1, 0, exported, 0, code.length / 2);
  elf.write(name, names + 1);
  put(index, 0x3b031b01, 0, 1, local - index, frame - index);
  put(frame + 8, local - (frame + 8), localSize);
  elf.write(code, exported, "hex");
  return elf;
}

function nearJump(from: number, to: number): string {
  const code = Buffer.from([0xe9, 0, 0, 0, 0]);
  code.writeInt32LE(to - from - code.length, 1);
  return code.toString("hex");
}

t.test("a function with enough room is patched in place", async (t) => {
  t.equal(findFunction(image("90".repeat(80)), name, 80), exported);
});

t.test("a function that is only a jump is patched at its target", async (t) => {
  for (const prologue of ["", "f30f1efa", "554889e55d", "f30f1efa554889e55d"]) {
    const code = prologue + nearJump(exported + prologue.length / 2, local);
    t.equal(findFunction(image(code), name, 80), local, code);
  }
  t.equal(findFunction(image("eb8e"), name, 80), local, "a short jump");
});

t.test("code that may belong to another function is never overwritten", async (t) => {
  const jump = nearJump(exported, local);
  for (const [what, elf] of Object.entries({
    "a small function": image("31c0c3"),
    "a small target": image(jump, { localSize: 79 }),
    "a target of unknown size": image(jump, { hasUnwindTables: false }),
    "a jump into a function": image(nearJump(exported, local + 4)),
    "a jump out of the image": image(nearJump(exported, -0x4000)),
    "a jump after a changed argument": image(`31f6${nearJump(exported + 2, local)}`),
  })) {
    t.throws(() => findFunction(elf, name, 80), /80 are needed/, what);
  }
  t.throws(
    () => findFunction(image(jump), "__vdso_time", 22),
    /has no __vdso_time/,
    "a missing function",
  );
});

/** Two adjacent functions of `size` bytes, in a segment that ends at `end`. */
function arm64Image(size: number, end = 0x800): Buffer {
  const elf = image("");
  elf.writeUInt32LE(1, 64);
  elf.writeUInt32LE(end, 64 + 40);
  for (const [nth, suffix] of ["clock_gettime", "gettimeofday"].entries()) {
    elf.write(`__kernel_${suffix}`, 0x300 + nth * 32);
    for (const [field, value] of [nth * 32, exported + nth * size, size].entries())
      elf.writeUInt32LE(value, 0x200 + nth * 24 + field * 8);
  }
  return elf;
}

t.test(
  "on arm64, each function jumps to spare bytes, after a landing pad if one fits",
  async (t) => {
    for (const size of [4, 8, 400]) {
      const elf = arm64Image(size);
      for (const { from, code } of arm64Patches(elf, 0xffff_0000_fff8)) code.copy(elf, from);

      for (const [nth, systemCall] of [113, 169].entries()) {
        const entry = exported + nth * size;
        const hasPad = elf.readUInt32LE(entry) === 0xd503245f;
        const jump = hasPad ? entry + 4 : entry;
        const target = jump + (elf.readUInt32LE(jump) - 0x14000000) * 4;
        t.same(
          [hasPad, target >= 0x800, elf.readUInt16LE(target + 4) >> 5],
          [size > 4, true, systemCall],
        );
      }
    }
    t.throws(() => arm64Patches(arm64Image(8, 0xf80), 0), /spare bytes/, "a full image");
  },
);

t.test("on arm64, only the system call clock_gettime is diverted, and it returns", async (t) => {
  const [select, selectOther, move, ret, svc] = [
    0xd2800e28, 0xd2801528, 0xaa1303e1, 0xd65f03c0, 0xd4000001,
  ];
  const program = [[], [move], [selectOther], [ret]].flatMap((between) => [
    select,
    ...between,
    svc,
  ]);
  const words = new Uint32Array(1024);
  words.set(program);
  const text = Buffer.from(words.buffer);
  t.throws(() => divertCalls(text, 4000, 0), /no room/);

  for (const { from, code } of divertCalls(text, program.length * 4, 0)) code.copy(text, from);

  const follow = (at: number): number => at + ((text.readInt32LE(at * 4) << 6) >> 6);
  const changed = [...program.keys()].filter((at) => words[at] !== program[at]);
  t.same(changed, [1, 4]);
  for (const site of changed) {
    t.equal(words[follow(follow(site) + 5) + 2], svc);
    t.equal(follow(follow(site) + 11), site + 1);
  }
});

const isSupported = process.platform === "linux" && process.arch === "x64";
const skip = isSupported ? false : "needs Linux on x86-64";

t.test("the clock of a real process changes when its vDSO exports jumps", { skip }, async (t) => {
  const script = "process.stdin.on('data', () => process.stdout.write(String(Date.now())))";
  const child = spawn(process.execPath, ["-e", script], { stdio: ["pipe", "pipe", "inherit"] });
  t.teardown(() => void child.kill("SIGKILL"));
  const hoursAhead = async (): Promise<number> => {
    child.stdin.write("?");
    const [printed] = await once(child.stdout, "data");
    return Math.round((Number(String(printed)) - Date.now()) / 3_600_000);
  };
  await hoursAhead();
  const pid = child.pid ?? 0;
  const memory = openSync(`/proc/${pid}/mem`, "r+");
  const [elf, start] = readVdso(pid, memory);
  // Points each symbol at a jump in the padding at the end of the image.
  for (const [nth, wanted] of [name, "__vdso_gettimeofday"].entries()) {
    const [jump, target] = [elf.length - 8 * (nth + 1), findFunction(elf, wanted, 80)];
    elf.write(nearJump(jump, target), jump, "hex");
    for (let at = 0; at < target; at += 8) {
      if (elf.readBigUInt64LE(at) !== BigInt(target) || elf[at - 4] !== 0x12) continue;
      elf.writeBigUInt64LE(BigInt(jump), at);
      elf.writeBigUInt64LE(5n, at + 8);
    }
  }
  codeWriter(pid, { memory, vdso: start })([{ from: start, code: elf }]);
  closeSync(memory);

  const clock = await patchClock(pid);
  t.teardown(() => clock.close());
  clock.set(5 * 3_600_000);

  t.equal(await hoursAhead(), 5);
});

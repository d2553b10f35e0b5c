/**
 * Adds the exports, hooks and counters of `go-runtime.ts` to a Go WebAssembly binary, so that the simulator can preempt
 * goroutines and charge virtual time. A step is a call or a round of a loop. A position is a jump target within a function.
 */

import { editJumps } from "./go-jumps.ts";
import { addedHooks, firstHookCode, goroutine, hooks, stepsPerSlice } from "./go-runtime.ts";
import { applyEdits, type Edit, encode, op, Reader } from "./wasm-binary.ts";

const headerBytes = 8;
const sectionIds = { globals: 6, exports: 7, code: 10 };
const exportKinds = { function: 0, global: 3 };
const globals = { stackPointer: 0, goroutine: 2 };
const functionNamesId = 1;
/** The definitions of a mutable global that starts at 0. */
const [global32, global64] = [
  [0x7f, 1, op.const, 0, op.end],
  [0x7e, 1, op.const64, 0, op.end],
];
const atomicReads = /^sync_atomic\.((Add|Load|Swap|CompareAndSwap)(Int|Uint)\d+|LoadPointer)$/;

/** The indexes of the functions that added code calls, and of the added globals. */
type Indexes = Record<"exit" | "moreStack" | "empty" | "steps" | "mustYield" | "pc", number>;

/** `module` is the compiled form of `bytes`. Returns null for other languages, and for a binary without names. */
export function patchGo(bytes: Buffer, module: WebAssembly.Module): Buffer<ArrayBuffer> | null {
  const names = functionNames(module);
  const find = (wanted: string): number => names.indexOf(wanted);
  if (find("wasm_pc_f_loop") === -1) return null;
  const sections: [id: number, content: Buffer][] = [];
  for (const reader = new Reader(bytes.subarray(headerBytes)); reader.rest.length > 0;) {
    sections.push([reader.number(), reader.sized()]);
  }
  const imports = WebAssembly.Module.imports(module);
  const exit = imports.findIndex(({ name }) => name === "proc_exit");
  // Go has so few globals that their count is one byte.
  const steps = new Map(sections).get(sectionIds.globals)?.[0] ?? 0;
  const [mustYield, pc] = [steps + 1, steps + 2];
  const moreStack = find("runtime.morestack_noctxt");
  const empty = find("runtime.publicationBarrier") - imports.length;
  const indexes = { exit, moreStack, empty, steps, mustYield, pc };
  const exported = [
    ...exportsOf("global", {
      sp: globals.stackPointer,
      g: globals.goroutine,
      steps,
      mustYield,
      pc,
    }),
    // `badmcall` is in every binary, reads no arguments, and raises a fatal error.
    ...exportsOf("function", { dispatch: find("wasm_pc_f_loop"), abort: find("runtime.badmcall") }),
  ];
  const parts = [bytes.subarray(0, headerBytes)];
  for (let [id, section] of sections) {
    const reader = new Reader(section);
    if (id === sectionIds.globals) section = append(reader, [global32, global32, global64]);
    if (id === sectionIds.exports) section = append(reader, exported);
    if (id === sectionIds.code) section = patchCode(reader, names.slice(imports.length), indexes);
    parts.push(Buffer.from([id, ...encode(section.length)]), section);
  }
  return Buffer.concat(parts);
}

function functionNames(module: WebAssembly.Module): string[] {
  const names: string[] = [];
  const [section = new ArrayBuffer(0)] = WebAssembly.Module.customSections(module, "name");
  for (const reader = new Reader(Buffer.from(section)); reader.rest.length > 0;) {
    const [id, list] = [reader.number(), new Reader(reader.sized())];
    if (id !== functionNamesId) continue;
    for (let left = list.number(); left > 0; left--) {
      names[list.number()] = list.sized().toString();
    }
  }
  return names;
}

function exportsOf(kind: keyof typeof exportKinds, indexes: Record<string, number>): number[][] {
  return Object.entries(indexes)
    .filter(([, index]) => index !== -1)
    .map(([name, index]) => {
      const text = Buffer.from(`go.${name}`);
      return [text.length, ...text, exportKinds[kind], ...encode(index)];
    });
}

function append(section: Reader, entries: readonly number[][]): Buffer {
  const count = section.number() + entries.length;
  return Buffer.concat([Buffer.from(encode(count)), section.rest, Buffer.from(entries.flat())]);
}

function patchCode(section: Reader, names: readonly string[], indexes: Indexes): Buffer {
  const { steps, exit, pc } = indexes;
  const addSteps = [op.globalGet, steps, op.add, op.globalSet, steps];
  const countCall = [...isStart, ...addSteps];
  const isDue = [op.globalGet, steps, op.const, ...encode(stepsPerSlice), op.isAbove];
  const countLoop = [op.const, 1, ...addSteps, ...isDue, op.if, op.noResult, op.const64];
  const endSlice = [op.globalSet, pc, ...callHook(addedHooks.slice, exit), op.end];
  const count = section.number();
  const parts: Buffer[] = [Buffer.from(encode(count))];
  for (let index = 0; index < count; index++) {
    const [reader, name = ""] = [new Reader(section.sized()), names[index]];
    // The instructions follow the local variables, which are pairs of a count and a type.
    for (let left = 2 * reader.number(); left > 0; left--) reader.number();
    const edits = [insertion(reader, hookCode(name, exit))];
    // Only a few functions in assembly start differently. They have no position as their parameter.
    if (reader.accept(op.globalGet, globals.stackPointer) && reader.accept(op.localSet, 1)) {
      const start = counterOf(index);
      edits.push(insertion(reader, countCall));
      if (atomicReads.test(name)) edits.push(...yieldAfterRead(reader, name, indexes));
      else edits.push(...editJumps(reader, (at) => countLoop.concat(encode(start + at), endSlice)));
    }
    parts.push(applyEdits(reader.bytes, edits));
  }
  return Buffer.concat(parts);
}

/** Go also calls a function to continue it. The parameter is then the position, which is 0 only at the start. */
const isStart = [op.localGet, 0, op.isZero];

function hookCode(name: string, exit: number): number[] {
  const index = hooks.findIndex(({ functions }) => functions.includes(name));
  if (index === -1) return [];
  const call = callHook(firstHookCode + index, exit);
  if (hooks[index]?.replaces) return [...call, ...moveStack(op.add), op.const, 0, op.return];
  return [...isStart, op.if, op.noResult, ...call, op.end];
}

/**
 * An atomic read only jumps to its implementation, so it has no stack check at which Go could preempt it. If asked to, it now
 * continues as an empty function whose stack check has failed. Go then decides whether a switch is safe.
 */
function yieldAfterRead(reader: Reader, name: string, indexes: Indexes): Edit[] {
  const { mustYield, moreStack, empty, exit } = indexes;
  if (moreStack < 0 || empty < 0) return [];
  if (!reader.accept(op.const, 0) || reader.byte() !== op.call) return [];
  reader.number();
  const stack = [op.globalGet, globals.stackPointer];
  // The implementation returns 1 if it panicked. The parameter is free to hold that.
  const code: number[] = [
    op.localTee,
    0,
    op.localGet,
    0,
    op.isZero,
    op.globalGet,
    mustYield,
    op.and,
  ];
  if (name.endsWith("Pointer")) {
    // The garbage collector cannot see the result meanwhile. Nil and the type in an `atomic.Value` are safe,
    // because they have lower addresses than the heap.
    const belowHeap = [op.globalGet, globals.goroutine, op.wrap, op.load, 2, goroutine.thread];
    code.push(...stack, op.load, 2, 8, ...belowHeap, op.isBelow, op.and);
  }
  code.push(op.if, op.noResult, ...callHook(addedHooks.yield, exit));
  // The read's own return address is still in memory, and that of the stack check goes below it.
  code.push(...moveStack(op.subtract), ...moveStack(op.subtract));
  code.push(...stack, op.const64, ...encode(counterOf(empty)), op.store64, 3, 0);
  code.push(op.const, 0, op.call, ...encode(moreStack), op.return, op.end);
  return [insertion(reader, code)];
}

/** Go's program counter for the start of a function, whose index does not count imports. The low bits are the position. */
function counterOf(index: number): number {
  return (0x1000 + index) * 2 ** 16;
}

function insertion({ at }: Reader, code: number[]): Edit {
  return { from: at, to: at, code };
}

function callHook(code: number, exit: number): number[] {
  return [op.const, ...encode(code), op.call, ...encode(exit)];
}

/** Moves the stack pointer by the size of a return address. */
function moveStack(operation: number): number[] {
  const { stackPointer } = globals;
  return [op.globalGet, stackPointer, op.const, 8, operation, op.globalSet, stackPointer];
}

/** Adds the exports and hooks of `go-runtime.ts` to a Go binary: https://webassembly.github.io/spec/core/binary */

import { firstHookCode, hooks } from "./go-runtime.ts";

const headerBytes = 8;
const sectionIds = { exports: 7, code: 10 };
const exportKinds = { function: 0, global: 3 };
const globals = { stackPointer: 0, goroutine: 2 };
const functionNamesId = 1;
const op = {
  if: 0x04,
  end: 0x0b,
  return: 0x0f,
  call: 0x10,
  localGet: 0x20,
  globalGet: 0x23,
  globalSet: 0x24,
  noResult: 0x40,
  const: 0x41,
  isZero: 0x45,
  add: 0x6a,
};

/** `module` is the compiled form of `bytes`. Returns null for other languages, and for a binary without names. */
export function patchGo(bytes: Buffer, module: WebAssembly.Module): Buffer<ArrayBuffer> | null {
  const names = functionNames(module);
  const dispatch = [...names].find(([, name]) => name === "wasm_pc_f_loop")?.[0];
  if (dispatch === undefined) return null;
  const imports = WebAssembly.Module.imports(module);
  const exit = imports.findIndex(({ name }) => name === "proc_exit");
  const hookOf = (index: number): number[] => hookCode(names.get(imports.length + index), exit);
  const parts = [bytes.subarray(0, headerBytes)];
  for (const reader = new Reader(bytes.subarray(headerBytes)); reader.rest.length > 0; ) {
    const id = reader.number();
    let section = reader.sized();
    if (id === sectionIds.exports) section = addExports(new Reader(section), dispatch);
    if (id === sectionIds.code) section = prependCode(new Reader(section), hookOf);
    parts.push(Buffer.from([id, ...encode(section.length)]), section);
  }
  return Buffer.concat(parts);
}

function functionNames(module: WebAssembly.Module): Map<number, string> {
  const names = new Map<number, string>();
  const [section = new ArrayBuffer(0)] = WebAssembly.Module.customSections(module, "name");
  for (const reader = new Reader(Buffer.from(section)); reader.rest.length > 0; ) {
    const [id, list] = [reader.number(), new Reader(reader.sized())];
    if (id !== functionNamesId) continue;
    for (let left = list.number(); left > 0; left--) {
      names.set(list.number(), list.sized().toString());
    }
  }
  return names;
}

function addExports(section: Reader, dispatch: number): Buffer {
  const entry = (name: string, kind: number, index: number): Buffer =>
    Buffer.from([name.length, ...Buffer.from(name), kind, ...encode(index)]);
  const added = [
    entry("go.sp", exportKinds.global, globals.stackPointer),
    entry("go.g", exportKinds.global, globals.goroutine),
    entry("go.dispatch", exportKinds.function, dispatch),
  ];
  const count = section.number() + added.length;
  return Buffer.concat([Buffer.from(encode(count)), section.rest, ...added]);
}

function prependCode(section: Reader, codeOf: (index: number) => number[]): Buffer {
  const count = section.number();
  const parts: Buffer[] = [Buffer.from(encode(count))];
  for (let index = 0; index < count; index++) {
    const body = section.sized();
    const reader = new Reader(body);
    // The instructions follow the local variables, which are pairs of a count and a type.
    for (let left = 2 * reader.number(); left > 0; left--) reader.number();
    const locals = body.subarray(0, -reader.rest.length);
    const code = codeOf(index);
    parts.push(
      Buffer.from([...encode(body.length + code.length), ...locals, ...code]),
      reader.rest,
    );
  }
  return Buffer.concat(parts);
}

function hookCode(name: string | undefined, exit: number): number[] {
  const index = hooks.findIndex(({ functions }) => functions.includes(name ?? ""));
  if (index === -1) return [];
  const call = [op.const, ...encode(firstHookCode + index), op.call, ...encode(exit)];
  if (hooks[index]?.replaces) {
    const { stackPointer } = globals;
    const pop = [op.globalGet, stackPointer, op.const, 8, op.add, op.globalSet, stackPointer];
    return [...call, ...pop, op.const, 0, op.return];
  }
  // Go also calls a function to continue it. The parameter is then the position, which is 0 only at the start.
  return [op.localGet, 0, op.isZero, op.if, op.noResult, ...call, op.end];
}

/** LEB128 with a clear sign bit, so that it is valid for both signed and unsigned numbers. */
function encode(value: number): number[] {
  return value < 0x40 ? [value] : [0x80 | (value % 0x80), ...encode(value >>> 7)];
}

class Reader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get rest(): Buffer {
    return this.#bytes.subarray(this.#at);
  }

  number(): number {
    const byte = this.#bytes[this.#at++];
    if (byte === undefined) throw new Error("a section is truncated");
    return byte < 0x80 ? byte : byte - 0x80 + 0x80 * this.number();
  }

  /** Reads a length, and that many bytes. */
  sized(): Buffer {
    const length = this.number();
    this.#at += length;
    return this.#bytes.subarray(this.#at - length, this.#at);
  }
}

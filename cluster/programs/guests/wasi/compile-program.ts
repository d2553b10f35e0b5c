import { InputError } from "../../../interfaces/errors.ts";
import { patchGo } from "./patch-go.ts";
import { type Program, wasiModule } from "./wasi-process.ts";

/** Throws an `InputError` if the file is not a WASI command. */
export function compileProgram(file: string, bytes: Buffer): Program {
  const module = compile(file, bytes as Buffer<ArrayBuffer>);
  const patched = patchGo(bytes, module);
  if (patched === null) return { module, isGo: false };
  return { module: new WebAssembly.Module(patched), isGo: true };
}

function compile(file: string, bytes: Buffer<ArrayBuffer>): WebAssembly.Module {
  const wrong = (why: string): InputError =>
    new InputError(
      `${file} is not a program for WASI preview 1: ${why}. Build it with GOOS=wasip1, or for the target wasm32-wasip1`,
    );
  let module: WebAssembly.Module;
  try {
    module = new WebAssembly.Module(bytes);
  } catch (error) {
    throw error instanceof WebAssembly.CompileError ? wrong(error.message) : error;
  }
  for (const { module: from, name, kind } of WebAssembly.Module.imports(module)) {
    if (from !== wasiModule || kind !== "function") throw wrong(`it imports ${from}.${name}`);
  }
  const exported = WebAssembly.Module.exports(module).map(({ name }) => name);
  for (const name of ["_start", "memory"]) {
    if (!exported.includes(name)) throw wrong(`it does not export ${name}`);
  }
  return module;
}

import { InputError } from "../../../interfaces/errors.ts";
import { patchGo } from "./patch-go.ts";
import { type Program, wasiModule } from "./wasi-process.ts";

/** Throws an `InputError` if the file is not a WASI command. */
export function compileProgram(file: string, bytes: Buffer): Program {
  try {
    const module = new WebAssembly.Module(bytes as Buffer<ArrayBuffer>);
    assertCommand(module);
    // This also fails for a damaged name section, which the compiler ignores.
    const patched = patchGo(bytes, module);
    if (patched === null) return { module, isGo: false };
    return { module: new WebAssembly.Module(patched), isGo: true };
  } catch (error) {
    throw new InputError(
      `${file} is not a program for WASI preview 1: ${(error as Error).message}. Build it with GOOS=wasip1, or for the target wasm32-wasip1`,
    );
  }
}

function assertCommand(module: WebAssembly.Module): void {
  for (const { module: from, name, kind } of WebAssembly.Module.imports(module)) {
    if (from !== wasiModule || kind !== "function") throw new Error(`it imports ${from}.${name}`);
  }
  const exported = WebAssembly.Module.exports(module).map(({ name }) => name);
  for (const name of ["_start", "memory"]) {
    if (!exported.includes(name)) throw new Error(`it does not export ${name}`);
  }
}

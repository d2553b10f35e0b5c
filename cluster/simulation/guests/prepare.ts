import { hash, randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, readFile, realpath, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { ClusterError, InputError } from "../../interfaces/errors.ts";
import type { Prepared } from "./guest.ts";
import { bundle, NeedsNode, typeScript } from "./javascript/bundle.ts";
import { assertExecutable, isForNode } from "./native/executable.ts";
import { buildGo, isGoSource } from "./wasi/build-go.ts";
import { compileProgram } from "./wasi/compile-program.ts";

/** Go's linker starts the build information of every executable with this. */
const goMark = "\xff Go buildinf:";

/** Chooses how to run a program, and builds it in `cacheDir`. Throws an `InputError` if it cannot run at all. */
export async function prepare(bin: string, cacheDir: string): Promise<Prepared> {
  const file = await locate(bin);
  if (isGoSource(file)) return prepareGo(bin, cacheDir);
  if (file.endsWith(".wasm")) {
    compileProgram(bin, await readFile(file));
    return describe("wasi", file);
  }
  if (!isForNode(file)) {
    const prepared = await prepareNative(bin, cacheDir);
    const isGo = (await readFile(file)).includes(goMark, 0, "latin1");
    const whyNative = "it is a compiled Go program; name its source folder to get replay";
    return isGo ? { ...prepared, whyNative } : prepared;
  }
  try {
    return await describe("javascript", await store(cacheDir, await bundle(file, "simulator")));
  } catch (error) {
    if (!(error instanceof NeedsNode)) throw error;
    return prepareNative(bin, cacheDir, `it cannot be bundled (${error.message})`);
  }
}

/** Prepares a program to run as real processes. */
export async function prepareNative(
  bin: string,
  cacheDir: string,
  whyNative?: string,
): Promise<Prepared> {
  let file = await locate(bin);
  if (file.endsWith(".wasm")) {
    const why = whyNative === undefined ? "" : ` (${whyNative})`;
    throw new InputError(`${bin} cannot run as real processes${why}. Pass a native executable.`);
  }
  if (isGoSource(file)) file = await store(cacheDir, await buildGo(bin, "native"), ".bin");
  else if (!isForNode(file)) assertExecutable(file);
  else if (typeScript.test(file)) file = await store(cacheDir, await bundle(file, "node"));
  return { ...(await describe("native", file)), ...(whyNative !== undefined && { whyNative }) };
}

async function prepareGo(bin: string, cacheDir: string): Promise<Prepared> {
  try {
    return await describe("wasi", await store(cacheDir, await buildGo(bin, "wasi"), ".wasm"));
  } catch (error) {
    const lacksGo = error instanceof ClusterError && error.code === "E_GO";
    if (!(lacksGo || error instanceof InputError)) throw error;
    // The compiler's first complaint is enough.
    return prepareNative(bin, cacheDir, error.message.split(/\n\s*/, 2).join(" "));
  }
}

async function locate(bin: string): Promise<string> {
  if (existsSync(bin)) return realpath(bin);
  throw new InputError(`the program ${bin} does not exist. Check the path, or build it first.`);
}

async function describe(kind: Prepared["kind"], file: string): Promise<Prepared> {
  return { kind, file, hash: hash("sha256", await readFile(file)) };
}

async function store(
  cacheDir: string,
  content: string | Buffer,
  extension = ".cjs",
): Promise<string> {
  const file = join(cacheDir, `${hash("sha256", content).slice(0, 16)}${extension}`);
  // Another process may be reading or writing the same bundle.
  const part = `${file}.${randomUUID()}`;
  await mkdir(cacheDir, { recursive: true });
  await writeFile(part, content, { mode: 0o755 });
  await rename(part, file);
  return realpath(file);
}

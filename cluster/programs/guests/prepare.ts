import { createHash, randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, readFile, realpath, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { InputError } from "../../interfaces/errors.ts";
import type { Prepared } from "./guest.ts";
import { bundle, typeScript } from "./javascript/bundle.ts";
import { assertExecutable, isForNode } from "./native/executable.ts";

/** Chooses how to run a program, and builds it in `cacheDir`. Throws an `InputError` if it cannot run at all. */
export async function prepare(bin: string, cacheDir: string): Promise<Prepared> {
  const file = await locate(bin);
  if (!isForNode(file)) return prepareNative(bin, cacheDir);
  return describe("javascript", await store(cacheDir, await bundle(file, "simulator")));
}

/** Prepares a program to run as real processes. */
export async function prepareNative(
  bin: string,
  cacheDir: string,
  whyNative?: string,
): Promise<Prepared> {
  let file = await locate(bin);
  if (!isForNode(file)) assertExecutable(file);
  else if (typeScript.test(file)) file = await store(cacheDir, await bundle(file, "node"));
  return { ...(await describe("native", file)), ...(whyNative !== undefined && { whyNative }) };
}

async function locate(bin: string): Promise<string> {
  if (existsSync(bin)) return realpath(bin);
  throw new InputError(`the program ${bin} does not exist. Check the path, or build it first.`);
}

async function describe(kind: Prepared["kind"], file: string): Promise<Prepared> {
  return { kind, file, hash: hashOf(await readFile(file)) };
}

async function store(cacheDir: string, script: string): Promise<string> {
  const file = join(cacheDir, `${hashOf(script).slice(0, 16)}.cjs`);
  // Another process may be reading or writing the same bundle.
  const part = `${file}.${randomUUID()}`;
  await mkdir(cacheDir, { recursive: true });
  await writeFile(part, script);
  await rename(part, file);
  return realpath(file);
}

function hashOf(content: string | Buffer): string {
  return createHash("sha256").update(content).digest("hex");
}

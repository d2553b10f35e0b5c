import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { extname, parse } from "node:path";

/** The extension of this file: sources import sources, the build imports the build. */
const extension = extname(import.meta.url);

/**
 * Loads custom modules that users add next to the built-in ones without listing them. `fileOf` returns the path of a name's
 * module within the folder, without its extension.
 */
export async function loadOwn<Module>(
  folder: URL,
  fileOf: (name: string) => string,
  ours: readonly { readonly name: string }[],
): Promise<Module[]> {
  const listed = new Set(ours.map(({ name }) => name));
  const names = (await readdir(folder)).map((entry) => parse(entry).name).sort();
  const files = names
    .filter((name) => !listed.has(name) && !name.endsWith(".test"))
    .map((name) => new URL(`${fileOf(name)}${extension}`, folder));
  return Promise.all(files.filter((file) => existsSync(file)).map((file) => import(file.href)));
}

import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { threadId } from "node:worker_threads";

const cache = fileURLToPath(new URL("../node_modules/.cache/typescript/", import.meta.url));
mkdirSync(cache, { recursive: true });
/** A map triples the size of a module, so it is added only if Node would read it. */
const sourcemap = process.sourceMapsEnabled && "inline";

/** Node calls this for each import. Sources name each other in full, so they need no look-up on disk. */
export function resolve(specifier, context, next) {
  const isSource = /^\.\.?\/.*\.tsx?$/.test(specifier) && context.parentURL?.endsWith(".ts");
  if (!isSource) return next(specifier, context);
  return { url: new URL(specifier, context.parentURL).href, shortCircuit: true };
}

/** Node calls this for each imported module. */
export function load(url, context, next) {
  if (!/^file:.*\.tsx?$/.test(url)) return next(url, context);
  const text = readFileSync(fileURLToPath(url), "utf8");
  const file = `${cache}${createHash("sha256").update(`${sourcemap} ${url}`).update(text).digest("hex")}.js`;
  const source = read(file) ?? strip(url, text, file);
  return { format: "module", source, shortCircuit: true };
}

function read(file) {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return null;
  }
}

export function stripOptions(sourcefile) {
  const loader = sourcefile.endsWith("x") ? "tsx" : "ts";
  return { loader, target: "node26", jsx: "automatic", jsxImportSource: "preact", sourcefile };
}

function strip(url, text, file) {
  const { transformSync } = createRequire(import.meta.url)("esbuild");
  const { code } = transformSync(text, { ...stripOptions(fileURLToPath(url)), sourcemap });
  // Tests run in parallel, so write the file atomically.
  const draft = `${file}.${process.pid}.${threadId}`;
  writeFileSync(draft, code);
  renameSync(draft, file);
  return code;
}

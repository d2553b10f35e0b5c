import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

const cache = fileURLToPath(new URL("../node_modules/.cache/typescript/", import.meta.url));
mkdirSync(cache, { recursive: true });

/** Node calls this for each imported module. */
export async function load(url, context, next) {
  if (!/^file:.*\.tsx?$/.test(url)) return await next(url, context);
  const text = readFileSync(fileURLToPath(url), "utf8");
  const file = `${cache}${createHash("sha256").update(url).update(text).digest("hex")}.js`;
  const source = read(file) ?? (await strip(url, text, file));
  return { format: "module", source, shortCircuit: true };
}

function read(file) {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return null;
  }
}

async function strip(url, text, file) {
  const { transform } = await import("esbuild");
  const { code } = await transform(text, {
    loader: url.endsWith("x") ? "tsx" : "ts",
    target: "node20",
    jsx: "automatic",
    jsxImportSource: "preact",
    sourcefile: fileURLToPath(url),
    sourcemap: "inline",
  });
  // Tests run in parallel, so write the file atomically.
  writeFileSync(`${file}.${process.pid}`, code);
  renameSync(`${file}.${process.pid}`, file);
  return code;
}

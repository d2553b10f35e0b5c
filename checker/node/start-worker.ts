import { createRequire, getCompileCacheDir } from "node:module";
import { fileURLToPath } from "node:url";
import { Worker } from "node:worker_threads";

const heapBytesMin = 64 * 2 ** 20;

/** By module: the bundle that a thread runs when this package runs from source. */
const packed = new Map<string, URL>();

/** Starts a worker thread, with a heap limit, for a module in this folder (named without its extension). */
export function startWorker(module: string, workerData: unknown, heapBytes: number): Worker {
  const maxOldGenerationSizeMb = Math.ceil(Math.max(heapBytesMin, heapBytes) / 2 ** 20);
  const resourceLimits = { maxOldGenerationSizeMb };
  const isSource = import.meta.url.endsWith(".ts");
  const code = isSource
    ? packed.getOrInsertComputed(module, packSource)
    : new URL(`./${module}.js`, import.meta.url);
  // A thread inherits a compile cache only through its environment.
  const cache = getCompileCacheDir();
  const env = { ...(cache !== undefined && { NODE_COMPILE_CACHE: cache }), ...process.env };
  // The thread does not need this process's flags for loading TypeScript.
  return new Worker(code, { workerData, resourceLimits, env, execArgv: [] });
}

/** In a checkout, bundles the module into one file, because a TypeScript loader per thread takes ten times as long. */
function packSource(module: string): URL {
  const { buildSync } = createRequire(import.meta.url)("esbuild");
  const { outputFiles } = buildSync({
    entryPoints: [fileURLToPath(new URL(`./${module}.ts`, import.meta.url))],
    absWorkingDir: fileURLToPath(new URL(".", import.meta.url)),
    bundle: true,
    platform: "node",
    format: "esm",
    write: false,
  });
  const text = Buffer.from(outputFiles[0].contents).toString("base64");
  return new URL(`data:text/javascript;base64,${text}`);
}

import { Worker, type WorkerOptions } from "node:worker_threads";

/** Starts a thread for the module `name`, without its extension, that lies next to the module at `url`. */
export function startWorker(name: string, url: string, options: WorkerOptions): Worker {
  // Only a checkout runs from the sources, with the loader of the tests.
  const isSource = url.endsWith(".ts");
  const loader = new URL("../../../.ci/typescript.mjs", import.meta.url);
  const main = new URL(`./${name}.${isSource ? "ts" : "js"}`, url);
  return new Worker(main, {
    ...options,
    execArgv: isSource ? [`--import=${loader}`] : [],
  });
}

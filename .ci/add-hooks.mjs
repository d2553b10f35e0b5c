// `register` runs hooks on another thread, and its messages take longer than the imports themselves. Node 20 has no public
// alternative, so the test runner passes `--expose-internals`, and the hooks wrap the methods of Node's own loader.
import { createRequire, register } from "node:module";

const isExposed =
  process.version.startsWith("v20.") && process.execArgv.includes("--expose-internals");
const internals = isExposed ? createRequire(import.meta.url)("internal/modules/esm/loader") : {};
const loader = internals.getOrInitializeCascadedLoader?.();

/** Like `register`, for the hooks `resolve` and `load`. Hooks that build on each other must all be added this way. */
export async function addHooks(url) {
  if (loader === undefined) return register(url);
  const { resolve, load } = await import(url);
  if (resolve !== undefined) {
    const next = loader.resolve.bind(loader);
    loader.resolve = (specifier, parentURL, attributes) =>
      resolve(`${specifier}`, { parentURL }, (name) => next(name, parentURL, attributes));
  }
  if (load !== undefined) {
    const next = loader.load.bind(loader);
    loader.load = async (responseURL, context) => ({
      responseURL,
      ...(await load(responseURL, context, next)),
    });
  }
}

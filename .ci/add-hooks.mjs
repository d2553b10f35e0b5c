import module from "node:module";

/**
 * Adds the hooks `resolve` and `load` that the module at `url` exports. They must be synchronous.
 * Node.js 20 has only `register`, which runs them on another thread, where `next` returns a promise.
 */
export async function addHooks(url) {
  if (module.registerHooks === undefined) module.register(url);
  else module.registerHooks(await import(url));
}

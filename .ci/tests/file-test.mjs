// Replaces "tap" in a batch. The default export is the subtest of the current file, so its hooks and timeout apply to it alone.
import { loadTap } from "./uncaught-errors.mjs";

const root = loadTap();
const fileTimeoutMs = 420_000;

let current = root;

export { current as default };

/** Resolves when all tests that `load` declares have finished. */
export async function runFile(name, load) {
  // A simulated test may wait long for the CPU. The runner ends it, or a slow test, if it is stuck.
  const timeout = /\.(slow|sim\.e2e)\./.test(name) ? 0 : fileTimeoutMs;
  await root.test(name, { timeout }, async (t) => {
    current = t;
    await load();
  });
}

// Replaces "tap" in a batch. The default export is the subtest of the current file, so its hooks and timeout apply to it alone.
import { loadTap } from "./uncaught-errors.mjs";

const root = loadTap();
const fileTimeoutMs = 420_000;

let current = root;

export { current as default };

/** Resolves when all tests that `load` declares have finished. */
export async function runFile(name, load) {
  // The runner ends a slow test that is stuck.
  const timeout = name.includes(".slow.") ? 0 : fileTimeoutMs;
  await root.test(name, { timeout }, async (t) => {
    current = t;
    await load();
  });
}

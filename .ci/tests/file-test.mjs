// Replaces "tap" in a batch. The default export is the subtest of the current file, so its hooks and timeout apply to it alone.
import root from "tap";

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

// Node also reports unhandled rejections here.
process.on("uncaughtException", (error) => {
  let running = root;
  while (running.activeSubtests.size > 0) [running] = running.activeSubtests;
  process.exitCode = 1;
  running.threw(error instanceof Error ? error : new Error(String(error)));
});

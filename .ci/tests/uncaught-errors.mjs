// tap follows every promise with async hooks, to find the test that caused an uncaught error. That costs a tenth
// of the CPU time. Tests run one at a time here, so the running test can take the error instead.
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);

/** Replaces the class of the package "async-hook-domain". tap gives each test one, with the function that fails the test. */
class Domain {
  constructor(onerror) {
    this.onerror = onerror;
  }

  destroy() {}
}

/** Loads tap and returns its root test. An uncaught error or an unhandled rejection fails the test that is running. */
export function loadTap() {
  const core = createRequire(require.resolve("tap")).resolve("@tapjs/core");
  const id = createRequire(core).resolve("async-hook-domain");
  require.cache[id] = { id, loaded: true, exports: { Domain } };
  const root = require("tap").t;
  for (const event of ["uncaughtException", "unhandledRejection"]) {
    process.on(event, (error) => {
      // After the last test, tap would only print a comment.
      if (root.results !== undefined) process.exitCode = 1;
      innermost(root).hookDomain.onerror(error, event);
    });
  }
  return root;
}

function innermost(test) {
  const [subtest] = test.activeSubtests ?? [];
  return subtest === undefined ? test : innermost(subtest);
}

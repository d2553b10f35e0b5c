// Replaces the parts of tap that a batch does not need.

/**
 * From "async-hook-domain". tap uses it to find the test that caused an uncaught error, and its hooks slow every promise.
 * Tests run one at a time, so `file-test.mjs` fails the running test instead.
 */
export class Domain {
  destroy() {}
}

/** A plugin that `.taprc` disables. `tap build` would remove it too, but compiles for several seconds. */
export const plugin = () => ({});

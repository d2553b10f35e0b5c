const url = new URL("./file-test.mjs", import.meta.url).href;

/** Gives a test file its own subtest when it imports "tap". Node calls this for each import. */
export function resolve(specifier, context, next) {
  return specifier === "tap" ? { url, shortCircuit: true } : next(specifier, context);
}

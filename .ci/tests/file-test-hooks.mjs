const url = new URL("./file-test.mjs", import.meta.url).href;

/** Node calls this for each import. */
export function resolve(specifier, context, next) {
  return specifier === "tap" ? { url, shortCircuit: true } : next(specifier, context);
}

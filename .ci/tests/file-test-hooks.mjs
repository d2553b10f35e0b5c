const fileTest = new URL("./file-test.mjs", import.meta.url).href;
const replacements = new Map([
  ["tap", fileTest],
  ["async-hook-domain", new URL("./uncaught-errors.mjs", import.meta.url).href],
]);

/** Node calls this for each import. */
export function resolve(specifier, context, next) {
  const url = context.parentURL === fileTest ? undefined : replacements.get(specifier);
  return url === undefined ? next(specifier, context) : { url, shortCircuit: true };
}

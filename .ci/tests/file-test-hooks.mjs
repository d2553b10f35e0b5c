import { readFileSync } from "node:fs";

const taprc = readFileSync(new URL("../../.taprc", import.meta.url), "utf8");
const unused = ["async-hook-domain", ...taprc.match(/(?<=!)@tapjs\/[\w-]+/g)];
const fileTest = new URL("./file-test.mjs", import.meta.url).href;
const replacements = new Map([
  ["tap", fileTest],
  ...unused.map((name) => [name, new URL("./unused-packages.mjs", import.meta.url).href]),
]);

/** Node calls this for each import. */
export function resolve(specifier, context, next) {
  const url = context.parentURL === fileTest ? undefined : replacements.get(specifier);
  return url === undefined ? next(specifier, context) : { url, shortCircuit: true };
}

// `porcupine-ts/node/internal`: what only Whitewater needs. Any release may change or remove these exports.
export { readInto, withFile } from "./read-operations.ts";

import { extname } from "node:path";
import { fileURLToPath } from "node:url";

const extension = extname(fileURLToPath(import.meta.url));

/**
 * The module whose `runNode` runs a subject's program on a real clock, network and disk. Drivers bundle it with the program,
 * and do not import it.
 */
export const nodeRuntimeFile: string = fileURLToPath(
  new URL(`../node-runtime/run-node${extension}`, import.meta.url),
);

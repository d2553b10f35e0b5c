import { moduleBeside } from "../interfaces/project.ts";

/**
 * The module whose `runNode` runs a subject's program on a real clock, network and disk. Drivers bundle it with the program,
 * and do not import it.
 */
export const nodeRuntimeFile: string = moduleBeside(import.meta.url, "../node-runtime/run-node");

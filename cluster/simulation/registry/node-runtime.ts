import { siblingModule } from "../../interfaces/utilities/project.ts";

/**
 * The module whose `runNode` runs a system's program on a real clock, network and disk. Drivers bundle it with the program,
 * and do not import it.
 */
export const nodeRuntimeFile: string = siblingModule(
  import.meta.url,
  "../built-in/node-runtime/run-node",
);

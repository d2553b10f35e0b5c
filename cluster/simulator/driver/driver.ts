import type { Simulator } from "../../run/run-request.ts";
import { openThread } from "../worker/open-thread.ts";
import { capabilities } from "../world/control.ts";

/** Runs a simulation in virtual time. It uses a worker thread, because a run blocks its thread and its signal handlers. */
export function simDriver(): Simulator {
  return {
    name: "sim",
    isSimulated: true,
    supports: ({ kind }) => kind === "program",
    capabilities,
    drive: async (request) => {
      const thread = openThread(request.abortSignal);
      return thread.drive(request).finally(thread.close);
    },
    openThread,
  };
}

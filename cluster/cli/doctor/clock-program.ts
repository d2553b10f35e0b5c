import type { NodeProgram } from "../../interfaces/program.ts";

/** A minimal program for testing faults. It responds to every request with its wall clock. */
export const program: NodeProgram<null> = {
  rules: null,
  start(env) {
    // Without a frame handler, the node opens no peer port, and its links cannot be probed.
    env.network.onFrame(() => {});
    env.server.serve((_request, respond) => respond({ status: 200, body: env.clock.wallMs() }));
  },
};

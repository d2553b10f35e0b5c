import type { NodeProgram } from "../../interfaces/program.ts";

/** A minimal program for testing faults. A GET returns its wall clock. A POST writes to its disk, and returns whether that worked. */
export const program: NodeProgram<null> = {
  rules: null,
  start(env) {
    // Without a frame handler, the node opens no peer port, and its links cannot be probed.
    env.network.onFrame(() => {});
    env.server.serve(({ method }, respond) => {
      if (method === "GET") return respond({ status: 200, body: env.clock.wallMs() });
      env.disk.append("log", env.clock.wallMs(), (error) =>
        respond({ status: 200, body: error === null }),
      );
    });
  },
};

import type { NodeProgram } from "../../interfaces/program.ts";

const hungryBytes = 256 * 2 ** 20;
const busyNs = 100e6;

/** A minimal program for testing faults. A GET returns its wall clock. A POST writes to its disk, and returns whether that worked. */
export const program: NodeProgram<null> = {
  rules: null,
  start(env) {
    // Without a frame handler, the node opens no peer port, and its links cannot be probed.
    env.network.onFrame(() => {});
    let held = Buffer.alloc(0);
    env.server.serve(({ method, path }, respond) => {
      // These paths use enough of a resource to meet a limit on it.
      if (path === "/memory" && held.length === 0) held = Buffer.alloc(hungryBytes, 1);
      if (path === "/cpu")
        for (const untilNs = env.clock.now() + busyNs; env.clock.now() < untilNs;);
      if (method === "GET") return respond({ status: 200, body: env.clock.wallMs() });
      env.disk.append("log", env.clock.wallMs(), (error) =>
        respond({ status: 200, body: error === null }),
      );
    });
  },
};

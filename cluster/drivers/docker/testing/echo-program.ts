import type { NodeProgram } from "../../../interfaces/program.ts";

/** A minimal node that responds to every request with its wall clock, and has no other logic. */
export const program: NodeProgram<null> = {
  rules: null,
  start(env) {
    env.log(`${env.node} is up`);
    env.trace({ kind: "start" });
    env.server.serve((request, respond) => {
      if (request.path === "/exit") env.fatal("told to end");
      respond({ status: 200, body: { node: env.node, wallMs: env.clock.wallMs() } });
    });
  },
};

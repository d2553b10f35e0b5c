// Implements the `crash` fault on a real node. A request to `crashPath` names the step. The ports are the node's I/O functions.
import type { NodeEnv } from "../../../interfaces/node-env.ts";
import { crashPath } from "../../../interfaces/node-launch.ts";

/**
 * Wraps a node's environment so that the node can be made to crash at a given step. Messages sent before that step must still
 * leave the process, so `end` is called a tick later. Until then, all ports do nothing.
 */
export function withCrashes(env: Omit<NodeEnv, "reach">, end: (step: string) => void): NodeEnv {
  const { network, disk, server } = env;
  let armed: unknown = null;
  let hasCrashed = false;

  function whileAlive<Given extends unknown[]>(port: (...given: Given) => void) {
    return (...given: Given): void => {
      if (!hasCrashed) port(...given);
    };
  }

  return {
    ...env,
    network: { ...network, send: whileAlive(network.send) },
    disk: { ...disk, append: whileAlive(disk.append), replace: whileAlive(disk.replace) },
    trace: whileAlive(env.trace),
    server: {
      serve: (handler) =>
        server.serve((request, respond) => {
          if (request.path !== crashPath) return handler(request, whileAlive(respond));
          armed = request.body;
          respond({ status: 200, body: null });
        }),
    },
    reach(step) {
      if (step !== armed || hasCrashed) return;
      hasCrashed = true;
      process.nextTick(end, step);
    },
  };
}

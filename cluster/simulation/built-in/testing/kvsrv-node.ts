import type { Clock, NodeEnv, Request, Response } from "../../../interfaces/node-env.ts";
import { program } from "../kvsrv/program.ts";
import type { KvsrvRules } from "../kvsrv/server.ts";

export type KvsrvNode = (request: Request, respond: (response: Response) => void) => void;

/** Starts the kvsrv program in a minimal environment with only a clock and a request handler. */
export function startKvsrv(clock: Clock, rules: KvsrvRules = program.rules): KvsrvNode {
  let node: KvsrvNode | null = null;
  const env: NodeEnv = {
    node: "n1",
    clock,
    network: { send: notUsed, onFrame: notUsed },
    server: {
      serve: (handler) => {
        node = handler;
      },
    },
    disk: { read: notUsed, append: notUsed, replace: notUsed },
    reach: () => undefined,
    randomSeed: notUsed,
    trace: () => {},
    log: () => {},
    fatal: notUsed,
  };
  program.start(env, { nodes: ["n1"], options: {} }, rules);
  if (node === null) throw new Error("kvsrv did not start serving");
  return node;
}

function notUsed(): never {
  throw new Error("kvsrv uses no network, no disk and no randomness");
}

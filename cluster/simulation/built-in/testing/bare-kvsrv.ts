import { createVirtualClock } from "../../../../nemesis/testing/virtual-clock.ts";
import type { Request, Response } from "../../../interfaces/node-env.ts";
import { createServer, rules } from "../kvsrv/server.ts";

/** The kvsrv server without a node around it. It responds synchronously. */
export function createBareKvsrv(): {
  readonly answer: (request: Request) => Response;
  readonly putCount: () => number;
} {
  const server = createServer(rules, createVirtualClock());
  return {
    answer: (request) => {
      const responses: Response[] = [];
      server.answer(request, (response) => responses.push(response));
      const [response] = responses;
      if (response === undefined || responses.length > 1) throw new Error("expected one response");
      return response;
    },
    putCount: server.putCount,
  };
}

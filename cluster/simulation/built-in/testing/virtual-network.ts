import type {
  Clock,
  NodeName,
  Outcome,
  Request,
  Requester,
  Response,
} from "../../../interfaces/node-env.ts";

/** What happens to one request. Times are in milliseconds from now, and `null` means never. */
export type Fate =
  /** The connection is refused. */
  | { readonly kind: "not-sent" }
  /** The request gets this response without reaching the handler. */
  | { readonly kind: "answered"; readonly response: Response }
  /** The request reaches the node after `requestMs`, and the response arrives `replyMs` later. */
  | {
      readonly kind: "sent";
      readonly requestMs: number | null;
      readonly replyMs: number | null;
    };

export type Handler = (
  node: NodeName,
  request: Request,
  respond: (response: Response) => void,
) => void;

/** A requester on a virtual clock. It calls `fateOf` once for each request. */
export function createVirtualNetwork(
  clock: Clock,
  handler: Handler,
  fateOf: (node: NodeName, request: Request) => Fate,
): Requester {
  return {
    request: (node, request, timeoutMs, done) => {
      const fate = fateOf(node, request);
      if (fate.kind === "not-sent") {
        clock.setTimer(0, () => done({ kind: "not-sent", error: "ECONNREFUSED" }));
        return;
      }
      if (fate.kind === "answered") {
        clock.setTimer(1, () => done({ kind: "response", ...fate.response }));
        return;
      }
      const { requestMs, replyMs } = fate;
      let isDone = false;
      const settle = (outcome: Outcome): void => {
        if (!isDone) done(outcome);
        isDone = true;
      };
      clock.setTimer(timeoutMs, () => settle({ kind: "lost", error: "timeout" }));
      if (requestMs === null) return;
      clock.setTimer(requestMs, () => {
        handler(node, request, (response) => {
          if (replyMs === null) return;
          clock.setTimer(replyMs, () => settle({ kind: "response", ...response }));
        });
      });
    },
  };
}

import type { Fault } from "../fault.ts";
import { edgeFault, passMax } from "./shared/edge-fault.ts";

/** The caller cannot tell that its call took effect, so a retry must be idempotent. */
export const fault: Fault = edgeFault({
  name: "lose-responses",
  summary: "Deliver a service's requests, but lose the responses and reset the connections",
  examples: ["{ fault: lose-responses, callee: payments, every: 5s, for: 1s }"],
  color: "cyan",
  promisedWith: "lose-messages",
  trap: { side: "responses", action: "reset", passMax },
  evidence: (connections) =>
    `${connections} lost a response, and the caller's kernel counted the resets`,
});

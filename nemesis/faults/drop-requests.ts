import type { Fault } from "../fault.ts";
import { edgeFault, passMax } from "./shared/edge-fault.ts";

/** TCP retransmits after the heal, so a request can arrive after its caller has given up. */
export const fault: Fault = edgeFault({
  name: "drop-requests",
  summary: "Drop a service's requests to another",
  examples: ["{ fault: drop-requests, caller: api, every: 5s, for: 2s }"],
  color: "violet",
  promisedWith: "partition",
  trap: { side: "requests", action: "drop", passMax },
  evidence: (connections) => `requests were dropped on ${connections}`,
});

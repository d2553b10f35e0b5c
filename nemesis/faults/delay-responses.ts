import type { Fault } from "../fault.ts";
import { edgeFault, passMax } from "./shared/edge-fault.ts";

/** Holds responses until the heal. A caller that times out before then gives up on a call that took effect. */
export const fault: Fault = edgeFault({
  name: "delay-responses",
  summary: "Delay the responses to a service beyond its timeout",
  examples: ["{ fault: delay-responses, caller: worker, callee: postgres, every: 15s, for: 6s }"],
  color: "teal",
  promisedWith: "slow-links",
  testsTimeouts: true,
  trap: { side: "responses", action: "hold", passMax },
  evidence: (connections, { abandoned }) =>
    `responses were held on ${connections}, of which the caller closed ${abandoned}`,
});

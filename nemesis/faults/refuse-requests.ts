import type { Fault } from "../fault.ts";
import { edgeFault, passMax } from "./shared/edge-fault.ts";

/** The caller learns at once that its call failed, possibly after it has completed an earlier step. */
export const fault: Fault = edgeFault({
  name: "refuse-requests",
  summary: "Refuse a service's requests to another, and reset their connections",
  examples: ["{ fault: refuse-requests, caller: api, callee: redis, every: 5s, for: 1s }"],
  color: "amber",
  promisedWith: "partition",
  trap: { side: "requests", action: "reset", passMax },
  evidence: (connections) => `the callee's kernel refused or reset ${connections}`,
});

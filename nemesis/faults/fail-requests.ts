import type { Fault } from "../fault.ts";
import { edgeFault } from "./shared/edge-fault.ts";

export const failures: readonly string[] = [
  "429-before",
  "500-before",
  "503-before",
  "500-after",
  "503-after",
];

/** A stand-in is a fake outside service. Its error status says nothing about the effect, but many callers assume there was none. */
export const fault: Fault = edgeFault({
  name: "fail-requests",
  summary: "Make a stand-in respond with an error status, before or after the effect",
  examples: ["{ fault: fail-requests, callee: payments, with: 500-after, every: 5s, for: 1s }"],
  color: "amber",
  promisedWith: "lose-messages",
  onStandIn: true,
  choices: {
    with: {
      enum: failures,
      description:
        "The status of the response. With `-before`, the request has no effect. With `-after`, it takes effect despite the error. Default: a random one.",
    },
  },
  trap(detail) {
    const [status, moment] = String(detail["with"]).split("-");
    return { side: "requests", status: Number(status), afterEffect: moment === "after" };
  },
  evidence: (_, { caught }) =>
    `the stand-in failed ${caught === 1 ? "1 request" : `${caught} requests`}`,
});

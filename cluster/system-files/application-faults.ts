import { formatDuration } from "../../workloads/yaml/units.ts";
import type { Timeouts } from "../interfaces/timeouts.ts";
import type { Topology } from "../interfaces/topology.ts";
import { callDefaultMs } from "./timeouts.ts";

/**
 * Workers must keep up with the rate, or a fault would hit calls from long before it. Few, patient clients slow down with the
 * application. More clients would fill its queue with abandoned requests, so that it could never recover.
 */
export const applicationLoad = { rate: "40/s", clients: 10, clientsMax: 10 } as const;
export const applicationOperationMs = 5000;

/** Time for a caller to act on its timeout. */
const marginMs = 500;

/** The entry of `survives` that covers each fault on edges. */
export const promisedWith: Readonly<Record<string, string>> = {
  "kill-caller": "kill",
  "refuse-requests": "partition",
  "drop-requests": "partition",
  "lose-responses": "lose-messages",
  "delay-responses": "slow-links",
};

/**
 * The default schedule of an application. A restart can empty a stale cache, or repair a client that never reconnects. The
 * faults that restart nothing therefore come last.
 */
export function applicationFaults(
  { roles = {}, application }: Topology,
  { callMs = callDefaultMs }: Timeouts,
): { readonly fault: string }[] {
  const services = Object.keys(roles).filter((name) => !application?.excluded.includes(name));
  const killable = services.filter((name) => !application?.unkillable.includes(name));
  const kill = (role: string) => ({ fault: "kill", nodes: { role }, for: "200ms" });
  const onServices = [
    ...services.map((role) => ({ ...kill(role), signal: "SIGTERM" })),
    ...killable.map(kill),
    { fault: "lose-messages", replies: "20%", for: "1s" },
  ];
  const onEdges = [
    // A kill gets one chance on each connection, whereas the other faults hit many calls.
    { fault: "kill-caller", for: "200ms" },
    { fault: "kill-caller", for: "200ms" },
    { fault: "delay-responses", for: formatDuration(callMs + marginMs) },
    { fault: "drop-requests", for: "500ms" },
    { fault: "refuse-requests", for: "1s" },
    { fault: "lose-responses", for: "1200ms" },
  ];
  return services.length > 1 ? [...onServices, ...onEdges] : onServices;
}

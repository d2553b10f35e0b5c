import type { ClientTraffic, Control } from "../../cluster/interfaces/control.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { collect } from "../../cluster/interfaces/utilities/callbacks.ts";
import type { Judgement, Observation, Observations } from "../fault.ts";

/** Reads how many client requests have passed the proxies of these nodes, and how many lost a message. */
export function probeClientTraffic(
  count: NonNullable<Control["clientTraffic"]>,
  targets: readonly NodeName[],
  done: (error: Error | null, observation: Observation) => void,
): void {
  collect<NodeName, ClientTraffic | undefined>(targets, count, (error, counts) => {
    const sum = (name: keyof ClientTraffic): number =>
      counts.reduce((total, traffic) => total + (traffic?.[name] ?? 0), 0);
    done(error, { traffic: { requests: sum("requests"), lost: sum("lost") } });
  });
}

/** Returns null if the observations did not come from `probeClientTraffic`. */
export function judgeClientTraffic(
  targets: readonly NodeName[],
  { before, during, after }: Observations,
): Judgement | null {
  const [from, to, last] = [before, during, after].map(
    (look) => look["traffic"] as ClientTraffic | undefined,
  );
  if ((from ?? to ?? last) === undefined) return null;
  const healed = last !== undefined;
  if (from === undefined || to === undefined) {
    return { effective: null, healed, evidence: () => "could not read the proxy's counters" };
  }
  const requests = to.requests - from.requests;
  const lost = to.lost - from.lost;
  const missed = "no client request passed through the proxy that drops messages";
  // One status request to each node may have been on its way when the fault began.
  if (requests <= targets.length)
    return { effective: null, healed, missed, evidence: () => missed };
  return {
    effective: lost > 0 || null,
    healed,
    evidence: () =>
      `the proxy dropped the request or response for ${lost} of the first ${requests} client requests`,
  };
}

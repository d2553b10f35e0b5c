import type { Recorded, Requests, Simulated } from "../../../../nemesis/actor/exact-replay.ts";
import type { WorldState } from "../../../../nemesis/probes/state-probe.ts";
import type { RunScript } from "../../../interfaces/control.ts";
import type { ClientEnv } from "../../../interfaces/node-env.ts";
import type { RunContext } from "../../run-request.ts";

const probeTimeoutMs = 500;
/** An admin command may wait for a commit or for a new leader. */
const orderTimeoutMs = 1000;

/**
 * The requests that the nemesis sends to nodes. An order is an admin command: `order` sends one through the system's own code,
 * and `runOrder` runs one by its name.
 */
export function requestsOf(
  system: RunContext["system"],
  env: ClientEnv,
  runOrder?: RunScript,
): Requests {
  const { timeoutScale = 1 } = env.clock;
  return {
    status: (node, done, limitMs = 0) =>
      system.status(env, node, Math.max(limitMs, probeTimeoutMs * timeoutScale), done),
    order: (node, order, done) => {
      if (system.order !== null)
        system.order(env, node, order, orderTimeoutMs * timeoutScale, done);
      else done({ kind: "refused", reason: "the system does not support admin commands" });
    },
    runOrder:
      (system.protocol === undefined && runOrder) || postOrders(env, orderTimeoutMs * timeoutScale),
  };
}

/** Built-in systems receive admin commands as requests. */
function postOrders({ requester }: ClientEnv, timeoutMs: number): RunScript {
  return (node, order, done) => {
    const request = { method: "POST", path: `/orders/${order}` } as const;
    requester.request(node, request, timeoutMs, (outcome) => {
      if (outcome.kind !== "response") done(new Error(`${node} did not respond: ${outcome.error}`));
      else if (outcome.status === 200) done(null);
      else done(new Error(`${node} responded with ${JSON.stringify(outcome.body)}`));
    });
  };
}

export type SimulatedEnvs = {
  /** Simulator only: the environment for the requests behind triggers, with the state of the world. */
  readonly eventsEnv?: ClientEnv & { readonly state: WorldState };
  /** Simulator only: opens the environment for the requests of one fault. */
  readonly openFaultEnv?: (draws: string | undefined) => ClientEnv & Recorded;
};

export function simulatedOf(
  { system, seed }: RunContext,
  { openFaultEnv, eventsEnv }: SimulatedEnvs,
): Simulated | undefined {
  if (openFaultEnv === undefined || eventsEnv === undefined) return undefined;
  return {
    seed,
    state: eventsEnv.state,
    direct: { ...requestsOf(system, eventsEnv), draws: () => "", isQueued: false },
    open: (draws) => {
      const own = openFaultEnv(draws);
      return { ...requestsOf(system, own), draws: own.draws, isQueued: own.isQueued };
    },
  };
}

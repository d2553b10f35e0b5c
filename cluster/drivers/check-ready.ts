import { messageOf } from "porcupine-ts/internal";
import type { BootOptions } from "../interfaces/control.ts";
import type { Address, NodeName } from "../interfaces/node-env.ts";
import {
  type CommandProbe,
  probeOf,
  type Readiness,
  type ReadyProbe,
  type ReadyProbes,
} from "../interfaces/ready.ts";
import { durationText } from "../interfaces/timeouts.ts";
import { quotable } from "../interfaces/utilities/plain-text.ts";
import { type CommandEnd, describeFailure } from "./command-end.ts";
import type { NodeOutput } from "./node-output.ts";
import type { RealNode } from "./real-node.ts";

/** How a driver lets a probe reach its nodes. */
export type ReadyAccess = {
  /** Where an HTTP probe goes. These addresses bypass the proxy that loses messages. */
  readonly addresses: Readonly<Record<NodeName, Address>>;
  /** Runs a command probe in a node. Absent: the driver cannot. */
  readonly run?: (node: NodeName, probe: CommandProbe) => Promise<CommandEnd>;
};

type Means = ReadyAccess &
  Pick<NodeOutput, "hasMatched"> & {
    readonly nodes?: ReadonlyMap<NodeName, RealNode>;
    readonly onDetail: BootOptions["onDetail"];
    /** Aborted when the cluster is taken down. */
    readonly signal: AbortSignal;
  };

const reasonCharsMax = 500;

/** Returns a function that runs the probe once on a node. An error is a reason for not being ready, except that a slow log pattern rejects. */
export function createReadyCheck(
  probes: ReadyProbes,
  means: Means,
): (node: NodeName) => Promise<Readiness> {
  const reported = new Map<NodeName, string>();
  return async (node) => {
    const probe = probeOf(probes, node);
    const found = await checkOnce(probe, node, means).catch((error: unknown) =>
      probe?.kind === "log" ? Promise.reject(error) : notReady(messageOf(error)),
    );
    const result = found.isReady
      ? found
      : notReady(quotable(found.reason).replace(/\s+/g, " ").slice(0, reasonCharsMax));
    const line = result.isReady ? `${node} is ready` : `${node} is not ready: ${result.reason}`;
    if (reported.get(node) !== line && !means.signal.aborted) means.onDetail?.(line);
    reported.set(node, line);
    return result;
  };
}

async function checkOnce(
  probe: ReadyProbe | null,
  node: NodeName,
  means: Means,
): Promise<Readiness> {
  const unhealthy = await means.nodes?.get(node)?.whyUnhealthy?.();
  if (unhealthy) return notReady(unhealthy);
  if (probe === null) return { isReady: true };
  if (probe.kind === "http") return probe.check(node, means.addresses, means.signal);
  if (probe.kind === "log") {
    if (means.hasMatched(node)) return { isReady: true };
    return notReady(`no line of its output matches ${probe.pattern}`);
  }
  if (means.run === undefined) return notReady("this driver cannot run a command in a node");
  const end = await means.run(node, probe);
  if (end.code === 0 && !end.isStopped) return { isReady: true };
  const limit = `did not finish within ready.timeout (now ${durationText(probe.withinMs)})`;
  return notReady(`the command ${describeFailure(end, limit)}`);
}

function notReady(reason: string): Readiness {
  return { isReady: false, reason };
}

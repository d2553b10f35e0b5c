import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { ClusterError } from "../../../interfaces/errors.ts";
import type { Address, NodeName } from "../../../interfaces/node-env.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { agentPort } from "../../agent/agent-protocol.ts";
import { type Endpoint, remoteHost } from "../settings/find-endpoint.ts";
import type { Holder, PodPlan } from "./pod.ts";

export type ClientAddresses = {
  readonly addresses: Readonly<Record<NodeName, Address>>;
  /** Where an HTTP `ready` probe reaches each node. */
  readonly ready: Readonly<Record<NodeName, Address>>;
  /** A human-readable description of the route. */
  readonly described: string;
};

/** One route to a pod: the addresses of its node and of its agent. */
type Way = {
  readonly node: NodeName;
  readonly client: Address;
  readonly ready: Address;
  readonly agent: Address;
};

/** An unroutable network may stay silent, but a busy machine responds late. */
const routedWithinMs = scaled(1_000);
const answerWithinMs = scaled(10_000);
const retryEveryMs = 100;

/**
 * How clients reach the nodes: by pod address if this machine routes to it, and otherwise by published ports. Throws
 * `E_DOCKER` if neither works.
 *
 * Each pod is tested: its agent must return the name of this boot. The route matters. A killed node refuses connections to its
 * pod address (`fail`), while the engine's proxy for a published port accepts and resets them (`info`).
 */
export async function findClientAddresses(
  pods: readonly Holder[],
  { boot, portsOf, engine }: Pick<PodPlan, "boot" | "portsOf"> & { readonly engine: Endpoint },
): Promise<ClientAddresses> {
  const engineHost = remoteHost(engine) ?? "127.0.0.1";
  const routed = pods.map(({ node, address: host }): Way => {
    return {
      node,
      client: { host, port: portsOf(node).client },
      ready: { host, port: portsOf(node).ready },
      agent: { host, port: agentPort },
    };
  });
  const published = pods.flatMap(({ node, published: ports }): Way[] => {
    const at = (port: number): Address => ({ host: engineHost, port });
    return ports === null
      ? []
      : [{ node, client: at(ports.client), ready: at(ports.ready), agent: at(ports.agent) }];
  });
  const isOnlyWay = published.length < pods.length;
  if ((await timeAgents(routed, boot, isOnlyWay ? answerWithinMs : routedWithinMs)) !== null) {
    return { ...addressesOf(routed), described: "pod addresses" };
  }
  const forwarderMs = isOnlyWay ? null : await timeAgents(published, boot, answerWithinMs, true);
  if (forwarderMs !== null) {
    const ways = published.map((way) => ({ ...way, client: { ...way.client, forwarderMs } }));
    const described = `ports published on ${engineHost} (this machine does not route to pod addresses)`;
    return { ...addressesOf(ways), described };
  }
  const tried = [routed, published].flatMap(([way]) => (way === undefined ? [] : [way.agent]));
  throw new ClusterError(
    "E_DOCKER",
    `the nodes are running, but this machine cannot reach them at ${tried.map(textOf).join(" or ")}. ` +
      "Run Whitewater on the Docker host or in a container on that host, or allow this machine to reach the host's published ports",
  );
}

function addressesOf(ways: readonly Way[]): Omit<ClientAddresses, "described"> {
  const served = ways.filter(({ client }) => client.port > 0);
  return {
    addresses: Object.fromEntries(served.map(({ node, client }) => [node, client])),
    ready: Object.fromEntries(ways.map(({ node, ready }) => [node, ready])),
  };
}

function textOf({ host, port }: Address): string {
  return `${host}:${port}`;
}

/** How long the fastest agent took to respond and close its connection. Null unless all of them respond. */
async function timeAgents(
  ways: readonly Way[],
  boot: string,
  withinMs: number,
  isRetried = false,
): Promise<number | null> {
  const timed = ways.map(({ agent }) => timeAgent(agent, boot, { withinMs, isRetried }));
  const fastestMs = Math.min(...(await Promise.all(timed)));
  return Number.isNaN(fastestMs) ? null : Math.ceil(fastestMs);
}

/** NaN if it does not respond. `isRetried`: a forwarder may begin to work some time after its port was reported. */
async function timeAgent(
  address: Address,
  boot: string,
  { withinMs, isRetried }: { readonly withinMs: number; readonly isRetried: boolean },
): Promise<number> {
  const untilMs = performance.now() + withinMs;
  for (;;) {
    const startMs = performance.now();
    const output = await hear(address, withinMs);
    if (output === boot) return performance.now() - startMs;
    if (output !== "" || !isRetried || performance.now() > untilMs) return Number.NaN;
    await sleep(retryEveryMs);
  }
}

/** Reads from the address until the connection ends. Empty if it cannot connect. */
function hear({ host, port }: Address, withinMs: number): Promise<string> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: withinMs });
    let output = "";
    socket.setEncoding("utf8");
    socket.on("data", (text: string) => {
      output += text;
    });
    socket.on("timeout", () => socket.destroy());
    socket.on("error", () => socket.destroy()); // "close" then resolves the promise
    socket.on("close", () => resolve(output));
  });
}

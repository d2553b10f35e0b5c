import type { BootOptions } from "../../../interfaces/control.ts";
import { containersOf } from "../../../interfaces/deployment.ts";
import type { CallProxy } from "../../../interfaces/named-calls.ts";
import { allSettled } from "../../all-settled.ts";
import { CallProxies } from "../../call-proxies.ts";
import type { Creation } from "../../real-cluster.ts";
import type { Holder } from "./pod.ts";

// Starts each node's call proxy, which reads its calls and can fail one. It runs in the holder, which owns the node's network.

export type PodProxies = {
  readonly control: CallProxy;
  /** Must precede the start of the holder's program. */
  add(holder: Holder): Promise<void>;
};

/** Redirects the calls of each service to the others. Undefined if the boot does not need that. */
export async function startProxies(
  pods: readonly Holder[],
  boot: BootOptions,
  { onExit }: Creation,
): Promise<PodProxies | undefined> {
  if (!boot.needs.has("named-calls") || !pods.some(({ service }) => service)) return undefined;
  const proxies = new CallProxies(({ message: reason }, node) => {
    const atNs = Number(process.hrtime.bigint()) - boot.originNs;
    onExit({ node, reason, atNs, isFatal: false, lastLines: [], lost: "runtime" });
  }, boot.tls);
  const serviceOf = ({ service, node }: Holder): string => service?.name ?? node;

  async function add(holder: Holder): Promise<void> {
    const [{ node, agent }, service] = [holder, serviceOf(holder)];
    await proxies.add({ node, service, ask: agent.ask, settings: settingsOf(holder, boot) });
    const others = pods.filter((pod) => serviceOf(pod) !== service);
    const callees = others.flatMap((pod) => pod.addresses.map((one) => [one, serviceOf(pod)]));
    await agent.ask("setCallees", { byAddress: Object.fromEntries(callees) });
  }

  await allSettled(pods.map(add));
  return { control: proxies.control, add };
}

function settingsOf({ node, address: ip }: Holder, boot: BootOptions): unknown {
  const plan = containersOf(boot);
  const job = plan?.topology?.sidecars.find(({ name }) => name === node);
  const container = job?.container ?? plan?.containerOf({ node, nodes: boot.nodes, ip });
  return [container?.command, container?.env];
}

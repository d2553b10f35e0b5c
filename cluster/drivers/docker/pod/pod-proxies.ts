import type { BootOptions } from "../../../interfaces/control.ts";
import type { CallProxy } from "../../../interfaces/named-calls.ts";
import { allSettled } from "../../all-settled.ts";
import { CallProxies } from "../../call-proxies.ts";
import type { Creation } from "../../real-cluster.ts";
import type { Holder } from "./pod.ts";

export type PodProxies = {
  readonly control: CallProxy;
  /** Must precede the start of the holder's program. */
  add(holder: Holder): Promise<void>;
};

/** Redirects the calls of each service to the others. Undefined if the boot does not need that. */
export async function startProxies(
  pods: readonly Holder[],
  { needs, originNs }: BootOptions,
  { onExit }: Creation,
): Promise<PodProxies | undefined> {
  if (!needs.has("named-calls") || !pods.some(({ service }) => service)) return undefined;
  const proxies = new CallProxies(({ message: reason }, node) => {
    const atNs = Number(process.hrtime.bigint()) - originNs;
    onExit({ node, reason, atNs, isFatal: false, lastLines: [], lost: "runtime" });
  });
  const serviceOf = ({ service, node }: Holder): string => service?.name ?? node;

  async function add(holder: Holder): Promise<void> {
    const [{ node, agent }, service] = [holder, serviceOf(holder)];
    await proxies.add({ node, service, ask: agent.ask });
    const others = pods.filter((pod) => serviceOf(pod) !== service);
    const byAddress = Object.fromEntries(others.map((pod) => [pod.address, serviceOf(pod)]));
    await agent.ask("addCallees", { byAddress });
  }

  await allSettled(pods.map(add));
  return { control: proxies.control, add };
}

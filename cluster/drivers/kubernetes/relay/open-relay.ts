import { InputError } from "../../../interfaces/errors.ts";
import type { KubernetesPlan } from "../../../interfaces/kubernetes.ts";
import type { Address } from "../../../interfaces/node-env.ts";
import { probeOf } from "../../../interfaces/ready.ts";
import { commandWithinMs } from "../../command-end.ts";
import type { Creation } from "../../real-cluster.ts";
import { awaitPod } from "../api/await-pod.ts";
import { kubernetesError } from "../api/kubectl.ts";
import { runProgram } from "../api/run-program.ts";
import type { Run } from "../run.ts";
import { LocalPort } from "./local-port.ts";
import { mirrorPort, relayName } from "./relay-objects.ts";
import { Tunnel } from "./tunnel.ts";

// The relay is a pod of Whitewater that carries the clients' connections into the cluster, over one `kubectl exec` stream.

export type Relay = {
  /** By node or Service. They stay the same when a pod is replaced. */
  readonly clients: Readonly<Record<string, Address>>;
  /** Where the HTTP probes of the system file go. */
  readonly ready: Readonly<Record<string, Address>>;
  /** How many milliseconds longer than at the boot the two round trips of a new connection now take. */
  measureDelay(): Promise<number>;
  checkPorts(): Promise<unknown>;
};

/** Waits for the relay's pod, and opens a port on this machine for each node and entry Service. */
export async function openRelay(run: Run, { detachers }: Creation): Promise<Relay> {
  const { pods, plan, boot } = run;
  const { tunnel, roundTripMs } = await openTunnel(run, detachers);
  const forwarderMs = await roundTripMs();
  const ports: LocalPort[] = [];
  const open = async (target: () => Address | null): Promise<Address> => {
    const port = new LocalPort(tunnel, target);
    ports.push(port);
    detachers.push(() => port.close());
    return { ...(await port.open()), forwarderMs };
  };
  const [clients, ready]: [Record<string, Address>, Record<string, Address>] = [{}, {}];
  for (const node of pods.nodes) {
    const at = (port: number) => (): Address | null => {
      const host = pods.of(node)?.ip;
      return host ? { host, port } : null;
    };
    const [{ port }, probe] = [pods.roleOf(node), probeOf(boot.ready, node)];
    if (port > 0) clients[node] = await open(at(port));
    if (probe?.kind === "http" && probe.port) ready[node] = await open(at(probe.port));
  }
  for (const [name, service] of Object.entries(plan.services)) {
    clients[name] = await open(() => {
      const address = serviceAddress(run, service);
      return typeof address === "string" ? null : address;
    });
  }
  const checkPorts = () => Promise.all(ports.map((port) => port.check()));
  pods.onChange((node) => pods.of(node)?.containerId || checkPorts());
  const measureDelay = async () => (await roundTripMs()) + (await roundTripMs()) - 2 * forwarderMs;
  return { clients, ready: { ...clients, ...ready }, checkPorts, measureDelay };
}

/** An operator may create a Service, so only the cluster can tell whether it exists. */
export function requireServices(run: Run): void {
  for (const service of Object.values(run.plan.services)) {
    const problem = serviceAddress(run, service);
    if (typeof problem === "string") throw new InputError(`${service.place}: entry: ${problem}`);
  }
}

/** Returns the address, or why there is none. */
function serviceAddress(
  { view }: Run,
  { name, port }: KubernetesPlan["services"][string],
): Address | string {
  const { spec } = view.all("services").find(({ metadata }) => metadata.name === name) ?? {};
  if (spec === undefined) return `the namespace has no Service ${name}`;
  if (!spec.clusterIP || spec.clusterIP === "None")
    return `the Service ${name} has no cluster IP. Name a role instead, so that clients reach its pods`;
  if (spec.sessionAffinity === "ClientIP")
    return `the Service ${name} has sessionAffinity, so all clients would reach one pod through the relay. Name its role or workload instead`;
  const offered = [...new Set(spec.ports?.map((one) => one.port))];
  const [only, ...others] = offered.filter((one) => one === (port ?? one));
  if (only !== undefined && others.length === 0) return { host: spec.clusterIP, port: only };
  return `set \`port\` to a port of the Service ${name}: ${offered.join(", ")}`;
}

async function openTunnel(
  { kubectl, boot: { signal }, onLost }: Run,
  detachers: Creation["detachers"],
) {
  await awaitPod(kubectl, relayName, signal);
  const { stdin, stdout, ended, close } = await runProgram(
    kubectl,
    relayName,
    "./kubernetes/relay/relay-main",
  );
  detachers.push(close);
  const lost = ended.then((said) =>
    kubernetesError(`the connection to the clients' relay has ended${said && `: ${said}`}`),
  );
  void lost.then(onLost);
  const tunnel = new Tunnel(stdout, stdin, "host");
  const ping = () =>
    tunnel.dial({ host: "127.0.0.1", port: mirrorPort, withinMs: commandWithinMs });
  const overdue = setTimeout(close, commandWithinMs);
  const first = await ping().finally(() => clearTimeout(overdue));
  if (first === "silent") throw await lost;
  const roundTripMs = (): Promise<number> => {
    const sentMs = performance.now();
    return ping().then(() => performance.now() - sentMs);
  };
  return { tunnel, roundTripMs };
}

import { setTimeout as sleep } from "node:timers/promises";
import { requireAllowedHost } from "../../drivers/allowed-hosts.ts";
import type { Creation } from "../../drivers/real-cluster.ts";
import type { BootOptions, Cluster, Driver } from "../../interfaces/control.ts";
import { ClusterError, InputError } from "../../interfaces/errors.ts";
import type { LocalApplication } from "../../interfaces/local-application.ts";
import { defaultStartMs, durationText, raiseTimeout } from "../../interfaces/timeouts.ts";
import { isLoopback, whyClosed } from "./forwarder.ts";

const pollMs = 100;

/** Throws unless each store that Whitewater does not start is up, and the test may write to it. */
export async function checkExisting({
  stores,
  inheritedAddresses,
}: LocalApplication): Promise<void> {
  for (const [name, { host, port, place }] of Object.entries(stores)) {
    const risk = `${host} is not on this machine, and Whitewater would write test data to it`;
    if (!isLoopback(host)) requireAllowedHost(host, `${place}: stores.${name}: ${risk}`);
    // The isolation cannot tell the databases of one server apart.
    const other = inheritedAddresses().find(
      ({ otherDatabase: at }) =>
        at?.port === port && (at.host === host || (isLoopback(at.host) && isLoopback(host))),
    );
    if (other)
      throw new InputError(
        `${place}: stores.${name}: ${other.text} names another database on this server, which the test could change. Set that variable in \`env\``,
      );
  }
  for (const [name, store] of Object.entries(stores)) {
    const problem = await whyClosed(store);
    const advice = "Start that server, or correct its address";
    if (problem !== null)
      throw new ClusterError(
        "E_NODE_UNHEALTHY",
        `${store.place}: stores.${name}: ${problem}. ${advice}`,
      );
  }
}

/** Starts the Compose services, and waits for their health checks. */
export async function startContainers(
  { containers }: LocalApplication,
  boot: BootOptions,
  docker: () => Promise<Driver>,
  { cleanUps }: Creation,
): Promise<Cluster | undefined> {
  if (containers === null) return undefined;
  const nodes = boot.nodes.filter((node) => containers.topology?.services?.[node]);
  const ready = { kind: "by-node", place: "", probes: {} } as const;
  const cluster = await (await docker()).boot({
    ...boot,
    deployment: containers,
    nodes,
    ready,
    needs: new Set(),
  });
  cleanUps.push(cluster.down);
  const withinMs = boot.timeouts?.startMs ?? defaultStartMs.compose;
  const untilMs = performance.now() + withinMs;
  for (const node of nodes)
    for (;;) {
      boot.signal.throwIfAborted();
      const readiness = await cluster.checkReady?.(node);
      if (readiness?.isReady !== false) break;
      const [exit] = cluster.unexpectedExits();
      if (exit === undefined && performance.now() < untilMs) {
        await sleep(pollMs);
        continue;
      }
      if (boot.runDir !== undefined) await cluster.collect(boot.runDir);
      const message = exit
        ? [`${exit.node} exited during its start (${exit.reason})`, ...exit.lastLines].join("\n  ")
        : `${node} is not ready after ${durationText(withinMs)}: ${readiness.reason}. If it needs longer, ${raiseTimeout("start", withinMs)}`;
      throw new ClusterError("E_NODE_UNHEALTHY", message, { node });
    }
  return cluster;
}

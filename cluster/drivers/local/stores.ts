import { once } from "node:events";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { BootOptions, Cluster, Driver } from "../../interfaces/control.ts";
import { ClusterError, InputError } from "../../interfaces/errors.ts";
import type { ExistingStore, LocalApplication } from "../../interfaces/local-application.ts";
import type { Address } from "../../interfaces/node-env.ts";
import { defaultStartMs, durationText, raiseTimeout } from "../../interfaces/timeouts.ts";
import { environment } from "../../interfaces/utilities/environment.ts";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";
import type { Creation } from "../real-cluster.ts";

const allowedHosts = "WHITEWATER_ALLOW_HOSTS";
const pollMs = 100;

function isLoopback(host: string): boolean {
  return /^(localhost|::1|127(\.\d{1,3}){3})$/i.test(host);
}

/** Null if a server accepts a connection at this address. */
export async function whyClosed({ host, port }: Address): Promise<string | null> {
  const socket = connect({ host, port });
  const connected = once(socket, "connect", { signal: AbortSignal.timeout(scaled(5000)) });
  return connected
    .then(
      () => null,
      ({ code }) =>
        `nothing accepts connections at ${host}:${port} (${code === "ABORT_ERR" ? "timeout" : code})`,
    )
    .finally(() => socket.destroy());
}

/** Trials write to these stores, so only the user can allow another machine, and no file can. */
export async function checkExisting(
  stores: Readonly<Record<string, ExistingStore>>,
): Promise<void> {
  const allowed = (environment()[allowedHosts] ?? "").split(",").map((host) => host.trim());
  for (const [name, { host, place }] of Object.entries(stores))
    if (!isLoopback(host) && !allowed.includes(host))
      throw new InputError(
        `${place}: stores.${name}: ${host} is not on this machine, and Whitewater would write test data to it. If that does no harm, set ${allowedHosts}=${host}`,
      );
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

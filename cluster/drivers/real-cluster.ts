import { setMaxListeners } from "node:events";
import type { AssertionCollector } from "../interfaces/assertions.ts";
import type { BootOptions, Cluster, Control, KeptNode } from "../interfaces/control.ts";
import { ClusterError } from "../interfaces/errors.ts";
import type { ProcessExit } from "../interfaces/exits.ts";
import type { Address, ClientLauncher, NodeName } from "../interfaces/node-env.ts";
import type { NodeListener } from "../interfaces/run-events.ts";
import { createReadyCheck, type ReadyAccess } from "./check-ready.ts";
import { explainIsolation, type Isolation } from "./explain-isolation.ts";
import { createHttpRequester } from "./http-requester.ts";
import { createNodeOutput, type NodeOutput } from "./node-output.ts";
import { type ClientProxy, startClientProxy } from "./proxy/client-proxy.ts";
import type { StartProxy } from "./proxy/proxy-process.ts";
import { createRealControl, finish, memberOf, type RealLinks } from "./real-control.ts";
import { RealCrashes } from "./real-crashes.ts";
import { probeProcess, type RealNode } from "./real-node.ts";
import { type FileSource, saveFiles } from "./save-files.ts";

/** A side container, which runs next to the nodes. */
export type Sidecar = FileSource & {
  /** Null while it runs or after it exits with code 0. Otherwise a clause that describes the failure. */
  findFailure(): Promise<string | null>;
};

/** The container of the client programs. It cannot reach this machine's loopback, so its proxy runs next to it. */
export type ClientContainer = ClientLauncher & { readonly startProxy: StartProxy };

/** Returns the actions that it adds to `inner`, the control with all earlier layers, and those that it replaces. */
export type ControlLayer = (inner: Control) => Partial<Control>;

/** The driver-specific part of a cluster. */
export type RealCluster = {
  readonly nodes: ReadonlyMap<NodeName, RealNode>;
  /** Absent: there are no side containers. */
  readonly sidecars?: ReadonlyMap<string, Sidecar>;
  readonly links: RealLinks;
  readonly runCheck?: Cluster["runCheck"];
  /** See `RunOrder`. Absent: the nodes accept no admin commands. */
  readonly runOrder?: (node: NodeName, order: string) => Promise<void>;
  /** The addresses at which nodes serve clients. */
  readonly clients: Readonly<Record<NodeName, Address>>;
  /** Absent: an HTTP probe goes to `clients`, and no command can be run. */
  readonly ready?: ReadyAccess;
  /** Absent or null: client programs run on this machine. */
  readonly clientContainer?: ClientContainer | null;
  /** Absent or null: the run collects no assertions. */
  readonly assertions?: AssertionCollector | null;
  readonly askCpuWaits?: Cluster["askCpuWaits"];
  readonly hasLeaderLabels?: Cluster["hasLeaderLabels"];
  /** Writes the driver's own files into the run's folder. Never rejects. */
  readonly save?: (folder: string) => Promise<void>;
  readonly provenance: Readonly<Record<string, string>>;
  readonly starts?: Cluster["starts"];
  /** See `Cluster.clockErrorNs`. Absent: there is no clock error. */
  readonly clockErrorNs?: () => number;
  /** The actions that only this driver has. */
  readonly controls?: readonly ControlLayer[];
  /** See `Cluster.syncDisks`. */
  readonly syncDisks?: () => Promise<void>;
  /** See `Cluster.keep`. */
  keep(): Promise<readonly KeptNode[]>;
};

export type Creation = {
  /** Functions that remove what was created so far. They run in reverse order. */
  readonly cleanUps: (() => unknown)[];
  /** Functions that close the connections to the nodes. They also run when the nodes are left running. */
  readonly detachers: (() => unknown)[];
  /** The driver calls this for every unexpected exit of a node's process. */
  readonly onExit: (exit: ProcessExit) => void;
  /** The driver calls this for every new process of a node. */
  readonly onStart: NodeListener["onStart"];
  /** The sources of saved logs, by name. A driver adds each before starting it, so that a failed boot has logs too. */
  readonly sources: Map<string, FileSource>;
  readonly watchOutput: NodeOutput["watch"];
  readonly isolation: Isolation;
};

/** Boots what `create` creates, and removes it at `down`, or at once when something fails. */
export async function bootCluster(
  boot: BootOptions,
  create: (creation: Creation) => Promise<RealCluster>,
  explain: (error: unknown) => unknown,
): Promise<Cluster> {
  const { signal } = boot;
  const detachers: Creation["detachers"] = [];
  const detach = (): Promise<void> => removeAll(detachers.splice(0));
  const cleanUps: Creation["cleanUps"] = [detach];
  const exits: ProcessExit[] = [];
  const crashes = new RealCrashes();
  const sources: Creation["sources"] = new Map();
  const { listen, onStart, output } = createFeed(boot);
  const isolation: Isolation = { isOn: false };
  const explainFailure = (error: unknown) => explainIsolation(error, isolation, sources.values());
  let down: Promise<void> | null = null;
  try {
    const cluster = await create({
      cleanUps,
      detachers,
      sources,
      isolation,
      onStart,
      watchOutput: output.watch,
      onExit: (exit) => crashes.count(exit) || exits.push(exit),
    });
    const { nodes, links, clients, provenance, runOrder, controls = [], syncDisks } = cluster;
    signal.throwIfAborted();
    const { proxy, addresses, ...launcher } = await routeClients(boot, cluster);
    const requester = createHttpRequester(addresses);
    const direct = createHttpRequester(clients);
    detachers.push(requester.close, direct.close, ...(proxy === null ? [] : [proxy.close]));
    const common = crashes.addTo(createRealControl(nodes, links, proxy), direct);
    const { control: readyControl, ...ready } = readinessOf(boot, cluster, output, detachers);
    // Once more at the end of the list, so that the clients disconnect before the nodes are removed.
    cleanUps.push(detach);
    signal.throwIfAborted();
    return {
      control: { ...controls.reduce(addLayer, common), ...readyControl, listen },
      ...(syncDisks !== undefined && { syncDisks }),
      ...ready,
      ...(runOrder !== undefined && {
        runOrder: (node, order, done) => finish(runOrder(node, order), done),
      }),
      runCheck: cluster.runCheck,
      requester,
      addresses,
      probeProcess: (node, timeoutMs) => probeProcess(memberOf(nodes, node), timeoutMs),
      ...launcher,
      provenance,
      starts: cluster.starts ?? [],
      unexpectedExits: () => exits.splice(0),
      pids: () => pidsOf(nodes),
      askCpuWaits: cluster.askCpuWaits,
      programEnv: cluster.assertions?.programEnv,
      hasLeaderLabels: cluster.hasLeaderLabels,
      collect: (folder) => collect(folder, cluster, sources),
      failingSidecars: () => findFailing(cluster.sidecars ?? new Map()),
      explainFailure,
      clockErrorNs: cluster.clockErrorNs ?? (() => 0),
      keep: () => cluster.keep().then((kept) => detach().then(() => kept)),
      down: () => {
        down ??= removeAll(cleanUps);
        return down;
      },
    };
  } catch (error) {
    if (boot.runDir !== undefined) await saveFiles(boot.runDir, sources);
    await explainFailure(error);
    throw await undoBoot(error, cleanUps, signal, explain);
  }
}

function addLayer(inner: Control, layer: ControlLayer): Control {
  const own = layer(inner);
  return { ...inner, ...own, settings: { ...inner.settings, ...own.settings } };
}

async function collect(folder: string, cluster: RealCluster, sources: Creation["sources"]) {
  await saveFiles(folder, sources);
  await cluster.assertions?.save(folder);
  await cluster.save?.(folder);
}

/** Passes the nodes' starts and output to the listener, once there is one. */
function createFeed(boot: BootOptions) {
  let listener: NodeListener | null = null;
  const onLog: NodeListener["onLog"] = (name, line) => {
    // The output of side containers arrives here too.
    if (boot.nodes.includes(name)) listener?.onLog(name, line);
  };
  const onFailure = (error: Error): void => listener?.onFailure?.(error);
  return {
    listen: (next: NodeListener): void => {
      listener = next;
    },
    onStart: (node: NodeName): void => listener?.onStart(node),
    output: createNodeOutput(boot, boot.followsLogs === true ? onLog : undefined, onFailure),
  };
}

/** Where clients reach the nodes. If messages are to be lost, this starts the proxy where the clients run. */
async function routeClients(
  boot: BootOptions,
  { clients, clientContainer: container = null }: RealCluster,
): Promise<Pick<Cluster, "addresses" | "clientLauncher"> & { readonly proxy: ClientProxy | null }> {
  const targets = container?.addresses ?? clients;
  const protocol = boot.deployment.kind === "program" ? "http" : "any";
  const proxy = boot.needs.has("lose-messages")
    ? await startClientProxy({ targets, seed: boot.seed, protocol }, container?.startProxy)
    : null;
  const addresses = proxy?.addresses ?? targets;
  if (container === null) return { proxy, addresses };
  return { proxy, addresses: clients, clientLauncher: { launch: container.launch, addresses } };
}

/** Removes what a failed boot has created, and returns the error to report. */
async function undoBoot(
  error: unknown,
  cleanUps: Creation["cleanUps"],
  signal: AbortSignal,
  explain: (error: unknown) => unknown,
): Promise<unknown> {
  const left = await removeAll(cleanUps).then(
    () => null,
    (reason: unknown) => reason,
  );
  const cause = left === null ? error : new AggregateError([error, left], String(error));
  if (!signal.aborted) return left === null ? explain(error) : cause;
  const message = "interrupted while the cluster was starting";
  // The signal's own error says nothing more.
  return new ClusterError("E_INTERRUPTED", message, {}, cause === signal.reason ? {} : { cause });
}

/** The `ready` probe as the cluster and its control offer it. Adds the end of checks in flight to `detachers`. */
function readinessOf(
  { ready: probe, onDetail }: BootOptions,
  { ready, clients, nodes }: RealCluster,
  { hasMatched }: NodeOutput,
  detachers: Creation["detachers"],
): Pick<Cluster, "checkReady"> & { readonly control?: Pick<Control, "isReady"> } {
  if (probe === undefined) return {};
  const over = new AbortController();
  // Each check in flight listens, and Node warns about more than ten listeners.
  setMaxListeners(0, over.signal);
  detachers.push(() => over.abort());
  const means = { ...(ready ?? { addresses: clients }), hasMatched, onDetail, signal: over.signal };
  const checkReady = createReadyCheck(probe, { ...means, nodes });
  const isReady: Control["isReady"] = (node, done) =>
    void checkReady(node).then(
      (result) => done(result.isReady),
      () => done(false), // the listener already has the error
    );
  return { checkReady, control: { isReady } };
}

async function findFailing(sidecars: ReadonlyMap<string, Sidecar>): Promise<string[]> {
  const failures = [...sidecars].map(async ([name, { findFailure }]) => {
    // An unresponsive engine is reported elsewhere.
    const failure = await findFailure().catch(() => null);
    const advice = `See logs/${name}.log. If the nodes do not need it, write \`ignore: [${name}]\` in the system file`;
    return failure === null ? [] : [`the supporting service ${name} ${failure}. ${advice}`];
  });
  return (await Promise.all(failures)).flat();
}

async function removeAll(cleanUps: Creation["cleanUps"]): Promise<void> {
  const errors: unknown[] = [];
  for (const cleanUp of cleanUps.toReversed()) {
    try {
      await cleanUp();
    } catch (error) {
      errors.push(error);
    }
  }
  if (errors.length === 0) return;
  throw new AggregateError(errors, `cleanup failed: ${errors.join("; ")}`);
}

export function pidsOf(nodes: ReadonlyMap<NodeName, RealNode>): ReadonlyMap<NodeName, number> {
  const pids = new Map<NodeName, number>();
  for (const [name, node] of nodes) {
    const pid = node.pid();
    if (pid !== null) pids.set(name, pid);
  }
  return pids;
}

import assert from "node:assert/strict";
import { rm } from "node:fs/promises";
import { CallProxies, requiresTls } from "../../drivers/call-proxies.ts";
import { explainIsolation } from "../../drivers/explain-isolation.ts";
import { processDriver } from "../../drivers/process/process-driver.ts";
import { createWorkspace, removeDeadWorkspaces } from "../../drivers/process/workspace.ts";
import { bootCluster, type Creation, type RealCluster } from "../../drivers/real-cluster.ts";
import type { RealNode } from "../../drivers/real-node.ts";
import { runCheck } from "../../drivers/run-check.ts";
import type { Shell } from "../../drivers/shell.ts";
import { sumOfTraps } from "../../interfaces/calls.ts";
import type { CommandOutcome } from "../../interfaces/command-checks.ts";
import type { BootOptions, CallControl, Cluster, Driver } from "../../interfaces/control.ts";
import type { Address, NodeName } from "../../interfaces/node-env.ts";
import type { NodeStart } from "../../interfaces/node-start.ts";
import { probeOf } from "../../interfaces/ready.ts";
import { chooseNetwork } from "./isolation/choose-network.ts";
import { chooseAddresses, type Placed, runCommand, runSetup, startProcess } from "./processes.ts";
import { openPlainRoutes, openProxiedRoutes } from "./routes.ts";
import { type ServedStandIn, serveStandIns } from "./stand-ins.ts";
import { checkExisting, startContainers } from "./stores.ts";

/** Runs an application's own services as processes on this machine. `docker` is called only if the stores come from Compose. */
export function localDriver(docker: () => Promise<Driver>): Driver {
  return {
    name: "process",
    supports: ({ kind }) => kind === "local",
    capabilities: new Set(["kill", "calls", "named-calls"]),
    unavailable: processDriver().unavailable,
    async boot(boot) {
      const { deployment: application } = boot;
      assert(application.kind === "local", "planning accepts only a local application");
      let containers: Cluster | undefined;
      const create = async (creation: Creation): Promise<RealCluster> => {
        await checkExisting(application);
        const own = await chooseAddresses(application);
        await removeDeadWorkspaces();
        const workspace = await createWorkspace(boot.run);
        creation.cleanUps.push(() => rm(workspace, { recursive: true, force: true }));
        const network = await chooseNetwork(application, { ...boot, workspace }, creation);
        containers = await startContainers(application, boot, docker, creation);
        const placed = { application: { ...application, network }, own, workspace, containers };
        return createProcesses({ ...boot, ...placed }, creation);
      };
      const cluster = await bootCluster(boot, create, (error) => error);
      const exits = () => [cluster, containers].flatMap((one) => one?.unexpectedExits() ?? []);
      return { ...cluster, unexpectedExits: exits };
    },
  };
}

type Boot = BootOptions & {
  readonly application: Placed;
  readonly workspace: string;
  /** Where the processes listen. */
  readonly own: Readonly<Record<NodeName, Address>>;
  readonly containers: Cluster | undefined;
};

async function createProcesses(boot: Boot, creation: Creation): Promise<RealCluster> {
  const { application, own, containers, workspace, signal, originNs } = boot;
  const { listen, publish } = application.network;
  const standIns = await serveStandIns(application, creation);
  const all = { ...containers?.addresses, ...application.stores, ...standIns, ...own };
  const callees = Object.fromEntries(
    application.callees.map((name) => {
      // The first replica stands for a Compose service that has several.
      const { host, port } = (all[name] ?? all[`${name}-1`]) as Address;
      return [name, { host, port }];
    }),
  );
  const entry = own[application.entry] as Address;
  const probe = probeOf(boot.ready, application.entry);
  const readyPort = (probe?.kind === "http" && probe.port) || entry.port;
  const called = application.callees.flatMap((name) => own[name]?.port ?? []);
  const ownPorts = new Set([entry.port, readyPort, ...called]);
  await Promise.all([...ownPorts].map(publish));
  if (listen) Object.assign(creation.isolation, { isOn: true, ownPorts });
  // The file's own commands bypass the proxy, so no trial takes their calls for the application's.
  const plain = {
    port: entry.port,
    ports: await openPlainRoutes(callees, { own, listen }, creation),
  };
  for (const port of Object.values(plain.ports)) ownPorts.add(port);
  await runSetup(application, plain, boot, creation);

  const proxies = boot.needs.has("named-calls") ? new CallProxies(() => undefined) : undefined;
  const nodes = new Map<NodeName, RealNode>(boot.nodes.map((node) => [node, untouched(node)]));
  // Without an empty log, the report would miss that of each such store.
  for (const name of Object.keys(application.stores)) creation.sources.set(name, untouched(name));
  const starts: NodeStart[] = [...(containers?.starts ?? [])];
  for (const [node, { port }] of Object.entries(own)) {
    const caller = {
      node,
      listen,
      onTlsFailure: boot.tls?.onFailure,
      requiresTls: boot.tls?.passes || requiresTls(application.env(plain)),
    };
    const routes = proxies
      ? await openProxiedRoutes(caller, callees, proxies, creation)
      : plain.ports;
    const ports = { port, ports: routes };
    for (const route of Object.values(routes)) ownPorts.add(route);
    signal.throwIfAborted();
    nodes.set(
      node,
      await startProcess(application, { node, ports, originNs, workspace }, creation),
    );
    const words = ["sh", "-c", application.processes[node]?.script(ports) ?? ""];
    starts.push({ node, address: `127.0.0.1:${port}`, words, env: application.env(ports) });
  }
  boot.onProgress(`started ${Object.keys(own).join(", ")} on this machine`);

  const run: Shell["run"] = (script, limits) =>
    runCommand(application, plain, script, { signal, ...limits });
  return {
    nodes,
    starts,
    clients: { [application.entry]: entry },
    ready: {
      addresses: { [application.entry]: { ...entry, port: readyPort } },
      run: (node, { script, withinMs }) =>
        run(script({ node, nodes: boot.nodes, ip: entry.host }), { withinMs }),
    },
    links: { cut: refuse, join: refuse, probe: refuse, calls: callsOf(standIns, proxies) },
    runCheck: (node, script, done) =>
      containers?.control.nodes.includes(node)
        ? containers.runCheck?.(node, script, done)
        : runCheck({ run }, script, signal)
            .then((end) => withAdvice(end, creation))
            .then(done),
    ...(containers && { save: containers.collect }),
    provenance: { ...containers?.provenance, ...factsOf(application) },
    keep: refuse,
  };
}

/** A check may name a server that is no store, or use the socket of Docker. */
async function withAdvice(end: CommandOutcome, { isolation }: Creation): Promise<CommandOutcome> {
  if (end.error === undefined) return end;
  const error = new Error(end.error);
  await explainIsolation(error, isolation, []);
  return { ...end, error: error.message };
}

function factsOf({ processes, stores, network }: Placed): Record<string, string> {
  const servers = Object.entries(stores).map(
    ([name, { host, port }]) => `${name} at ${host}:${port}`,
  );
  return {
    driver: "process",
    clients: "127.0.0.1",
    network: network.listen ? "isolated" : "open",
    "local processes": Object.keys(processes).join(", "),
    ...(servers[0] && { "existing stores": servers.join(", ") }),
  };
}

function refuse(): Promise<never> {
  return Promise.reject(new Error("an application in `local` does not support this"));
}

/** A store or a stand-in, which nothing stops. */
function untouched(node: NodeName): RealNode {
  const never = () =>
    Promise.reject(new Error(`Whitewater stops only processes of \`local\`, and not ${node}`));
  return {
    ...{ kill: never, terminate: never, pause: never, setClock: never },
    ...{ start: async () => undefined, resume: async () => undefined },
    state: async () => "running",
    pid: () => null,
    read: async () => Buffer.alloc(0),
  };
}

function callsOf(standIns: Record<NodeName, ServedStandIn>, proxies?: CallProxies): CallControl {
  return {
    proxy: proxies?.control,
    readLedger: (name, done) =>
      setImmediate(done, null, standIns[name]?.ledger() ?? { effects: {} }),
    count: (done) => done(null, {}),
    setTrap: (_links, _trap, _isSet, done) => refuse().catch(done),
    probeTrap: (_links, _trap, done) => done(null, sumOfTraps([])),
  };
}

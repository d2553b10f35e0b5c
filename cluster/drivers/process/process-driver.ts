import { mkdir, rm } from "node:fs/promises";
import { connect } from "node:net";
import { join } from "node:path";
import type { BootOptions, Driver, KeptNode, Link, LinkState } from "../../interfaces/control.ts";
import { containersOf } from "../../interfaces/deployment.ts";
import { ClusterError } from "../../interfaces/errors.ts";
import type { Address, NodeName } from "../../interfaces/node-env.ts";
import { nodeFiles } from "../../interfaces/node-launch.ts";
import type { NodeStart } from "../../interfaces/node-start.ts";
import { encodeFrame } from "../../interfaces/utilities/frame-stream.ts";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";
import { createCollector, openLocalOutput } from "../assertions/collector.ts";
import { startLinkProxy } from "../proxy/link-proxy.ts";
import { bootCluster, type Creation, pidsOf, type RealCluster } from "../real-cluster.ts";
import { capabilities, memberOf } from "../real-control.ts";
import { findFreePorts } from "./find-free-ports.ts";
import { prepareSoftware } from "./local-software.ts";
import { createNodeProcess, type NodeProcess } from "./node-process.ts";
import { createWorkspace, keptSocket, removeDeadWorkspaces } from "./workspace.ts";

/** The driver for a machine without Docker: nodes are child processes, links are proxies. */
export function processDriver(): Driver {
  return {
    name: "process",
    supports: (deployment) =>
      deployment.kind === "program" || containersOf({ deployment })?.localOf !== undefined,
    capabilities,
    unavailable: async () =>
      process.platform === "win32" ? "Windows has no signal to pause a process" : null,
    boot: (options) =>
      bootCluster(options, (creation) => createProcesses(options, creation), asClusterError),
  };
}

async function createProcesses(
  boot: BootOptions,
  { cleanUps, onExit, onStart, sources, watchOutput }: Creation,
): Promise<RealCluster> {
  const { nodes, originNs, signal } = boot;
  await removeDeadWorkspaces();
  const workspace = await createWorkspace(boot.run);
  cleanUps.push(() => rm(workspace, { recursive: true, force: true }));
  const { isOurs, provenance, programOf } = await prepareSoftware(boot, workspace);
  const { hasAssertions, ofRole } = containersOf(boot) ?? {};
  const output = hasAssertions ? await openLocalOutput(boot.run, cleanUps) : null;
  signal.throwIfAborted();

  const ports = await findFreePorts(2 * nodes.length);
  const addressAt = (at: number): Address => ({ host: "127.0.0.1", port: ports[at] ?? 0 });
  const peerOf = (node: NodeName): Address =>
    addressAt((isOurs ? nodes.length : 0) + nodes.indexOf(node));
  const others = (node: NodeName): NodeName[] => nodes.filter((other) => other !== node);
  const proxy = await startLinkProxy(
    nodes.flatMap((from) => others(from).map((to) => ({ from, to, target: peerOf(to) }))),
    { isTwoWay: !isOurs },
  );
  cleanUps.push(proxy.close);
  signal.throwIfAborted();

  const processes = new Map<NodeName, NodeProcess>();
  const starts: NodeStart[] = [];
  cleanUps.push(() => Promise.all([...processes.values()].map((each) => each.kill())));
  for (const [at, node] of nodes.entries()) {
    const folder = join(workspace, node);
    await mkdir(nodeFiles(folder).data, { recursive: true });
    const addresses = others(node).map((to) => [to, proxy.address({ from: node, to })] as const);
    const launch = {
      node,
      nodes,
      folder,
      originNs,
      exitWithStdin: true,
      client: addressAt(at),
      peer: peerOf(node),
      peers: Object.fromEntries(addresses),
    };
    // If the proxy is gone, the next cut reports it.
    const onChange = (): void => {
      proxy.guard([...pidsOf(processes).values()]).catch(() => undefined);
    };
    const described = programOf(launch);
    const { PATH: _, ...env } = described.env;
    starts.push({ node, address: `127.0.0.1:${ports[at]}`, ...(!isOurs && { ...described, env }) });
    const program = { ...described, env: { ...described.env, ...output?.envOf(node) } };
    const created = createNodeProcess({ launch, program, onChange, onExit, onStart, watchOutput });
    const start = (): Promise<void> => {
      void output?.sweep();
      return created.start();
    };
    processes.set(node, { ...created, start });
    sources.set(node, created);
  }
  await Promise.all([...processes.values()].map((each) => each.start()));
  boot.onProgress(`started ${nodes.length} nodes as local processes on 127.0.0.1`);

  return {
    keep: () => keepProcesses(workspace, proxy, processes, starts),
    starts,
    assertions: output && createCollector({ nodes: output, clients: output }, originNs),
    nodes: processes,
    links: linksOf(proxy, processes, isOurs),
    clients: Object.fromEntries(
      nodes.flatMap((node, at) => (ofRole?.[node]?.port === 0 ? [] : [[node, addressAt(at)]])),
    ),
    provenance: {
      driver: "process",
      ...provenance,
      clients: boot.needs.has("lose-messages") ? "127.0.0.1, through a proxy" : "127.0.0.1",
    },
  };
}

async function keepProcesses(
  workspace: string,
  proxy: Awaited<ReturnType<typeof startLinkProxy>>,
  processes: ReadonlyMap<NodeName, NodeProcess>,
  starts: readonly NodeStart[],
): Promise<KeptNode[]> {
  const socket = keptSocket(workspace);
  await proxy.stay(socket);
  return starts.map(({ node, address: own }) => {
    const process = memberOf(processes, node);
    const address = process.isRunning() ? own : null;
    process.leave(socket);
    return { node, address, look: `tail ${nodeFiles(join(workspace, node)).log}` };
  });
}

function linksOf(
  proxy: Awaited<ReturnType<typeof startLinkProxy>>,
  processes: ReadonlyMap<NodeName, NodeProcess>,
  isOurs: boolean,
): RealCluster["links"] {
  /** Silence indicates a cut only if the far end could have responded. */
  async function stateOf(link: Link): Promise<LinkState> {
    const answer = await probeLink(proxy.address(link), isOurs);
    if (answer === "echo") return "open";
    return answer === "silence" && memberOf(processes, link.to).isRunning() ? "cut" : "unknown";
  }

  /** Our probes pass through the proxies in any case, so they would confirm a cut that the nodes go around. */
  async function cut(links: readonly Link[]): Promise<unknown> {
    if (isOurs || (await proxy.isUsed())) return proxy.cut(links);
    throw new Error(
      "the nodes sent no traffic through Whitewater's proxies, so partitions cannot affect them. " +
        "Pass `addresses` to the nodes in the system file's `local` command, or use Docker",
    );
  }

  return { ...proxy, cut, probe: (links) => Promise.all(links.map(stateOf)) };
}

const diskCodes = ["ENOSPC", "EDQUOT", "EROFS", "EACCES", "ENOTDIR", "ENOENT"];

/** Converts an operating system error into one that the user can act on. */
function asClusterError(error: unknown): unknown {
  const { code = "", message } = error as NodeJS.ErrnoException;
  if (!diskCodes.includes(code)) return error;
  const problem = `cannot write the nodes' files: ${message}`;
  return new ClusterError("E_DISK", problem, {}, { cause: error });
}

/** The outcome of a probe: an echo, silence, or a refused or closed connection. */
type ProbeAnswer = "echo" | "silence" | "closed";

const silenceMs = scaled(1000);

/**
 * Sends a probe frame to a node's peer port and waits up to 1 s for its echo. A third-party program would not understand the
 * frame, so the probe closes its side instead, and the link closing in return counts as the echo.
 */
function probeLink({ host, port }: Address, isOurs: boolean): Promise<ProbeAnswer> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, noDelay: true });
    const finish = (answer: ProbeAnswer): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(answer);
    };
    const timer = setTimeout(() => finish("silence"), silenceMs);
    if (isOurs) socket.write(encodeFrame({ probe: "link" }));
    else socket.end().on("end", () => finish("echo"));
    // Any data is the echo, because nothing else is ever sent to a probe.
    socket.on("data", () => finish("echo"));
    socket.on("error", () => finish("closed"));
    socket.on("close", () => finish("closed"));
  });
}

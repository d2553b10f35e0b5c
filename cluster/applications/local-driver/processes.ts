import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { commandWithinMs, describeFailure } from "../../drivers/command-end.ts";
import { runOnMachine, wordsOf } from "../../drivers/machine-shell.ts";
import { findFreePorts } from "../../drivers/process/find-free-ports.ts";
import { createNodeProcess, type NodeProcess } from "../../drivers/process/node-process.ts";
import type { Creation } from "../../drivers/real-cluster.ts";
import type { ScriptEnd, ScriptLimits } from "../../drivers/shell.ts";
import type { BootOptions } from "../../interfaces/control.ts";
import { ClusterError } from "../../interfaces/errors.ts";
import type { LocalApplication, LocalPorts } from "../../interfaces/local-application.ts";
import type { Address, NodeName } from "../../interfaces/node-env.ts";
import { durationText, raiseTimeout } from "../../interfaces/timeouts.ts";
import { environment } from "../../interfaces/utilities/environment.ts";
import { quotable } from "../../interfaces/utilities/plain-text.ts";
import { whyClosed } from "./forwarder.ts";
import type { Network } from "./isolation/namespace.ts";

/** An application, and the network in which it runs. */
export type Placed = LocalApplication & { readonly network: Network };

/** Ends the whole process group when standard input closes, so that no server outlives a Whitewater that was killed. */
const withGuard = 'exec 3<&0; (read -r _ <&3; kill -KILL 0) & exec sh -c "$0" </dev/null 3<&-';

/** A server that already has a fixed port would get the trials, and may use real data. */
export async function chooseAddresses({
  processes,
}: LocalApplication): Promise<Record<NodeName, Address>> {
  const free = await findFreePorts(Object.keys(processes).length);
  const addresses: Record<NodeName, Address> = {};
  for (const [at, [node, { port: fixed }]] of Object.entries(processes).entries()) {
    addresses[node] = { host: "127.0.0.1", port: fixed ?? free[at] ?? 0 };
    if (fixed !== undefined && (await whyClosed(addresses[node])) === null) {
      const message = `another program listens on port ${fixed}, which ${node} needs. Stop that program, or remove the port from \`entry\` and let ${node} listen on PORT`;
      throw new ClusterError("E_PORT_IN_USE", message, { node });
    }
  }
  return addresses;
}

/** The folder and the whole environment of a process or a command. */
function placeOf(
  { folder, env }: LocalApplication,
  ports: LocalPorts,
): { cwd: string; env: Record<string, string> } {
  const all = Object.entries({ ...environment(), PORT: String(ports.port), ...env(ports) });
  const set = all.filter((one): one is [string, string] => one[1] !== undefined);
  return { cwd: folder, env: Object.fromEntries(set) };
}

/** Runs a command of the system file where the application runs. */
export function runCommand(
  application: Placed,
  ports: LocalPorts,
  script: string | readonly string[],
  limits: ScriptLimits,
): Promise<ScriptEnd> {
  const place = placeOf(application, ports);
  return runOnMachine(application.network.enter(wordsOf(script), place.cwd), limits, place);
}

export async function runSetup(
  application: Placed,
  ports: LocalPorts,
  boot: BootOptions,
  { sources }: Creation,
): Promise<void> {
  const { signal, timeouts, onProgress, onDetail } = boot;
  const withinMs = timeouts?.setupMs ?? commandWithinMs;
  if (application.setup[0]) onProgress("running the setup");
  for (const { place, script } of application.setup) {
    const end = await runCommand(application, ports, script(ports), { withinMs, signal });
    signal.throwIfAborted();
    if (end.said) onDetail?.(`setup | ${quotable(end.said).replaceAll("\n", "\nsetup | ")}`);
    if (end.code === 0) continue;
    const stopped = `did not finish within ${durationText(withinMs)} (${raiseTimeout("setup", withinMs)})`;
    const message = `${place}: setup ${describeFailure(end, stopped)}`;
    // The message has only a summary of the output.
    sources.set("setup", { read: async (file) => Buffer.from(file === "log" ? end.said : "") });
    throw new ClusterError("E_NODE_UNHEALTHY", message);
  }
}

export async function startProcess(
  application: Placed,
  launch: { node: NodeName; ports: LocalPorts; originNs: number; workspace: string },
  creation: Creation,
): Promise<NodeProcess> {
  const { node, ports, originNs, workspace } = launch;
  const folder = join(workspace, node);
  await mkdir(folder);
  const { cwd, env } = placeOf(application, ports);
  const script = application.processes[node]?.script(ports) ?? "";
  const words = application.network.enter(["sh", "-c", withGuard, script], cwd);
  const created = createNodeProcess({
    ...creation,
    launch: { node, originNs, folder },
    program: { words, env, workingFolder: cwd, isGroup: true },
    onChange: () => undefined,
  });
  creation.sources.set(node, created);
  creation.cleanUps.push(created.kill);
  await created.start();
  if (node !== application.entry) return created;
  const advice = application.processes[node]?.port ? "" : ". It must listen on the port in PORT";
  const whyUnhealthy = async () =>
    (await application.network.whyClosed(ports.port))?.concat(advice) ?? null;
  return { ...created, whyUnhealthy };
}

import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { createInterface } from "node:readline";
import type { AgentCommand } from "../../../agent/agent-protocol.ts";
import { createRpcClient } from "../../../rpc.ts";
import { machineFiles } from "../machine-protocol.ts";
import { findPod } from "./cgroups.ts";
import { closeGate, markingEnvironment } from "./firewall.ts";
import { record } from "./journal.ts";
import { type NetworkNamespace, openNetwork } from "./network-namespace.ts";
import { sendSignal, startTimeOf } from "./processes.ts";

// Runs in the agent of a Kubernetes node, and starts the program that injects network faults in each pod. A new pod of a node
// that is cut off (`isCut`) gets a gate, which drops all incoming packets until `admit` says that the partition's rules are
// set.

export type WatchedPod = {
  /** The address that the API reports. It decides if the pod has several. */
  ip: string | null;
  isCut: boolean;
  admit(): void;
  ask(command: AgentCommand, withinMs?: number): Promise<unknown>;
  close(): void;
};

type Options = {
  readonly hierarchy: string;
  readonly onNetwork: (ip: string) => void;
  readonly onLost: (reason: string) => void;
};

/** A pod's cgroup precedes its sandbox, so only the cheap second search needs to be frequent. */
const pollMs = { cgroup: 100, sandbox: 10, idle: 1000 };
/** A pod that takes longer to start is probably stuck or deleted. */
const hurryForMs = 60_000;

/** Keeps an agent in a pod's network namespace, from its first address until the pod is gone. */
export function watchPod(uid: string, { hierarchy, onNetwork, onLost }: Options): WatchedPod {
  const hurryUntilMs = performance.now() + hurryForMs;
  let cgroup: string | null = null;
  let agent: ReturnType<typeof startPodAgent> | null = null;
  let openGate: (() => void) | null = null;
  let timer = setTimeout(poll);
  const isGone = (): boolean => cgroup !== null && !existsSync(cgroup);

  function enter(pod: string): void {
    const network = openNetwork(pod);
    if (network === null) return;
    const [only = null, ...others] = network.addresses;
    const ip = only !== null && others.length === 0 ? only : watched.ip;
    if (ip === null || network.id === agent?.network.id) {
      network.close();
      return;
    }
    // The kubelet replaces a sandbox that has died, and the pod gets a new network.
    agent?.close();
    record({ kind: "rules", cgroup: pod });
    openGate = watched.isCut ? closeGate(pod, network) : null;
    agent = startPodAgent(pod, network, onLost);
    onNetwork(ip);
  }

  function poll(): void {
    cgroup ??= findPod(hierarchy, uid);
    if (cgroup !== null) enter(cgroup);
    const awaited = cgroup === null ? "cgroup" : "sandbox";
    const isUrgent = agent === null && performance.now() < hurryUntilMs;
    if (isGone()) watched.close();
    else timer = setTimeout(poll, pollMs[isUrgent ? awaited : "idle"]);
  }

  const watched: WatchedPod = {
    ip: null,
    isCut: false,
    admit() {
      if (agent !== null) openGate?.();
      openGate = null;
    },
    async ask(command, withinMs) {
      if (agent === null || isGone()) throw new Error("the pod is gone");
      if (command.kind === "turn" || (command.args as { turnsClocks?: boolean }).turnsClocks)
        throw new Error("a pod's agent sees the whole node, so it must not skew clocks");
      return agent.ask(command, withinMs);
    },
    close() {
      clearTimeout(timer);
      agent?.close();
      agent = null;
    },
  };
  return watched;
}

function startPodAgent(cgroup: string, network: NetworkNamespace, onLost: Options["onLost"]) {
  // It reads packets from the network, so it keeps only the capabilities for that.
  const limited = ["setpriv", "--inh-caps=-all", "--bounding-set=-all,+net_admin,+net_raw"];
  const child = spawn(
    "nsenter",
    [network.option, ...limited, process.execPath, machineFiles.podAgent],
    {
      env: markingEnvironment(cgroup),
      stdio: ["pipe", "pipe", "inherit"],
      detached: true,
    },
  );
  const { pid, stdin, stdout } = child;
  if (pid === undefined) throw new Error("cannot start a pod's agent");
  record({ kind: "pod-agent", pid, startTime: startTimeOf(pid) });
  const { ask, onAnswer, onGone } = createRpcClient<AgentCommand>(
    (request) => stdin.write(`${JSON.stringify(request)}\n`),
    (what) => new Error(`the pod's agent ${what}`),
  );
  const lines = createInterface({ input: stdout }).on("line", (line) => onAnswer(JSON.parse(line)));
  stdin.on("error", () => {}); // its exit is reported
  child.on("exit", (code, signal) => {
    sendSignal(-pid, "SIGKILL");
    onLost(`a pod's agent exited with ${signal ?? `code ${code}`}`);
  });
  return {
    network,
    ask,
    close(): void {
      child.removeAllListeners("exit");
      lines.close();
      sendSignal(-pid, "SIGKILL");
      onGone("has ended, because the pod is gone");
      network.close();
    },
  };
}

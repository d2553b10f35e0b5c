import type { ClockSetting } from "../../../interfaces/control.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import type { AskAgent } from "../../agent/agent-protocol.ts";

// A privileged agent on each Kubernetes node injects faults into the pods there. `node` always means a node of the system under
// test. A kill is a `hold`: the kubelet does not learn of the exit, and so restarts nothing until the heal calls `release`.

/** The fault agent in the network namespace of one pod. */
export type PodAgent = { readonly ask: AskAgent };

/** The privileged agents of one run. The methods act on the role's container in a node's current pod, and are idempotent. */
export type Agents = {
  /**
   * Ends the container's processes, and hides their exit from the kubelet. With `graceMs`, they first get SIGTERM and that
   * long to exit. Until `release`, each later container of the node is killed and held too.
   */
  hold(node: NodeName, graceMs?: number): Promise<void>;
  release(node: NodeName): Promise<void>;
  /** Kills an init container of the node's pod. Resolves with false if it had already exited. */
  killInit(node: NodeName, containerId: string): Promise<boolean>;
  /** Affects only the current container, because a liveness probe may rightly replace it. */
  setFrozen(node: NodeName, isFrozen: boolean): Promise<void>;
  /** The setting also applies to the node's later containers and pods. */
  setClock(node: NodeName, setting: ClockSetting): Promise<void>;
  readClock(node: NodeName): Promise<number | null>;
  readCpuWait(node: NodeName): Promise<number>;
  /** Asks the kernel. A held container is `gone`. */
  state(node: NodeName): Promise<"running" | "paused" | "gone">;
  /**
   * Calls the listener once for each present and future pod of a node, as soon as its network has an address. That is
   * usually before its program starts. The listener sends `hello`. The agent's calls reject once the pod is gone.
   *
   * The program may start before the listener has added its rules. If `isCut` holds for the node, its new pod therefore
   * receives no packets until the listener's promise resolves.
   */
  onPodNetwork(
    listener: (node: NodeName, pod: PodNetwork) => unknown,
    isCut?: (node: NodeName) => boolean,
  ): void;
  /** Undoes every fault. */
  close(): Promise<void>;
};

export type PodNetwork = { readonly uid: string; readonly ip: string; readonly agent: PodAgent };

import type { ClockSetting } from "../../../interfaces/control.ts";
import type { AgentCommand } from "../../agent/agent-protocol.ts";

// `hold` kills a container and hides the exit from the kubelet, which therefore restarts it only after `release`.

export type ContainerId = { readonly uid: string; readonly containerId: string };

/** The calls that the agent of a machine, which is a Kubernetes node, supports. */
export type MachineCalls = {
  /** `podAgent` and `undo` are bundled programs. */
  start(args: { readonly podAgent: string; readonly undo: string }): Promise<void>;
  /** The agent exits unless the next renewal arrives within `leaseMs`. */
  renew(args: { readonly leaseMs: number }): Promise<void>;
  /** Declares a pod to be part of the run. The agent refuses calls for all other pods. */
  watch(args: {
    readonly uid: string;
    readonly ip: string | null;
    readonly isCut: boolean;
  }): Promise<void>;
  /** A pod that `isCut` when its network appears receives no packets until this call. */
  admit(args: { readonly uid: string }): Promise<void>;
  /** Passes a call to the agent in the pod's network namespace. */
  forward(args: {
    readonly uid: string;
    readonly command: AgentCommand;
    readonly withinMs: number | undefined;
  }): Promise<unknown>;
  hold(args: ContainerId & { readonly graceMs: number }): Promise<void>;
  release(args: ContainerId): Promise<void>;
  freeze(args: ContainerId & { readonly isFrozen: boolean }): Promise<void>;
  clock(args: ContainerId & ClockSetting): Promise<void>;
  /** How far the container's wall clock is ahead of the machine's, in milliseconds. */
  offset(args: ContainerId): Promise<number | null>;
  cpuWait(args: ContainerId): Promise<number>;
  state(args: ContainerId): Promise<"running" | "paused" | "gone">;
  /** Undoes the faults of a container that has been replaced. */
  forget(args: ContainerId): Promise<void>;
  /** Undoes every fault. No call may follow. */
  close(args: Readonly<Record<string, never>>): Promise<void>;
};

export type MachineCommand = { readonly kind: keyof MachineCalls; readonly args: unknown };

/** A line that the agent sends without a request, once `forward` works for a pod. */
export type NetworkFound = { readonly uid: string; readonly ip: string };

/** The paths in the agent's pod. `folder` outlasts a restart of the container. */
export const machineFiles = {
  cgroups: "/node/cgroup",
  folder: "/whitewater",
  /** A named pipe that the agent keeps open for as long as it runs. */
  alive: "/whitewater/alive",
  /** Touching this file also renews the lease. */
  lease: "/whitewater/lease",
  journal: "/whitewater/journal.json",
  undo: "/whitewater/undo.cjs",
  podAgent: "/whitewater/pod-agent.cjs",
} as const;

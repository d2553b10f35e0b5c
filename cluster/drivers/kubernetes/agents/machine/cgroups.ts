import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { ContainerId } from "../machine-protocol.ts";
import { readText, unlessGone } from "./processes.ts";

// The agent finds processes only through the cgroup folder of a pod, so it cannot reach those of another pod.
// It never reads /proc/PID/cgroup, whose paths depend on the reader's cgroup namespace.

const uidPattern = "[0-9a-f]{8}(?:[-_][0-9a-f]{4}){3}[-_][0-9a-f]{12}";
/** The names that the kubelet's cgroupfs and systemd drivers use. */
const podName = new RegExp(`(?:^|-)pod(${uidPattern})(?:\\.slice)?$`);
/** It must not match `crio-conmon-ID`, whose process belongs to the runtime. */
const containerName = /^(?:cri-containerd-|crio-|docker-)?([0-9a-f]{64})(?:\.scope)?$/;

/** The hierarchy that has the freezer, given the machine's /sys/fs/cgroup. */
export function findHierarchy(mount: string): string {
  if (existsSync(join(mount, "cgroup.controllers"))) return mount;
  if (existsSync(join(mount, "freezer"))) return join(mount, "freezer");
  throw new Error("the node has neither cgroup v2 nor the freezer of cgroup v1");
}

/** Searches at any depth, because a machine may itself be a container. It skips the folders that other pods can create. */
export function findPod(folder: string, uid: string): string | null {
  for (const child of childrenOf(folder)) {
    const owner = podName.exec(basename(child))?.[1]?.replaceAll("_", "-");
    if (owner === uid) return child;
    const found = owner === undefined ? findPod(child, uid) : null;
    if (found !== null) return found;
  }
  return null;
}

/** Includes the pod's sandbox. */
export function containersOf(pod: string): string[] {
  return childrenOf(pod).filter((child) => containerName.test(basename(child)));
}

export function findContainer(hierarchy: string, { uid, containerId }: ContainerId): string | null {
  const pod = findPod(hierarchy, uid);
  const containers = pod === null ? [] : containersOf(pod);
  return (
    containers.find((child) => containerName.exec(basename(child))?.[1] === containerId) ?? null
  );
}

/** The live processes of a cgroup and of those below it. */
export function processesOf(cgroup: string): number[] {
  if (readText(join(cgroup, "cgroup.type")) === "threaded\n") return [];
  const pids = readText(join(cgroup, "cgroup.procs")).split("\n").map(Number);
  // A process outside the agent's PID namespace is listed as 0, and a signal to 0 would hit the agent's own group.
  return [...pids.filter((pid) => pid > 1), ...childrenOf(cgroup).flatMap(processesOf)];
}

/** Freezing takes a moment. `isFrozen` reports when it is complete. */
export function requestFrozen(cgroup: string, wantsFrozen: boolean): void {
  const [file, value] = existsSync(join(cgroup, "freezer.state"))
    ? ["freezer.state", wantsFrozen ? "FROZEN" : "THAWED"]
    : ["cgroup.freeze", wantsFrozen ? "1" : "0"];
  unlessGone(() => writeFileSync(join(cgroup, file), value, { flag: "r+" }));
}

export function isFrozen(cgroup: string): boolean {
  const state = readText(join(cgroup, "freezer.state")) || readText(join(cgroup, "cgroup.events"));
  return /^(FROZEN|frozen 1)$/m.test(state);
}

function childrenOf(folder: string): string[] {
  const entries = unlessGone(() => readdirSync(folder, { withFileTypes: true })) ?? [];
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => join(folder, name));
}

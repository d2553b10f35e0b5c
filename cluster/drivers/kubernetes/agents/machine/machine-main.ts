import { constants, openSync, statSync, writeFileSync } from "node:fs";
import { isSupportedProcessor } from "../../../agent/processors.ts";
import { allSettled } from "../../../all-settled.ts";
import { serveLines } from "../../../rpc.ts";
import {
  type ContainerId,
  type MachineCalls,
  type MachineCommand,
  machineFiles,
  type NetworkFound,
} from "../machine-protocol.ts";
import { findContainer, findHierarchy } from "./cgroups.ts";
import { Container } from "./container.ts";
import { installTools } from "./firewall.ts";
import { record, undoJournal } from "./journal.ts";
import { startTimeOf } from "./processes.ts";
import { type WatchedPod, watchPod } from "./watch-pod.ts";

// The agent of one Kubernetes node. Whenever something goes wrong, it simply exits: its pod's main process then undoes the
// faults in the journal.

process.on("uncaughtException", (error) => quit(String(error)));
openSync(machineFiles.alive, constants.O_WRONLY);

const hierarchy = findHierarchy(machineFiles.cgroups);
const pods = new Map<string, WatchedPod>();
const containers = new Map<string, Container>();
let lease: NodeJS.Timeout | undefined;
let isClosed = false;

function quit(reason: string): never {
  process.stderr.write(`${reason}\n`);
  process.exit(1);
}

function podOf(uid: string): WatchedPod {
  const pod = pods.get(uid);
  if (pod === undefined) throw new Error(`the pod ${uid} is not part of this run`);
  return pod;
}

/** Null if the container has ended. `change` is recorded in the journal. */
function containerOf(id: ContainerId, change?: "freeze" | "clock"): Container | null {
  podOf(id.uid);
  let container = containers.get(id.containerId);
  if (container === undefined) {
    const cgroup = findContainer(hierarchy, id);
    if (cgroup === null) return null;
    container = new Container(cgroup);
    containers.set(id.containerId, container);
  }
  if (change !== undefined) record({ kind: change, cgroup: container.cgroup });
  return container;
}

function expireIn(leftMs: number, leaseMs: number): void {
  clearTimeout(lease);
  if (leftMs <= 0) quit(`its lease expired, because Whitewater was silent for ${leaseMs / 1000} s`);
  lease = setTimeout(() => {
    const touchedMs = statSync(machineFiles.lease, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    expireIn(touchedMs + leaseMs - Date.now(), leaseMs);
  }, leftMs);
}

const calls: MachineCalls = {
  async start({ podAgent, undo }) {
    writeFileSync(machineFiles.podAgent, podAgent);
    writeFileSync(machineFiles.undo, undo);
    record({ kind: "agent", pid: process.pid, startTime: startTimeOf(process.pid) });
    await installTools();
  },
  renew: async ({ leaseMs }) => expireIn(leaseMs, leaseMs),
  async watch({ uid, ip, isCut }) {
    const onNetwork = (found: string) =>
      process.stdout.write(`${JSON.stringify({ uid, ip: found } satisfies NetworkFound)}\n`);
    if (!pods.has(uid)) pods.set(uid, watchPod(uid, { hierarchy, onNetwork, onLost: quit }));
    podOf(uid).ip = ip;
    podOf(uid).isCut = isCut;
  },
  admit: async ({ uid }) => podOf(uid).admit(),
  forward: ({ uid, command, withinMs }) => podOf(uid).ask(command, withinMs),
  hold: async (args) => containerOf(args)?.hold(args.graceMs),
  release: async (id) => containerOf(id)?.release(),
  freeze: async (args) => containerOf(args, "freeze")?.setFrozen(args.isFrozen),
  async clock(args) {
    if (isSupportedProcessor) await containerOf(args, "clock")?.setClock(args);
    else if (args.offsetMs !== 0 || args.rate !== 1)
      throw new Error(
        `clock faults need x86-64 or arm64, and the node's processor is ${process.arch}`,
      );
  },
  offset: async (id) => containerOf(id)?.readOffset() ?? null,
  cpuWait: async (id) => containerOf(id)?.readCpuWait() ?? 0,
  state: async (id) => containerOf(id)?.state() ?? "gone",
  async forget({ containerId }) {
    await containers.get(containerId)?.close();
    containers.delete(containerId);
  },
  async close() {
    isClosed = true;
    for (const pod of pods.values()) pod.close();
    await allSettled([...containers.values()].map((container) => container.close()));
    await undoJournal();
  },
};

serveLines<MachineCommand>(({ kind, args }) => {
  if (isClosed && kind !== "renew") throw new Error("the agent is closed");
  return calls[kind](args as never);
}).on("close", () => process.exit(0));

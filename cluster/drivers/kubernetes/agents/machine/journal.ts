import { renameSync, writeFileSync } from "node:fs";
import { allSettled } from "../../../all-settled.ts";
import { machineFiles } from "../machine-protocol.ts";
import { processesOf, requestFrozen } from "./cgroups.ts";
import { createContainerClock } from "./container-clock.ts";
import { removeRules } from "./firewall.ts";
import { readText, sendSignal, startTimeOf } from "./processes.ts";

// The agent on a Kubernetes node records each fault before it injects it, so that another process can undo it if the agent
// dies. A kill needs no entry: the tracer that hides the exit from the kubelet ends with the agent.

type Entry =
  | {
      readonly kind: "agent" | "pod-agent";
      readonly pid: number;
      readonly startTime: number | null;
    }
  | { readonly kind: "freeze" | "clock" | "rules"; readonly cgroup: string };

const recorded = new Set<string>();

export function record(entry: Entry): void {
  const line = JSON.stringify(entry);
  if (recorded.has(line)) return;
  writeFileSync(`${machineFiles.journal}.next`, `[${[...recorded, line].join(",")}]`);
  renameSync(`${machineFiles.journal}.next`, machineFiles.journal);
  recorded.add(line);
}

/** Idempotent. False if the rules of a pod are out of reach for now. */
export async function undoJournal(): Promise<boolean> {
  const read = (): Entry[] => JSON.parse(readText(machineFiles.journal) || "[]");
  // End the writers first, and read again after each step, because they may have added entries.
  for (const writer of ["agent", "pod-agent"])
    await allSettled(
      read()
        .filter(({ kind }) => kind === writer)
        .map(undo),
    );
  return (await allSettled(read().map(undo))).every(Boolean);
}

async function undo(entry: Entry): Promise<boolean> {
  if ("pid" in entry) {
    const { kind, pid, startTime } = entry;
    const isRunning = startTime !== null && startTimeOf(pid) === startTime;
    // A pod's agent leads a process group, which may include a running iptables.
    if (isRunning && pid !== process.pid) sendSignal(kind === "agent" ? pid : -pid, "SIGKILL");
    return true;
  }
  if (entry.kind === "rules") return removeRules(entry.cgroup);
  requestFrozen(entry.cgroup, false);
  if (entry.kind === "clock") {
    await createContainerClock(entry.cgroup).close();
    // The agent may have died while it had stopped a process to patch it.
    for (const pid of processesOf(entry.cgroup)) sendSignal(pid, "SIGCONT");
  }
  return true;
}

import { checksFor, type ModelName, models } from "../../workloads/models.ts";
import { formatCheck } from "../../workloads/reader/convert-workload.ts";
import type { System } from "./system.ts";

/**
 * What a system is put through; its file may leave some out. Each has its turn within the load, whatever is drawn. A
 * node is gone for so long that stores which take some seconds to notice go on without it.
 */
const onNodes = [
  { fault: "kill", nodes: "random", every: "20s..25s", restartAfter: "7s..9s" },
  { fault: "pause", nodes: "random", every: "20s..25s", for: "8s" },
  { fault: "lose-messages", replies: "10%", every: "20s..25s", for: "3s" },
];
/** One node has no links. */
const onLinks = [
  { fault: "partition", shape: "halves", every: "20s..25s", for: "8s" },
  { fault: "slow-links", delayUpTo: "100ms", every: "20s..25s", for: "3s" },
];

export const defaultFaults: readonly string[] = [...onNodes, ...onLinks].map(({ fault }) => fault);

/** The default faults that a system does not promise to survive. */
export function unpromisedFaults({ survives }: Pick<System, "survives">): readonly string[] {
  return survives === null ? [] : defaultFaults.filter((fault) => !survives.includes(fault));
}

/**
 * Schedules under which a campaign plays the default workload, beside its own faults. `late-answers` is built around a
 * leader, and needs three nodes: where nobody tells who leads it proves nothing.
 */
export function defaultSchedules(
  system: Pick<System, "leader" | "nodesDefault" | "survives">,
): readonly string[] {
  const unpromised = unpromisedFaults(system);
  const isOwed = !unpromised.includes("pause") && !unpromised.includes("slow-links");
  return system.leader !== null && system.nodesDefault >= 3 && isOwed ? ["late-answers"] : [];
}

/** What `run SYSTEM.yaml` does: a workload file, with clients, faults and checks that suit the model. */
export function defaultWorkload(system: System): Readonly<Record<string, unknown>> {
  const { name, promise, checkOptions, client } = system;
  const model = system.model as ModelName;
  const known = client.kind === "http" ? Object.keys(client.operations) : client.operations;
  const { keys, operations } = models[model].load;
  const checks = checksFor(model, promise);
  const unpromised = unpromisedFaults(system);
  const faults = system.nodesDefault === 1 ? onNodes : [...onNodes, ...onLinks];
  return {
    name,
    subject: name,
    clients: 10,
    duration: "60s",
    model,
    keys,
    operations: operations.filter(({ f }) => known.includes(f)),
    nemesis: {
      faults: faults.filter(({ fault }) => !unpromised.includes(fault)),
    },
    // Reading the system refuses a promise that nothing can check.
    check: [
      ...(typeof checks === "string"
        ? []
        : checks.map((check) => ({ ...formatCheck(check), ...checkOptions }))),
      { checker: "recovery" },
      { checker: "stats" },
    ],
  };
}

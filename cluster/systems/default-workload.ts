import { checksFor, type ModelName, models } from "../../workloads/models.ts";
import { formatCheck } from "../../workloads/reader/convert-workload.ts";
import { formatDuration } from "../../workloads/yaml/units.ts";
import { operationsOf, type System } from "./system.ts";

export const defaultFaults: readonly string[] = [
  "kill",
  "pause",
  "lose-messages",
  "partition",
  "slow-links",
];

/** An election after a full restart may take as long as a failover, so the limit is as generous. */
const recoveryDefaultMs = 30_000;

/** The default schedule, in order. The faults that find the most come first, because `--duration` may cut it short. */
function scheduleOf(system: System): readonly { readonly fault: string }[] {
  const { nodesDefault, hasFailover, allowsRestartAll, timeouts } = system;
  const loseMessages = { fault: "lose-messages", replies: "10%", for: "3s" };
  if (nodesDefault === 1) {
    const kill = { fault: "kill", nodes: "all", restartAfter: "1s..2s" };
    const pause = { fault: "pause", nodes: "all", for: "5s" };
    return [kill, pause, kill, loseMessages, kill];
  }
  const until = hasFailover ? { until: "failover" } : {};
  const hold = hasFailover ? formatDuration(timeouts.failoverMs) : "8s";
  const faults = [
    { fault: "partition", shape: "isolate-leader", ...until, for: hold },
    { fault: "kill", nodes: "leader", ...until, restartAfter: hold },
    { fault: "pause", nodes: "leader", ...until, for: hold },
    loseMessages,
    { fault: "slow-links", delayUpTo: "100ms", for: "3s" },
    { fault: "partition", shape: "halves", for: "4s" },
  ];
  const restartAll = { fault: "kill", nodes: "all", restartAfter: "1s" };
  return allowsRestartAll ? [...faults, restartAll] : faults;
}

/** The default faults that a system does not promise to survive. */
export function unpromisedFaults({ survives }: Pick<System, "survives">): readonly string[] {
  return survives === null ? [] : defaultFaults.filter((fault) => !survives.includes(fault));
}

/**
 * The schedules that a campaign runs with the default workload, in addition to its own faults. `late-answers` targets a leader
 * and needs three nodes, so it proves nothing if the leader is unknown.
 */
export function defaultSchedules(
  system: Pick<System, "leader" | "nodesDefault" | "survives">,
): readonly string[] {
  const unpromised = unpromisedFaults(system);
  const isOwed = !unpromised.includes("pause") && !unpromised.includes("slow-links");
  return system.leader !== null && system.nodesDefault >= 3 && isOwed ? ["late-answers"] : [];
}

/** The workload of `run SYSTEM.yaml`, with clients, faults and checks that suit the model. */
export function defaultWorkload(system: System): Readonly<Record<string, unknown>> {
  const { name, promise, checkOptions } = system;
  const model = system.model as ModelName;
  const { keys, operations } = models[model].load;
  const checks = checksFor(model, promise);
  const unpromised = unpromisedFaults(system);
  return {
    name,
    subject: name,
    model,
    keys,
    operations: operations.filter(({ f }) => operationsOf(system).includes(f)),
    nemesis: {
      sequential: true,
      faults: scheduleOf(system).filter(({ fault }) => !unpromised.includes(fault)),
    },
    // Reading the system file rejects a guarantee that no checker supports.
    check: [
      ...(typeof checks === "string"
        ? []
        : checks.map((check) => ({ ...formatCheck(check), ...checkOptions }))),
      {
        checker: "recovery",
        within: formatDuration(system.timeouts.recoveryMs ?? recoveryDefaultMs),
      },
      { checker: "stats" },
    ],
  };
}

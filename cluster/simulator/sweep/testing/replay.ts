import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Op } from "porcupine-ts";
import { loadWorkload } from "../../../../workloads/reader/load-workload.ts";
import { projectRoot } from "../../../interfaces/project.ts";
import { loadRegistries } from "../../../registry/registry.ts";
import { judgeSimulated } from "../../check-simulated.ts";
import { createPlan, drawSimulation } from "../../sim-plan.ts";
import { type Simulated, simulate } from "../../simulate.ts";

const registries = await loadRegistries();

/** The shape of the default schedule of a system file. */
const sequential = `sequential: true
faults:
  - { fault: partition, shape: isolate-leader, until: failover, for: 30s }
  - { fault: kill, nodes: leader, until: failover, restartAfter: 30s }
  - { fault: pause, nodes: leader, until: failover, for: 30s }
  - { fault: lose-messages, replies: 10%, for: 3s }
  - { fault: slow-links, delayUpTo: 100ms, for: 3s }
  - { fault: partition, shape: halves, for: 4s }
  - { fault: kill, nodes: all, restartAfter: 1s }`;

/** The text of every shipped schedule, by name. */
export const schedules: ReadonlyMap<string, string> = new Map([
  ...registries.schedules,
  ["sequential", sequential],
]);

export type Setup = {
  readonly seed: number;
  /** The name of a shipped workload. Default: sim-default. */
  readonly workload?: string;
  /** The text of a schedule. Default: the workload's. */
  readonly schedule?: string | undefined;
  /** Default: none, as if the workload set none. */
  readonly duration?: string;
};

export type Run = Simulated & { readonly vacuous: () => readonly string[] };

export function run({ seed, workload: name = "sim-default", schedule, duration }: Setup): Run {
  const file = join(projectRoot, "workloads", `${name}.yaml`);
  const workload = loadWorkload({
    file,
    text: readFileSync(file, "utf8").replace(/^duration: .*$/m, ""),
    registries: {
      ...registries,
      schedules: new Map([...registries.schedules, ["given", schedule ?? ""]]),
    },
    overrides: { duration, nemesis: schedule === undefined ? undefined : "given" },
  });
  const plan = createPlan({ workload, bug: null }, registries);
  const output = { trace: () => undefined };
  const simulated = simulate(drawSimulation(plan, seed, { output, onProgress: null }));
  return {
    ...simulated,
    vacuous: () => judgeSimulated(plan, simulated).vacuous,
  };
}

/** Returns the first client operation that differs between two runs, or null. */
export function firstDifference(one: Simulated, other: Simulated): [unknown, unknown] | null {
  const [ops, others] = [clientLines(one), clientLines(other)];
  const longer = ops.length < others.length ? others : ops;
  const at = longer.findIndex((_, index) => ops[index] !== others[index]);
  return at === -1 ? null : [ops[at], others[at]];
}

/** Omits `index`, which also counts the lines of skipped faults. */
function clientLines({ load }: Simulated): string[] {
  const lineOf = ({ index: _, ...op }: Op): string => JSON.stringify(op);
  return load.ops.filter(({ process }) => process !== "nemesis").map(lineOf);
}

import type { Op } from "porcupine-ts";
import { judgeSimulated } from "../../check-simulated.ts";
import { createPlan, drawSimulation } from "../../sim-plan.ts";
import { type Simulated, simulate } from "../../simulate.ts";
import { loadBuiltIn, registries } from "../../testing/shipped-workload.ts";

/** The shape of the default schedule of a system file. */
const sequential = `sequential: true
faults:
  - { fault: partition, shape: isolate-leader, until: failover, for: 30s }
  - { fault: kill, nodes: leader, until: failover, for: 30s }
  - { fault: pause, nodes: leader, until: failover, for: 30s }
  - { fault: lose-messages, replies: 10%, for: 3s }
  - { fault: slow-links, delayUpTo: 100ms, for: 3s }
  - { fault: partition, shape: halves, for: 4s }
  - { fault: kill, nodes: all, for: 1s }`;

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
  /** Operations per second. Default: the workload's. */
  readonly rate?: number;
  readonly recordsMessages?: boolean;
};

export type Run = Simulated & { readonly vacuousCodes: () => readonly string[] | undefined };

export function run({
  seed,
  workload: name = "sim-default",
  schedule,
  duration,
  rate,
  recordsMessages,
}: Setup): Run {
  const given = new Map([...registries.schedules, ["given", schedule ?? ""]]);
  const options = {
    registries: { ...registries, schedules: given },
    overrides: { duration, nemesis: schedule === undefined ? undefined : "given" },
  };
  const workload = loadBuiltIn(name, options, (text) => text.replace(/^duration: .*$/m, ""));
  const plan = createPlan(
    { workload: { ...workload, ...(rate && { ratePerSecond: rate }) }, bug: null },
    registries,
  );
  const output = { trace: () => undefined, ...(recordsMessages && { message: () => undefined }) };
  const simulated = simulate(drawSimulation(plan, seed, { output, onProgress: null }));
  return { ...simulated, vacuousCodes: () => judgeSimulated(plan, simulated).vacuousCodes };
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

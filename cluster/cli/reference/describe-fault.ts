import type { Fault } from "../../../nemesis/fault.ts";
import { faultSchema } from "../../../workloads/src/reader/nemesis-schema.ts";
import { runningDriver } from "../../drivers/external/external-driver.ts";
import type { Driver } from "../../interfaces/control.ts";
import type { RunningCluster } from "../../interfaces/running.ts";
import type { System } from "../../interfaces/system.ts";
import { findByName } from "../../run/planning/find-by-name.ts";
import { whyNot } from "../../run/planning/plan-run.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { loadKubernetesDriver, remoteDriver } from "../choose-driver.ts";
import { wrap } from "../terminal/layout.ts";
import { type KeyRow, keyRows } from "./key-rows.ts";

/** A fault, as the manual and `whitewater list faults NAME` show it. */
export type FaultDescription = Pick<Fault, "name" | "summary"> & {
  /** The fault's own parameters, and the keys that all faults share. */
  readonly parameters: readonly KeyRow[];
  /** By environment: `yes`, `no`, or the condition under which the fault is supported. */
  readonly drivers: Readonly<Record<string, string>>;
  readonly examples: readonly string[];
};

export async function describeFault(name: string): Promise<FaultDescription> {
  const { faults, systems } = await loadRegistries();
  const fault = findByName("fault", name, faults);
  return {
    name,
    summary: fault.summary,
    parameters: keyRows(faultSchema(fault)).filter((row) => row.name !== "fault"),
    drivers: await driverSupport(fault, [...systems.values()]),
    examples: fault.examples ?? [],
  };
}

/** Uses the check that rejects unsupported faults before a run, so that the two cannot disagree. */
async function driverSupport(
  fault: Fault,
  builtIn: readonly System[],
): Promise<Record<string, string>> {
  const sim = await remoteDriver("sim");
  const local = await remoteDriver("process");
  const docker = await remoteDriver("docker");
  const onBuiltIn = (driver: typeof sim): string => {
    const able = builtIn.filter((system) => whyNot(fault, { driver, system }) === null);
    if (able.length === builtIn.length) return supportOfVariants(fault, driver);
    return able.map(({ name }) => `\`${name}\``).join(", ") || "no";
  };
  // A stand-in for a system file, with only the fields that `whyNot` reads.
  const works = (driver: typeof sim, deployment: object, adminCommands: string[] = []): boolean => {
    const system = { order: null, adminCommands, deployment, topology: () => ({}) };
    return whyNot(fault, { driver, system: system as unknown as System }) === null;
  };
  const worksOnExisting = (...names: string[]): boolean => {
    const running = {
      kind: "external",
      commands: Object.fromEntries(names.map((name) => [name, {}])),
    };
    return works(runningDriver(running as RunningCluster), running, names);
  };
  const containers = { kind: "containers" };
  const asApplication = fault.onEdge ? "applications" : "no";
  const withJoin = fault.usesMemberCommands ? "with `join` and `leave`" : asApplication;
  const withVersions = works(docker, { ...containers, versions: {} })
    ? "with `versions`"
    : withJoin;
  const withOrders = works(docker, containers, ["promote"]) ? "with `admin`" : withVersions;
  const withCommands = worksOnExisting("kill", "start", "pause", "resume", "promote")
    ? "with `commands`"
    : "no";
  // Nothing here contacts a cluster.
  const kubernetes = await loadKubernetesDriver({ context: "none", allow: ["agent"] });
  const pods = { kind: "kubernetes", roles: [] };
  const inPods = works(kubernetes, pods, ["promote"]) ? "with `admin`" : asApplication;
  return {
    Simulator: onBuiltIn(sim),
    "Process, built-in system": onBuiltIn(local),
    "Docker, built-in system": onBuiltIn(docker),
    "Process, system file": works(local, containers) ? "yes" : "no",
    "Docker, system file": works(docker, containers)
      ? supportOfVariants(fault, docker)
      : withOrders,
    Kubernetes: works(kubernetes, pods) ? supportOfVariants(fault, kubernetes) : inPods,
    "Existing cluster": worksOnExisting() ? "yes" : withCommands,
  };
}

/** `yes`, with the values of a parameter such as `kind` that the driver does not support. */
function supportOfVariants({ variants }: Fault, { isSimulated, capabilities }: Driver): string {
  const lacking = (variants?.values ?? []).filter(
    (value) => variants && !capabilities.has(variants.needs(value, {}, !isSimulated).capability),
  );
  return lacking.length === 0 ? "yes" : `except ${lacking.map((one) => `\`${one}\``).join(", ")}`;
}

export function typeAndDefault(row: KeyRow): string {
  const isValue = row.default !== "" && row.default !== "required";
  return [row.type, isValue ? `default: ${row.default}` : row.default].filter(Boolean).join("; ");
}

/** The description for a terminal with this many columns. */
export function faultText(
  { name, summary, parameters, drivers, examples }: FaultDescription,
  columns = 100,
): string {
  const lines = [
    `${name}: ${summary}`,
    "\nParameters:",
    ...parameters.flatMap((row) => [
      `  ${row.name} (${typeAndDefault(row)})`,
      ...(row.description === "" ? [] : wrap("      ", row.description, columns)),
    ]),
    "\nDrivers:",
    ...Object.entries(drivers).map(([driver, support]) => `  ${driver.padEnd(26)}${support}`),
    ...(examples.length > 0 ? ["\nExample, under nemesis.faults in a workload:"] : []),
    ...examples.map((example) => `  - ${example}`),
  ];
  return lines.join("\n");
}

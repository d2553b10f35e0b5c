import { basename } from "node:path";
import { type Fault, isCapability, type Observation } from "../../../nemesis/fault.ts";
import { faultNamed } from "../../../nemesis/known-faults.ts";
import { type Entry, entriesOf, narrowEntries } from "../../../nemesis/plan/fault-kinds.ts";
import { hasLimits, whyAlwaysBeyond } from "../../../nemesis/plan/fault-limits.ts";
import type { NemesisSpec } from "../../../nemesis/plan/nemesis-spec.ts";
import { variantsOf } from "../../../nemesis/plan/variants.ts";
import type { Workload } from "../../../workloads/src/workload.ts";
import type { Capability } from "../../interfaces/control.ts";
import { containersOf, hostedOf } from "../../interfaces/deployment.ts";
import { hasMemberCommands } from "../../interfaces/members.ts";
import { podNeeds, whyNoDiskFaults } from "../../interfaces/pods.ts";
import { nodeNames } from "../../interfaces/topology.ts";
import type { RunRequest } from "../run-request.ts";
import { topologyOf } from "./node-names.ts";

// Decides which faults a driver and a system support, for the error before a run and for `--skip-unsupported`. Each fault `needs`
// a capability. `orders` are the admin commands of a built-in system, and `written-orders` those of a system file.

type Run = Pick<RunRequest, "driver" | "system" | "faults">;

/** Keyed by the name of a fault, or of a variant such as `disk (kind: rot)`. */
type Unsupported = Map<string, { readonly reason: string; readonly need: string }>;

const callNeeds = ["calls", "named-calls"];
const nameNeeds = ["dns", "new-address"];

/** Why the driver or the system does not support a kind of fault; null if both do. */
export function whyNot(
  fault: Pick<Fault, "needs" | "usesMemberCommands"> | undefined,
  { driver, system }: Pick<RunRequest, "driver" | "system">,
): string | null {
  const need = fault?.needs;
  const { deployment } = system;
  if (hostedOf(system)?.capabilities.includes(need ?? "") === false)
    return "not supported for a system file with `bin`";
  if (fault?.usesMemberCommands && deployment.kind !== "program") {
    if (!driver.hasContainers)
      return "membership changes need nodes that Whitewater starts in Docker";
    if (hasMemberCommands(containersOf(system))) return null;
    return `${system.name} has no \`join\` and \`leave\` in its system file`;
  }
  if (need === "orders") {
    return system.order === null ? `${system.name} does not support admin commands` : null;
  }
  if (need === "written-orders") {
    return system.adminCommands?.length
      ? null
      : `${system.name} has no admin commands in a system file`;
  }
  if (need === "crash-step" && system.protocol === undefined)
    return `${system.name} defines no crash steps`;
  if (need === "trace-io" && deployment.kind === "program")
    return `${system.name} is built in. Use \`crash-point\` in the simulator`;
  if (nameNeeds.includes(need ?? "") && deployment.kind === "program")
    return `${system.name} is built in, and its nodes look up no names`;
  if (need === "new-address" && hasFixedAddresses(system))
    return `${system.name} has fixed addresses. Use names instead of \`ipv4_address\`, and of \`ip\` in a node's command, environment, files, setup or join`;
  if (need === "clock" && deployment.kind === "containers") {
    if (!driver.hasContainers) return "a third-party system needs Docker for clock faults";
    const problem = driver.missing?.get("foreign-clock");
    return problem === undefined ? null : `not supported on this machine (${problem})`;
  }
  if (need === "upgrade" && (deployment.kind === "program" || deployment.kind === "containers")) {
    if (deployment.kind === "program")
      return `${system.name} is built in, and only a system file can define \`versions\``;
    if (containersOf(system)?.versions === undefined)
      return `${system.name} has no \`versions\` in its system file`;
  }
  if (
    callNeeds.includes(need ?? "") &&
    !system.topology(nodeNames(system.nodesDefault, system), {}).application
  )
    return `${system.name} is not an application, whose system file has \`entry: SERVICE:PORT\``;
  if (deployment.kind === "kubernetes") return whyNotOnPods(need, driver);
  if (podNeeds.includes(need ?? "")) return `${system.name} does not run on Kubernetes`;
  if (need === "exec" && !driver.capabilities.has(need))
    return "a custom fault needs nodes that Whitewater starts in Docker";
  if (deployment.kind === "external" && !driver.capabilities.has(need ?? "kill")) {
    return `${system.name} is an existing cluster, and its \`commands\` do not cover this fault`;
  }
  const missing = driver.missing?.get(need ?? "");
  if (missing !== undefined) return `not supported on this machine (${missing})`;
  const isPossible = isCapability(need) && driver.capabilities.has(need);
  return isPossible ? null : `not supported by the ${driver.name} driver`;
}

/** A node keeps its container when it moves, so an address in its settings would be wrong through no fault of the system. */
function hasFixedAddresses(system: Run["system"]): boolean {
  const [plan, nodes] = [containersOf(system), nodeNames(system.nodesDefault, system)];
  const versions = plan ? [plan, ...Object.values(plan.versions ?? {})] : [];
  const settingsAt = (ip: string): string =>
    JSON.stringify(
      nodes.flatMap((node) => {
        const place = { node, nodes, ip };
        const commands = [plan, plan?.ofRole?.[node]].map((one) => [
          one?.setup(place),
          one?.membership?.join.script(place),
          one?.membership?.joinCommand?.(place),
        ]);
        return [commands, versions.map((one) => one.containerOf(place))];
      }),
    );
  return Boolean(plan?.topology?.subnet) || settingsAt("192.0.2.1") !== settingsAt("192.0.2.2");
}

/** What is missing depends on the cluster and on the user's consent, and not on this machine. */
function whyNotOnPods(
  need: Fault["needs"] | undefined,
  { capabilities, missing }: Run["driver"],
): string | null {
  if (isCapability(need) && capabilities.has(need)) return null;
  if (need === "disk" || need === "power-loss" || need === "wipe") return whyNoDiskFaults;
  return missing?.get(need ?? "") ?? "not supported on Kubernetes";
}

/** The driver capabilities that a schedule needs. Only the simulator has no real disks. */
export function capabilitiesOf(
  spec: NemesisSpec,
  { driver, faults }: Omit<Run, "system">,
): Set<Capability> {
  const needs = entriesOf(spec).flatMap((entry) => {
    const fault = faultNamed(entry.fault, faults);
    if (fault === undefined) return [];
    const variants = variantsOf(fault, entry, !driver.isSimulated);
    return [fault.needs, ...variants.map(({ needs }) => needs)];
  });
  return new Set(needs.filter(isCapability));
}

/** Splits a schedule into the part that can run here, with its needs, and the rest. */
export function splitFaults(
  workload: Workload,
  run: Run,
): { nemesis: NemesisSpec; needs: Set<Capability>; unsupported: Unsupported } {
  const hasRealDisks = !run.driver.isSimulated;
  const unsupported: Unsupported = new Map();
  const passes = (name: string, reason: string | null, need = ""): boolean => {
    if (reason !== null) unsupported.set(name, { reason, need });
    return reason === null;
  };
  // The simulator runs such a schedule and skips each instance, so that a sweep can include it.
  const isWithinLimits = (name: string, entry: Entry): boolean =>
    !hasRealDisks || passes(name, whyBeyondLimits(entry, workload, run), "limits");
  const nemesis = narrowEntries(workload.nemesis, (entry): Observation | null => {
    const { fault: name, given } = entry;
    const fault = faultNamed(name, run.faults);
    if (!passes(basename(name), whyNot(fault, run), fault?.needs)) return null;
    if (fault?.variants === undefined) return isWithinLimits(name, entry) ? given : null;
    const { parameter } = fault.variants;
    const all = variantsOf(fault, entry, hasRealDisks);
    const left = all.filter(
      (one) =>
        passes(one.name, whyNot(one, run), one.needs) &&
        isWithinLimits(one.name, { ...entry, given: { ...given, [parameter]: one.value } }),
    );
    if (left.length === all.length) return given;
    return left.length === 0 ? null : { ...given, [parameter]: left.map(({ value }) => value) };
  });
  return { nemesis, needs: capabilitiesOf(nemesis, run), unsupported };
}

/** Why the fault limits forbid every instance of an entry, or null. */
export function whyBeyondLimits(
  entry: Entry,
  workload: Workload,
  { driver, system, faults }: Run,
): string | null {
  const hasRealDisks = !driver.isSimulated;
  const fault = faultNamed(entry.fault, faults);
  if (fault === undefined || !hasLimits(entry.schedule ?? workload.nemesis, hasRealDisks))
    return null;
  return whyAlwaysBeyond(fault, entry, {
    nodes: nodeNames(workload.nodes, system),
    topology: topologyOf({ system, workload }),
    hasRealDisks,
    survivesDataLoss: system.guarantees.survivesDataLoss,
  });
}

export function whyUnsupported(
  unsupported: Unsupported,
  { source, system }: Pick<Run, "system"> & { readonly source: string },
): string {
  const namesByReason = new Map<string, string[]>();
  const instead = new Set<string>();
  for (const [name, { reason, need }] of unsupported) {
    namesByReason.set(reason, [...(namesByReason.get(reason) ?? []), name]);
    if (
      ["orders", "written-orders", "crash-step", ...callNeeds, ...podNeeds, ...nameNeeds].includes(
        need,
      )
    )
      instead.add("another system");
    else if (need !== "limits" && system.source === null)
      instead.add(need === "upgrade" ? "another system" : "another driver");
  }
  const lines = [...namesByReason].map(([reason, names]) => `${names.join(", ")}: ${reason}`);
  const ways = [...instead, "--skip-unsupported to run without these faults"];
  return `${source} uses unsupported faults. Use ${ways.join(", or ")}.\n  ${lines.join("\n  ")}`;
}

import type { Fault, Observation } from "../../../nemesis/fault.ts";
import { type Entry, entriesOf, narrowEntries } from "../../../nemesis/plan/fault-kinds.ts";
import type { NemesisSpec } from "../../../nemesis/plan/nemesis-spec.ts";
import { variantsOf } from "../../../nemesis/plan/variants.ts";
import { type Capability, isCapability } from "../../interfaces/control.ts";
import { isThirdParty } from "../../interfaces/subject.ts";
import type { RunRequest } from "../run-request.ts";

type Run = Pick<RunRequest, "driver" | "subject" | "faults">;

/** Keyed by the name of a fault, or of a variant such as `disk (kind: rot)`. */
type Unsupported = Map<string, { readonly reason: string; readonly need: string }>;

/** Why the driver or the subject does not support a kind of fault; null if both do. */
export function whyNot(
  fault: Pick<Fault, "needs"> | undefined,
  { driver, subject }: Pick<RunRequest, "driver" | "subject">,
): string | null {
  const need = fault?.needs;
  if (need === "orders") {
    return subject.order === null ? `${subject.name} does not support admin commands` : null;
  }
  if (need === "written-orders") {
    const orders = isThirdParty(subject) ? subject.writtenOrders : (subject.protocol?.orders ?? []);
    return orders.length > 0 ? null : `${subject.name} has no admin commands in a system file`;
  }
  if (need === "crash-step" && subject.protocol === undefined)
    return `${subject.name} defines no crash steps`;
  if (need === "clock" && "containers" in subject) {
    if (driver.name === "process") return "a third-party system needs Docker for clock faults";
    const problem = driver.missing?.get("foreign-clock");
    return problem === undefined ? null : `not supported on this machine (${problem})`;
  }
  if ("running" in subject && !driver.capabilities.has(need ?? "kill")) {
    return `${subject.name} is an existing cluster, and its \`commands\` do not cover this fault`;
  }
  const missing = driver.missing?.get(need ?? "");
  if (missing !== undefined) return `not supported on this machine (${missing})`;
  const isPossible = isCapability(need) && driver.capabilities.has(need);
  return isPossible ? null : `not supported by the ${driver.name} driver`;
}

/** The driver capabilities that a schedule needs. Only the simulator has no real disks. */
export function capabilitiesOf(
  spec: NemesisSpec,
  { driver, faults }: Omit<Run, "subject">,
): Set<Capability> {
  const needs = entriesOf(spec).flatMap((entry) => {
    const fault = faults.get(entry.fault);
    if (fault === undefined) return [];
    const variants = variantsOf(fault, entry, driver.name !== "sim");
    return [fault.needs, ...variants.map(({ needs }) => needs)];
  });
  return new Set(needs.filter(isCapability));
}

/** Splits a schedule into the part that the driver and the subject support, with its needs, and the rest. */
export function splitFaults(
  spec: NemesisSpec,
  run: Run,
): { nemesis: NemesisSpec; needs: Set<Capability>; unsupported: Unsupported } {
  const unsupported: Unsupported = new Map();
  const isSupported = (name: string, fault: Pick<Fault, "needs"> | undefined): boolean => {
    const reason = whyNot(fault, run);
    if (reason !== null) unsupported.set(name, { reason, need: fault?.needs ?? "" });
    return reason === null;
  };
  const nemesis = narrowEntries(spec, (entry: Entry): Observation | null => {
    const fault = run.faults.get(entry.fault);
    if (!isSupported(entry.fault, fault)) return null;
    if (fault?.variants === undefined) return entry.given;
    const all = variantsOf(fault, entry, run.driver.name !== "sim");
    const left = all.filter((variant) => isSupported(variant.name, variant));
    if (left.length === all.length) return entry.given;
    if (left.length === 0) return null;
    return { ...entry.given, [fault.variants.parameter]: left.map(({ value }) => value) };
  });
  return { nemesis, needs: capabilitiesOf(nemesis, run), unsupported };
}

export function whyUnsupported(
  unsupported: Unsupported,
  { source, subject }: Pick<Run, "subject"> & { readonly source: string },
): string {
  const namesByReason = new Map<string, string[]>();
  const instead = new Set<string>();
  for (const [name, { reason, need }] of unsupported) {
    namesByReason.set(reason, [...(namesByReason.get(reason) ?? []), name]);
    if (["orders", "written-orders", "crash-step"].includes(need)) instead.add("another subject");
    else if (!isThirdParty(subject)) instead.add("another driver");
  }
  const lines = [...namesByReason].map(([reason, names]) => `${names.join(", ")}: ${reason}`);
  const ways = [...instead, "--skip-unsupported to run without these faults"];
  return `${source} uses unsupported faults. Use ${ways.join(", or ")}.\n  ${lines.join("\n  ")}`;
}

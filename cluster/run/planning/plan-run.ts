import { resolve } from "node:path";
import type { Fault } from "../../../nemesis/fault.ts";
import { faultKinds, withoutKinds } from "../../../nemesis/plan/fault-kinds.ts";
import type { Workload } from "../../../workloads/workload.ts";
import { modelOf } from "../../../workloads/workload-model.ts";
import { type Capability, isCapability } from "../../interfaces/control.ts";
import { InputError } from "../../interfaces/errors.ts";
import { isThirdParty, type Subject } from "../../interfaces/subject.ts";
import type { AnyDriver, RunRequest } from "../run-request.ts";
import { findBug, findByName } from "./find-by-name.ts";
import { type PlanFlags, repeatCommand } from "./repeat-command.ts";
import { runId } from "./run-id.ts";
import { withImage } from "./with-image.ts";

/** The items that flags and workloads can refer to by name. */
export type Registries = {
  readonly subjects: ReadonlyMap<string, Subject>;
  readonly faults: ReadonlyMap<string, Fault>;
  /** Maps the absolute path of each system file to the name of its store. */
  readonly systemFiles?: ReadonlyMap<string, string>;
};

/** A run request without its output folder, signals and callbacks. */
export type RunPlan = Omit<
  RunRequest,
  "runDir" | "drainSignal" | "abortSignal" | "onProgress" | "onViolation"
>;

/**
 * Resolves a loaded workload and flags to a run, without booting or writing anything. Throws an `InputError` if the run is not
 * possible.
 */
export function planRun(options: {
  readonly workload: Workload;
  /** The workload as `whitewater run` takes it. */
  readonly source: string;
  readonly flags: PlanFlags;
  readonly registries: Registries;
  readonly driver: AnyDriver;
  readonly seed: number;
}): RunPlan {
  const { workload, source, flags, registries, driver, seed } = options;
  const { faults } = registries;
  const found = findByName("subject", workload.subject, registries.subjects);
  const subject =
    "containers" in found && flags.image !== undefined ? withImage(found, flags.image) : found;
  if ("containers" in subject && driver.name !== "docker") checkLocal(subject, driver, flags);
  if ("running" in subject && driver.name !== "running") {
    throw new InputError(
      `${subject.name} is an existing cluster, which a campaign cannot test. Use \`whitewater run\`.`,
    );
  }
  const { needs, unsupported } = splitFaults(workload, { driver, subject, faults });
  // The default faults of a system file were not requested by the user.
  const isRequested =
    flags.nemesis !== undefined || registries.systemFiles?.has(resolve(source)) !== true;
  if (unsupported.length > 0 && isRequested && flags.skipUnsupported !== true) {
    throw new InputError(whyUnsupported(unsupported, { source, driver, subject, faults }));
  }
  const bug = flags.bug === undefined ? null : findBug(subject, flags.bug);
  const nemesis = withoutKinds(workload.nemesis, new Set(unsupported));
  const resolved = { ...workload, nemesis };
  return {
    run: runId(driver.name, { workload: resolved, bug: bug?.id ?? null, seed }),
    workload: resolved,
    model: modelOf(workload),
    subject,
    driver,
    needs,
    faults,
    seed,
    bug,
    repeat: repeatCommand({ source, flags, driver, seed }),
    skippedFaults: unsupported,
    keep: flags.keep === "failed" ? "failed" : flags.keep === true ? "always" : "never",
  };
}

/** Throws an `InputError` unless the system's nodes can run without containers. */
function checkLocal(
  { name, containers }: Extract<Subject, { readonly containers: unknown }>,
  driver: AnyDriver,
  { keep, image }: PlanFlags,
): void {
  if (driver.name !== "process" || containers.localOf === undefined) {
    throw new InputError(
      `${name} runs in containers, so it needs Docker and cannot use --driver ${driver.name}`,
    );
  }
  if (keep || image !== undefined) {
    throw new InputError(
      `--keep and --image need Docker, but the nodes of ${name} run as local processes`,
    );
  }
}

/** Why the driver or the subject does not support a kind of fault; null if both do. */
export function whyNot(
  fault: Fault | undefined,
  { driver, subject }: Pick<RunPlan, "driver" | "subject">,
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

function whyUnsupported(
  kinds: readonly string[],
  run: Pick<RunPlan, "driver" | "subject" | "faults"> & { readonly source: string },
): string {
  const kindsByReason = new Map<string, string[]>();
  const instead = new Set<string>();
  for (const kind of kinds) {
    const fault = run.faults.get(kind);
    const why = whyNot(fault, run) ?? "";
    kindsByReason.set(why, [...(kindsByReason.get(why) ?? []), kind]);
    if (["orders", "written-orders", "crash-step"].includes(fault?.needs ?? ""))
      instead.add("another subject");
    else if (!isThirdParty(run.subject)) instead.add("another driver");
  }
  const lines = [...kindsByReason].map(([why, them]) => `${them.join(", ")}: ${why}`);
  const ways = [...instead, "--skip-unsupported to run without these faults"];
  return `${run.source} uses unsupported faults. Use ${ways.join(", or ")}.\n  ${lines.join("\n  ")}`;
}

/** The driver capabilities that the schedule needs, and the fault kinds that the driver or subject does not support. */
function splitFaults(
  { nemesis }: Workload,
  run: Pick<RunPlan, "driver" | "subject" | "faults">,
): { needs: Set<Capability>; unsupported: string[] } {
  const needs = new Set<Capability>();
  const unsupported: string[] = [];
  for (const kind of faultKinds(nemesis)) {
    const fault = run.faults.get(kind);
    if (whyNot(fault, run) !== null) unsupported.push(kind);
    else if (isCapability(fault?.needs)) needs.add(fault.needs);
  }
  return { needs, unsupported };
}

import type { Fault } from "../../../nemesis/fault.ts";
import { driverTraits } from "../../../reports/drivers.ts";
import { workloadOfSeed } from "../../../workloads/src/reader/load-workload.ts";
import { systemOfFile } from "../../../workloads/src/reader/named-system.ts";
import type { Registries as ReaderRegistries } from "../../../workloads/src/reader/registries.ts";
import type { Workload } from "../../../workloads/src/workload.ts";
import { modelOf } from "../../../workloads/src/workload-model.ts";
import { checkExploration } from "../../applications/explore/plan/plan-exploration.ts";
import { explorationChecks } from "../../applications/explore/plan/plan-starts.ts";
import { exploreCommandOf } from "../../applications/explore/stage/explore-command.ts";
import { hostedOf } from "../../interfaces/deployment.ts";
import { InputError } from "../../interfaces/errors.ts";
import { trialNeeds } from "../../interfaces/exploration.ts";
import type { System } from "../../interfaces/system.ts";
import type { Variant } from "../../interfaces/variants.ts";
import type { AnyDriver, RunRequest } from "../run-request.ts";
import { findBug, findByName } from "./find-by-name.ts";
import { type PlanFlags, repeatCommands } from "./repeat-command.ts";
import { healsMajority, termsOf } from "./resolve-terms.ts";
import { runId } from "./run-id.ts";
import { splitFaults, whyUnsupported } from "./supported-faults.ts";
import { checkTriggers } from "./triggers.ts";
import { withImage } from "./with-image.ts";

export { whyNot } from "./supported-faults.ts";

/** The items that flags and workloads can refer to by name. */
export type Registries = Pick<ReaderRegistries, "workloadSystems"> & {
  readonly systems: ReadonlyMap<string, System>;
  readonly faults: ReadonlyMap<string, Fault>;
  /** Maps the absolute path of each system file to the name of its store. */
  readonly systemFiles?: ReadonlyMap<string, string>;
  /** The system of every variant of the systems that have `variants`. */
  readonly variants?: readonly { readonly variant: Variant; readonly system: System }[];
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
  /** The file that was read, if `source` may be the name of a built-in file. */
  readonly file?: string;
  readonly flags: PlanFlags;
  readonly registries: Registries;
  readonly driver: AnyDriver;
  readonly seed: number;
  /** The workload is that of a stored run which the live check stopped. */
  readonly repeatsEarlyStop?: boolean;
}): RunPlan {
  const { source, file = source, flags, registries, driver, seed } = options;
  // A search was loaded with the complete registries.
  const workload = workloadOfSeed(
    options.workload,
    seed,
    registries as Registries & ReaderRegistries,
    driver.isSimulated === true,
  );
  const { faults } = registries;
  const found = findByName("system", workload.subject, registries.systems);
  const system = withImage(found, flags.image);
  checkDeployment(system, driver, flags);
  if (workload.trials) checkExploration(workload, system);
  else if (system.deployment.kind === "local")
    throw new InputError(
      `${system.name} is an application in \`local\`. Use \`whitewater explore\`, because a run with faults under load needs all services in Compose`,
    );
  const { needs, unsupported, nemesis } = splitFaults(workload, {
    driver,
    system,
    faults,
  });
  const check = workload.trials
    ? explorationChecks(workload.trials, system, driver.missing?.get("named-calls"))
    : workload.check;
  const resolved = { ...workload, nemesis, check };
  const terms = termsOf({ system, driver, workload: resolved });
  if (terms.topology.zoneLatencyMs) {
    checkZoneLatency(system, driver);
    needs.add("shape-links");
  }
  if (terms.topology.application) {
    const ofTrials = trialNeeds(workload.trials).filter((need) => driver.capabilities.has(need));
    for (const need of ["calls", ...ofTrials] as const) needs.add(need);
  }
  // The default faults of a system file and the episodes of a search were not requested by the user.
  const isChosen =
    systemOfFile(file, registries) || workload.episodeCount || workload.hasDefaultFaults;
  const isRequested = flags.nemesis !== undefined || !isChosen;
  if (unsupported.size > 0 && isRequested && flags.skipUnsupported !== true) {
    throw new InputError(whyUnsupported(unsupported, { source, system }));
  }
  const bug = flags.bug === undefined ? null : findBug(system, flags.bug);
  checkTriggers(resolved, system, source, driver);
  if (healsMajority(workload)) checkMajorityHeal(system, driver, source);
  // The live check may stop a run at its first anomaly only if Whitewater chose the faults, or if it repeats a run that stopped
  // so.
  const mayStop = !isRequested || options.repeatsEarlyStop === true;
  const keepGoing = mayStop && flags.keepGoing === true;
  const { environment } = system.source ?? {};
  const command = { source, flags: { ...flags, keepGoing }, driver, seed, environment };
  return {
    run: runId(driver.name, { workload: resolved, bug: bug?.id ?? null, seed }),
    workload: resolved,
    model: modelOf(workload),
    system,
    driver,
    terms,
    needs,
    faults,
    seed,
    bug,
    ...(mayStop && !keepGoing && { shouldStop: () => true }),
    ...repeatCommands(command),
    exploreCommand: exploreCommandOf(system, registries.systemFiles, command),
    isDurationFixed: flags.duration !== undefined,
    skippedFaults: [...unsupported.keys()],
    skipReasons: Object.fromEntries([...unsupported].map(([name, { reason }]) => [name, reason])),
    keep: flags.keep === "failed" ? "failed" : flags.keep === true ? "always" : "never",
  };
}

/** The latency is part of the system, so `--skip-unsupported` does not remove it. */
function checkZoneLatency({ name }: System, driver: AnyDriver): void {
  const problem = driverTraits(driver.name).usesDocker
    ? driver.missing?.get("shape-links")
    : "it needs nodes that Whitewater starts in Docker";
  if (problem === undefined) return;
  throw new InputError(
    `${name} sets \`zoneLatency\`, which is not supported here (${problem}). Remove the key to run without it.`,
  );
}

/** Throws an `InputError` unless the run can require progress from a majority alone. */
function checkMajorityHeal(system: System, driver: AnyDriver, source: string): void {
  const what = `${source} sets \`heal: majority\` on the liveness check`;
  if (!driver.isSimulated) {
    throw new InputError(
      `${what}, which only the simulator supports. Remove the option, or use --driver sim with a built-in system.`,
    );
  }
  if (system.search?.progress === "all") {
    throw new InputError(
      `${what}, but ${system.name} may need all of its nodes to make progress. Remove the option.`,
    );
  }
}

/** Throws an `InputError` unless the driver can run the system's nodes. */
function checkDeployment(
  { name, deployment }: System,
  driver: AnyDriver,
  { keep, image }: PlanFlags,
): void {
  if (!driver.supports(deployment) || (hostedOf({ deployment }) && !driver.isSimulated)) {
    const problems = {
      program: `is a program, which the ${driver.name} driver cannot start`,
      containers: `runs in containers, so it needs Docker and cannot use --driver ${driver.name}`,
      kubernetes: "runs on Kubernetes: pass --context, without --driver and --queue",
      local:
        "is an application in `local`, which a campaign cannot start. Use `whitewater explore`",
      external: "is an existing cluster: run the campaign without --driver and --queue",
    };
    throw new InputError(`${name} ${problems[deployment.kind]}`);
  }
  if (
    ["containers", "local"].includes(deployment.kind) &&
    !driver.hasContainers &&
    (keep || image !== undefined)
  ) {
    throw new InputError(
      `--keep and --image need Docker, but the nodes of ${name} run as local processes`,
    );
  }
}

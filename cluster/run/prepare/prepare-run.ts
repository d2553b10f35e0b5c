import { randomInt } from "node:crypto";
import { join } from "node:path";
import { entriesOf } from "../../../nemesis/plan/fault-kinds.ts";
import { driverTraits } from "../../../reports/drivers.ts";
import { tooShortNote } from "../../../reports/wording/exercised.ts";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import { isSystemPath } from "../../../workloads/src/reader/named-system.ts";
import type { Workload } from "../../../workloads/src/workload.ts";
import type { Mapping } from "../../../workloads/src/yaml/yaml-source.ts";
import { explorationOf } from "../../applications/explore/plan/plan-exploration.ts";
import { InputError } from "../../interfaces/errors.ts";
import { seedMax } from "../../interfaces/utilities/rng.ts";
import { checkTimeoutScale } from "../../interfaces/utilities/timeout-scale.ts";
import { loadCustomCode } from "../custom-code/run-custom-checks.ts";
import { planRun, type RunPlan } from "../planning/plan-run.ts";
import { type PlanFlags, typedCommand } from "../planning/repeat-command.ts";
import { whyBeyondLimits } from "../planning/supported-faults.ts";
import type { AnyDriver, RunRequest } from "../run-request.ts";
import { tooShortForFailover } from "../verdict/evidence/exercised.ts";
import { readNamed } from "./named-file.ts";
import { isStoredRun, readStoredRun } from "./read-stored-run.ts";
import {
  addSystem,
  hasOwnSystem,
  isSystemFile,
  type WithSystems,
  withSystem,
} from "./with-system.ts";
import { withVariant } from "./with-variant.ts";

/** What a caller can choose about a run. */
export type RunSettings = PlanFlags & {
  /** A driver's name, or `auto`. */
  readonly driver: string;
  readonly seed?: number;
  /** For a stored run: replaces the contents of its `workload.yaml`. */
  readonly workload?: Mapping;
  /** A workload that has no file. Its paths are relative to the working directory. */
  readonly inline?: Mapping | undefined;
  /** For a stored run: reads the user's system file instead of the run's copy. */
  readonly isCurrent?: boolean;
};

/** The callbacks that observe a run, and the signals that end it early. */
export type RunWatcher = Pick<RunRequest, "drainSignal" | "abortSignal" | "onProgress"> & {
  /** Receives informational messages. */
  readonly onNote: (line: string) => void;
};

/** The built-in systems and the drivers, which this layer must not import. */
export type Testbed = RunWatcher & {
  readonly registries: WithSystems;
  driverFor(workload: Workload, registries: WithSystems, settings: RunSettings): Promise<AnyDriver>;
};

/** Reads a workload, a system file or a stored run, and plans the run. Throws an `InputError` or a `ClusterError`. */
export async function prepareRun(
  name: string,
  settings: RunSettings,
  testbed: Testbed,
): Promise<RunPlan> {
  const { drainSignal, onNote } = testbed;
  checkTimeoutScale();
  const read = await readWorkload(name, settings, testbed);
  const { file, text, registries, flags, isWritten } = withVariant(name, read);
  const { system, nemesis, duration, nodes, seed = randomInt(seedMax) } = flags;
  const workload = loadWorkload({
    file,
    text,
    value:
      settings.workload ??
      settings.inline ??
      (flags.trials && withoutDuration(explorationOf({ file, text }, registries, flags.trials))),
    registries,
    overrides: { system, nemesis, duration, nodes },
    isSimulated: driverTraits(flags.driver).isDeterministic,
    onWarning: isWritten ? onNote : () => undefined,
    seed,
  });
  await loadCustomCode([workload], drainSignal);
  const driver = await testbed.driverFor(workload, registries, flags);
  const hasSameFaults = nemesis === undefined && workload.nemesis.sequential === true;
  const repeatsEarlyStop = read.hasStoppedEarly === true && hasSameFaults;
  const plan = planRun({
    workload,
    source: name,
    file,
    flags,
    registries,
    driver,
    seed,
    repeatsEarlyStop,
  });
  if (driver.isSimulated && plan.keep !== "never") {
    onNote("warning: --keep has no effect, because a simulated run has no real nodes");
  }
  for (const entry of entriesOf(plan.workload.nemesis)) {
    const reason = whyBeyondLimits(entry, plan.workload, plan);
    if (reason !== null) onNote(`warning: ${entry.fault} will always be skipped: ${reason}`);
  }
  const needsMs = tooShortForFailover(plan.workload);
  if (needsMs !== null) onNote(tooShortNote(needsMs));
  return plan;
}

function withoutDuration({ duration: _, ...workload }: Mapping): Mapping {
  return workload;
}

/** Reads the workload of a file, a system file or an earlier run. `isWritten`: the user wrote it, and gets its warnings. */
async function readWorkload(
  name: string,
  flags: RunSettings,
  { registries: builtIn, onNote }: Testbed,
) {
  const loaded = await withScheduleFile(builtIn, flags.nemesis);
  const { system = "" } = flags;
  const isFile = isSystemPath(system, ".", loaded);
  if (isStoredRun(name)) {
    if (isFile) {
      const other = typedCommand("run", join(name, "workload.yaml"), "--system", system);
      throw new InputError(
        `${name} is a stored run, which includes its system. To run its workload on another system: ${other}`,
      );
    }
    const stored = await readStoredRun(name, loaded, onNote, flags.isCurrent);
    const driver = flags.driver === "auto" ? stored.flags.driver : flags.driver;
    return { ...stored, flags: { ...stored.flags, ...flags, driver }, isWritten: false };
  }
  const named = flags.inline
    ? { file: name, text: JSON.stringify(flags.inline) }
    : await readNamed(name, "workloads");
  if (flags.inline && (isSystemFile(named) || hasOwnSystem(named)))
    throw new InputError(
      `${name}: expected a workload, got a system. Write the system to a file, and set \`system\` to its path`,
    );
  const known = isFile ? addSystem(system, loaded).registries : loaded;
  const { text, registries } = withSystem(named, known, onNote);
  return {
    file: named.file,
    text,
    registries,
    flags,
    isWritten: text === named.text,
    hasStoppedEarly: false,
  };
}

/** If the flag names a schedule file, adds that schedule to the built-in ones. */
async function withScheduleFile(
  registries: WithSystems,
  name: string | undefined,
): Promise<WithSystems> {
  if (name === undefined || !/[./]/.test(name)) return registries;
  const { text } = await readNamed(name, "nemesis/schedules");
  return { ...registries, schedules: new Map([...registries.schedules, [name, text]]) };
}

import { randomInt } from "node:crypto";
import { join } from "node:path";
import { entriesOf } from "../../nemesis/plan/fault-kinds.ts";
import { createRunDir } from "../../reports/store/run-folder.ts";
import { tooShortNote } from "../../reports/wording/exercised.ts";
import { loadWorkload, type Overrides } from "../../workloads/reader/load-workload.ts";
import { isSystemPath } from "../../workloads/reader/named-system.ts";
import { loadCustomChecks } from "../checks/run-custom-checks.ts";
import type { ImageChoice } from "../drivers/docker/engine/node-image.ts";
import { containersOf } from "../interfaces/deployment.ts";
import { InputError } from "../interfaces/errors.ts";
import { type FullRegistries, loadRegistries } from "../registry/registry.ts";
import { planRun, type RunPlan } from "../run/planning/plan-run.ts";
import { type PlanFlags, typedCommand } from "../run/planning/repeat-command.ts";
import { timestamp } from "../run/planning/run-id.ts";
import { whyBeyondLimits } from "../run/planning/supported-faults.ts";
import type { RunRequest } from "../run/run-request.ts";
import { tooShortForFailover } from "../run/verdict/exercised.ts";
import { chooseDriver, driverOfRunning, onThisMachine } from "./choose-driver.ts";
import { isStoredRun, readStoredRun } from "./read-stored-run.ts";
import { parseInteger, readNamed, seedMax } from "./terminal/inputs.ts";
import { addSystem, type WithSystems, withSystem } from "./with-system.ts";
import { withVariant } from "./with-variant.ts";

/** The flags of a run, as the user typed them. */
export type RunFlags = PlanFlags & {
  readonly driver: string;
  readonly seed?: string;
  readonly out?: string;
};

/** The callbacks that observe a run, and the signals that end it early. */
export type RunWatcher = Pick<RunRequest, "drainSignal" | "abortSignal" | "onProgress"> & {
  /** Receives informational messages. */
  readonly onNote: (line: string) => void;
};

/**
 * Reads the named files and creates the run's folder. `change` varies a stored run. Throws an
 * `InputError` or a `ClusterError`.
 */
export async function prepareRun(
  name: string,
  typed: RunFlags,
  { drainSignal, abortSignal, onProgress, onNote }: RunWatcher,
  change: { readonly text?: string; readonly isCurrent?: boolean } = {},
): Promise<RunRequest> {
  const read = await readWorkload(name, typed, onNote, change.isCurrent);
  const { file, text, registries, flags, isWritten } = withVariant(name, read);
  const overrides = overridesOf(flags);
  const onWarning = isWritten ? onNote : () => undefined;
  const isSimulated = flags.driver === "sim";
  const seed =
    flags.seed === undefined ? randomInt(seedMax) : parseInteger("--seed", flags.seed, 0, seedMax);
  const workload = loadWorkload({
    file,
    text: change.text ?? text,
    registries,
    overrides,
    isSimulated,
    onWarning,
    seed,
  });
  await loadCustomChecks(workload.check, drainSignal);
  const driverName =
    flags.driver === "auto" && workload.search !== undefined ? "sim" : flags.driver;
  const subject = registries.subjects.get(workload.subject);
  const driver =
    subject?.deployment.kind === "external"
      ? await driverOfRunning(subject.name, subject.deployment, flags)
      : await onThisMachine(
          await chooseDriver(driverName, ofOwnNodes(flags, workload, registries), onNote),
          [workload],
          { ...registries, signal: drainSignal, onProgress },
        );
  const plan = planRun({ workload, source: name, flags, registries, driver, seed });
  if (driver.name === "sim" && plan.keep !== "never") {
    onNote("warning: --keep has no effect, because a simulated run has no real nodes");
  }
  for (const entry of entriesOf(plan.workload.nemesis)) {
    const reason = whyBeyondLimits(entry, plan.workload, plan);
    if (reason !== null) onNote(`warning: ${entry.fault} will always be skipped: ${reason}`);
  }
  const needsMs = tooShortForFailover(plan.workload);
  if (needsMs !== null) onNote(tooShortNote(needsMs));
  const where = flags.out === undefined ? {} : { out: flags.out };
  return {
    ...plan,
    runDir: await createRunDir({ run: folderOf(plan), ...where }),
    drainSignal,
    abortSignal,
    onProgress,
    onViolation: driver.name === "sim" ? () => undefined : warnOnce(onNote),
  };
}

/** The summary explains the anomaly. Until then, the user only needs to know that waiting is optional. */
function warnOnce(onNote: RunWatcher["onNote"]): RunRequest["onViolation"] {
  let isWarned = false;
  return () => {
    if (!isWarned) onNote("the live check found an anomaly; the run continues");
    isWarned = true;
  };
}

/** Reads the workload of a file, a system file or an earlier run. `isWritten`: the user wrote it, and gets its warnings. */
async function readWorkload(
  name: string,
  flags: RunFlags,
  onNote: RunWatcher["onNote"],
  isCurrent = false,
) {
  const loaded = await withScheduleFile(await loadRegistries(), flags.nemesis);
  const { subject = "" } = flags;
  const isFile = isSystemPath(subject, ".", loaded);
  if (isStoredRun(name)) {
    if (isFile) {
      const other = typedCommand("run", join(name, "workload.yaml"), "--system", subject);
      throw new InputError(
        `${name} is a stored run, which includes its system. To run its workload on another system: ${other}`,
      );
    }
    const stored = await readStoredRun(name, loaded, onNote, isCurrent);
    const driver = flags.driver === "auto" ? stored.flags.driver : flags.driver;
    return { ...stored, flags: { ...stored.flags, ...flags, driver }, isWritten: false };
  }
  const named = await readNamed(name, "workloads");
  const known = isFile ? addSystem(subject, loaded).registries : loaded;
  const { text, registries } = withSystem(named, known, onNote);
  return { file: named.file, text, registries, flags, isWritten: text === named.text };
}

/** For a system file, `--image` names the system's image, in which built-in nodes could not run. */
function ofOwnNodes(
  { image, ...flags }: RunFlags,
  { subject }: Pick<RunPlan["workload"], "subject">,
  { subjects }: WithSystems,
): ImageChoice {
  return containersOf(subjects.get(subject)) || image === undefined ? flags : { ...flags, image };
}

/** If the flag names a schedule file, adds that schedule to the built-in ones. */
async function withScheduleFile(
  registries: FullRegistries,
  name: string | undefined,
): Promise<FullRegistries> {
  if (name === undefined || !/[./]/.test(name)) return registries;
  const { text } = await readNamed(name, "nemesis/schedules");
  return { ...registries, schedules: new Map([...registries.schedules, [name, text]]) };
}

/** A simulated run has the same id each time, but still needs a new folder. */
function folderOf({ run, driver }: RunPlan): string {
  return driver.name === "sim" ? `${run}-${timestamp(new Date())}` : run;
}

function overridesOf({ subject, nemesis, duration, nodes }: RunFlags): Overrides {
  const count = nodes === undefined ? {} : { nodes: parseInteger("--nodes", nodes, 1, 99) };
  return { subject, nemesis, duration, ...count };
}

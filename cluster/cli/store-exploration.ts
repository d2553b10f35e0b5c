// What the `explore` command and the library's `explore` do for a store: they try its crash points, each of which is a kill or a
// power loss at one file operation. An application gets one ordinary run instead.
import { randomInt } from "node:crypto";
import { join, resolve } from "node:path";
import { createRunDir } from "../../reports/store/run-folder.ts";
import { durationIn } from "../../workloads/src/yaml/units.ts";
import { pairsIn } from "../applications/explore/plan/plan-exploration.ts";
import { exploreStore } from "../campaign/diagnose/crash-points/explore-store.ts";
import { ClusterError, InputError } from "../interfaces/errors.ts";
import type { Shape } from "../interfaces/shape.ts";
import { seedMax } from "../interfaces/utilities/rng.ts";
import { readNamed } from "../run/prepare/named-file.ts";
import type { RunWatcher } from "../run/prepare/prepare-run.ts";
import { isStoredRun } from "../run/prepare/read-stored-run.ts";
import { addSystem, isSystemFile } from "../run/prepare/with-system.ts";
import { parseVariant } from "../systems/variants.ts";
import { openTestbed } from "./choose-driver.ts";
import type { executeSingleRun, RunFlags } from "./single-run.ts";

type Executed = Awaited<ReturnType<typeof executeSingleRun>>;

/** Makes the one run that the flags describe, or the runs that explore a store. Returns the run that decides the verdict. */
export async function runOrExploreStore(
  file: string,
  flags: RunFlags,
  watcher: RunWatcher,
  runOnce: (name: string, flags: RunFlags) => Promise<Executed>,
): Promise<Executed> {
  const store = flags.trials && (await findStore(file, flags, watcher));
  if (!store) return runOnce(file, flags);
  const { trials: { only, sample: _, ...others } = {}, duration = "10m", out, ...common } = flags;
  if (Object.keys(others).length > 0 || flags.keep)
    throw new InputError(
      "--edge, --races, --serial, --no-calls, --baseline and --keep do not apply to crash points",
    );
  const budgetMs = durationIn(duration);
  if (!budgetMs) throw new InputError(`budget: expected a time such as 10m, got ${duration}`);
  if (out !== undefined) await createRunDir({ run: "", out });
  const { seed = randomInt(seedMax) } = flags;
  let count = 0;
  const { deciding, points } = await exploreStore({
    shape: store.shape,
    budgetMs,
    only,
    signal: watcher.drainSignal,
    nowMs: () => performance.now(),
    onNote: watcher.onNote,
    run(purpose, nemesis) {
      count += 1;
      // With its own schedule, a search has the clients and the checks of the default run.
      const inline = {
        name: `${purpose}-${store.name}`,
        system: resolve(store.file),
        search: true,
        nemesis,
      };
      const folder = out !== undefined && { out: join(out, `${count}-${purpose}`) };
      return runOnce("exploration", { ...common, ...folder, seed, inline, skipUnsupported: true });
    },
  });
  // The signal may have come after a run had its verdict.
  if (deciding.result.verdict === "valid" && watcher.drainSignal.aborted)
    throw new ClusterError("E_INTERRUPTED", "interrupted between two runs of the exploration");
  return { result: deciding.result, outcome: { ...deciding.outcome, crashPoints: points } };
}

/** A system with custom writes gets races, unless the user asks for crash points. */
async function findStore(
  name: string,
  { variant, crashPoints }: RunFlags,
  watcher: RunWatcher,
): Promise<{ readonly name: string; readonly file: string; readonly shape: Shape } | undefined> {
  if (isStoredRun(name)) return undefined;
  const { file, text } = await readNamed(name, "workloads");
  if (!isSystemFile({ file, text })) return undefined;
  const chosen = variant === undefined ? undefined : parseVariant(variant);
  const { registries } = addSystem(
    file,
    (await openTestbed(watcher)).registries,
    undefined,
    chosen,
  );
  const system = registries.systems.get(registries.systemFiles?.get(resolve(file)) ?? "");
  if (system === undefined || (!crashPoints && pairsIn(system).length > 0)) return undefined;
  const shape = system.defaults?.().shape;
  const refuse = (problem: string) => new InputError(`cannot explore ${system.name}: ${problem}`);
  if (!shape || shape.application || system.deployment.kind !== "containers") {
    if (crashPoints) throw refuse("crash points need a store whose nodes run in Docker");
    return undefined;
  }
  if (!shape.isPromised("kill")) throw refuse("crash points need `kill` in `survives`");
  return { name: system.name, file, shape };
}

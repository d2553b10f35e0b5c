import { createRng } from "../../../cluster/interfaces/utilities/rng.ts";
import { scheduleAt } from "../reader/load-schedule.ts";
import { operationsIn } from "../reader/operation-lists.ts";
import type { Registries } from "../reader/registries.ts";
import type { Workload } from "../workload.ts";
import { problemAt } from "../yaml/diagnostic.ts";
import { WorkloadError } from "../yaml/workload-error.ts";
import { listIn, type Mapping, mappingIn, type YamlSource } from "../yaml/yaml-source.ts";
import { besideGroups } from "./beside-groups.ts";
import { drawRealCluster, drawWorkload } from "./draw-workload.ts";
import { replaysDamage } from "./episodes/damage.ts";
import { drawBoot, loadForDamage } from "./episodes/draw-boot.ts";
import { drawBootLoad } from "./episodes/draw-boot-load.ts";

/**
 * Adds the keys that this seed chooses to the file of a search. With `bootLoadMs`, a built-in system runs as a real cluster. Throws a
 * `WorkloadError` if the file's keys prevent that.
 */
export function withDrawnKeys(
  source: YamlSource,
  registries: Registries,
  seed: number,
  bootLoadMs?: number,
): YamlSource & Pick<Workload, "episodeCount"> {
  const drawn = drawKeys(source, registries, seed, bootLoadMs);
  return { ...drawn, value: besideGroups(mappingIn(drawn.value), mappingIn(source.value)) };
}

function drawKeys(
  ...[source, registries, seed, bootLoadMs]: Parameters<typeof withDrawnKeys>
): ReturnType<typeof withDrawnKeys> {
  const reject = (key: string, message: string): WorkloadError =>
    new WorkloadError([source.locate(problemAt([key], message))]);
  const { search: _, ...given } = mappingIn(source.value);
  const system = registries.systems.get(String(given["system"]));
  if (system?.drawWorkload) return { ...source, value: system.drawWorkload(given, seed) };
  if ("phases" in given) throw reject("phases", "cannot be combined with search");
  const schedule = (): Mapping => mappingIn(scheduleAt(source, "nemesis", registries).value);
  if (system?.defaults) {
    const { shape, workload: usual } = system.defaults();
    const varied = drawBootLoad(usual, shape, given, createRng(seed).fork("load"));
    const workload = replaysDamage(schedule()) ? loadForDamage(shape, varied, given) : varied;
    return { ...source, ...drawBoot({ shape, workload }, given, seed, bootLoadMs) };
  }
  if (system?.search === undefined) throw reject("search", `${system?.name} has no search`);
  for (const key of ["operations", "check", "groups"])
    if (key in given && given["model"] === undefined)
      throw reject(key, "in a search, set model too. Otherwise, each seed chooses its own model");
  const placed = [...listIn(given["groups"]), ...operationsIn(given).map((one) => one.operation)];
  if (!("nodes" in given) && placed.some((one) => "node" in mappingIn(one)))
    throw reject(
      "search",
      "with `node`, set nodes too. Otherwise, each seed chooses its own number",
    );
  const searchable = { ...system, search: system.search };
  // The replay of a run's schedule needs the cluster that the seed chose for that run.
  const { script } = schedule();
  const isReplay = script !== undefined && listIn(script).every((step) => "at" in mappingIn(step));
  const hasOwnSchedule = given["nemesis"] !== undefined && !isReplay;
  if (bootLoadMs === undefined) {
    const value = drawWorkload(searchable, { given, hasOwnSchedule }, seed);
    if (value !== null) return { ...source, value };
  } else {
    const { options: _options, ...others } = given;
    const defaults = drawRealCluster(searchable, given, seed);
    if (defaults !== null) return { ...source, ...drawBoot(defaults, others, seed, bootLoadMs) };
  }
  throw reject(
    "options",
    `${system.name} promises no progress with these options and those that seed ${seed} can choose. Set fewer options, or set nodes and the related options too`,
  );
}

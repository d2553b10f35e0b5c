import { scheduleAt } from "../reader/load-schedule.ts";
import type { Registries } from "../reader/registries.ts";
import { WorkloadError } from "../yaml/workload-error.ts";
import { listIn, mappingIn, type YamlSource } from "../yaml/yaml-source.ts";
import { drawWorkload } from "./draw-workload.ts";

/** Adds the keys that this seed chooses to the file of a search. Throws a `WorkloadError` if the file's keys prevent that. */
export function withDrawnKeys(
  source: YamlSource,
  registries: Registries,
  seed: number,
): YamlSource {
  const reject = (key: string, message: string): WorkloadError =>
    new WorkloadError([source.locate({ path: [key], message: `${key}: ${message}`, at: "key" })]);
  const { search: _, ...given } = mappingIn(source.value);
  const subject = registries.subjects.get(String(given["system"]));
  if (subject?.drawWorkload) return { ...source, value: subject.drawWorkload(given, seed) };
  if (subject?.search === undefined) {
    throw reject(
      "search",
      `needs a built-in system, got ${subject?.name}. For a system file, use a campaign`,
    );
  }
  for (const key of Object.keys(given)) {
    if (key === "groups" || key === "phases") throw reject(key, "cannot be combined with search");
    if ((key === "operations" || key === "check") && given["model"] === undefined)
      throw reject(key, "in a search, set model too. Otherwise, each seed chooses its own model");
  }
  // The replay of a run's schedule needs the cluster that the seed chose for that run.
  const { script } = mappingIn(scheduleAt(source, "nemesis", registries).value);
  const isReplay = script !== undefined && listIn(script).every((step) => "at" in mappingIn(step));
  const hasOwnSchedule = given["nemesis"] !== undefined && !isReplay;
  const value = drawWorkload(
    { ...subject, search: subject.search },
    { given, hasOwnSchedule },
    seed,
  );
  if (value !== null) return { ...source, value };
  throw reject(
    "options",
    `${subject.name} promises no progress with these options and those that seed ${seed} can choose. Set fewer options, or set nodes and the related options too`,
  );
}

import { statSync } from "node:fs";
import { dirname, isAbsolute, join } from "node:path";
import type { CampaignContext } from "../../../workloads/src/reader/load-campaign.ts";
import { parseYamlSource } from "../../../workloads/src/yaml/yaml-source.ts";
import { type NamedFile, readNamed } from "../../run/prepare/named-file.ts";
import { isSystemFile } from "../../run/prepare/with-system.ts";

/**
 * The files that a campaign can refer to: the workloads and schedules of `builtIn`, and files relative to the campaign's
 * folder, which take precedence. Throws an `InputError`.
 */
export async function readSibling<Context extends CampaignContext>(
  campaign: NamedFile,
  builtIn: Context,
): Promise<
  Context &
    Required<Pick<CampaignContext, "workloadFiles" | "scheduleFiles">> & {
      /** The paths of system files, keyed by their names in the campaign. */
      readonly systemPaths: ReadonlyMap<string, string>;
    }
> {
  const value = parseYamlSource(campaign.file, campaign.text).value as Partial<
    Record<"workloads" | "systems" | "schedules", unknown>
  > | null;
  const folder = dirname(campaign.file);
  const workloads = await readFiles(folder, value?.workloads);
  const systems = await readFiles(folder, value?.systems);
  const schedules = await readFiles(folder, value?.schedules);
  // A workload next to the campaign may be named after the built-in system that it tests.
  for (const [name, file] of systems.files) {
    const text = systems.texts.get(name) ?? "";
    if (builtIn.registries.systems.has(name) && !isSystemFile({ file, text }))
      systems.files.delete(name);
  }
  // Keyed by path, as for `run --nemesis`, so that a name in a workload still means the built-in schedule.
  const byPath = [...schedules.files].map(
    ([name, file]) => [file, schedules.texts.get(name) ?? ""] as const,
  );
  return {
    ...builtIn,
    workloads: new Map([...builtIn.workloads, ...workloads.texts]),
    workloadFiles: workloads.files,
    scheduleFiles: schedules.files,
    systemPaths: systems.files,
    registries: {
      ...builtIn.registries,
      schedules: new Map([...builtIn.registries.schedules, ...byPath]),
    },
  };
}

/**
 * Reads each name as a path or as NAME.yaml, keyed as written. A value that is not a list is rejected later, with its
 * location.
 */
async function readFiles(folder: string, names: unknown) {
  const texts = new Map<string, string>();
  const files = new Map<string, string>();
  for (const entry of Array.isArray(names) ? names : []) {
    const name: unknown = entry?.file ?? entry;
    if (typeof name !== "string") continue;
    const written = /\.ya?ml$/.test(name) ? name : `${name}.yaml`;
    const path = isAbsolute(written) ? written : join(folder, written);
    if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) continue;
    const { file, text } = await readNamed(path, "workloads");
    texts.set(name, text);
    files.set(name, file);
  }
  return { texts, files };
}

import { join, relative, resolve } from "node:path";
import { runsFolder } from "../../reports/store/runs-folder.ts";
import { hasCustomCode } from "../../workloads/src/fault-files.ts";
import type { CampaignRun as Cell } from "../../workloads/src/reader/expand-matrix.ts";
import type { Campaign } from "../../workloads/src/reader/load-campaign.ts";
import { systemOfFile } from "../../workloads/src/reader/named-system.ts";
import { cellsOf } from "../campaign/campaign-records.ts";
import { sendFolder } from "../campaign/queue/folders-in-redis.ts";
import type { Redis } from "../campaign/queue/open-redis.ts";
import type { QueuedRun, SentSystem } from "../campaign/queue/queued-run.ts";
import { containersOf } from "../interfaces/deployment.ts";
import { InputError } from "../interfaces/errors.ts";
import { addSystem, type WithSystems } from "../run/prepare/with-system.ts";
import { folderOfAll } from "../systems/archive/copy-system.ts";
import { readAllVariants } from "../systems/read-system.ts";

/** The size limit of one system's compressed files. */
const systemMiBMax = 64;

/**
 * Uploads the files of a campaign's systems to Redis, and returns a lookup of each run's system. Throws an `InputError` if the
 * files are too large or missing.
 */
export async function sendSystems(
  { client }: Redis,
  campaign: Campaign,
  registries: WithSystems,
): Promise<(cell: Cell) => QueuedRun["system"]> {
  const { systemFiles = new Map(), models } = registries;
  const cells = cellsOf(campaign);
  const built = cells.find(({ image }) => image?.source.startsWith('{"build"') === true)?.image;
  if (built !== undefined) {
    throw new InputError(
      `images: ${built.name} is a local folder, which workers cannot access. Push the image to a registry and use its name`,
    );
  }
  const custom = cells.find(({ workload }) => hasCustomCode(workload));
  if (custom !== undefined) {
    throw new InputError(
      `${custom.source} has a custom check or fault, whose files workers cannot access. Run the campaign without --queue, and use --shard to spread it over machines`,
    );
  }
  const executed = new Set(cells.map(({ workload }) => workload.subject));
  const sent = new Map<string, Omit<SentSystem, "isWorkload">>();
  for (const [file, name] of systemFiles) {
    if (!executed.has(name)) continue;
    const variants = readAllVariants(file, models);
    const sources = [...new Set(variants.flatMap((variant) => variant.sources))];
    if (variants.some((variant) => containersOf(variant)?.topology)) {
      const message = `cannot send ${file} to the workers, because its Compose file depends on this machine's environment and Git checkout. Run the campaign without --queue, or replace \`compose\` with \`image\` and \`command\` in the system file`;
      throw new InputError(message);
    }
    const folder = folderOfAll(sources);
    const entries = sources.map((source) => relative(folder, source));
    const ignored = [resolve(runsFolder()), join(folder, ".git")];
    const ignore = (path: string): boolean => ignored.includes(path);
    const key = await sendFolder(client, { folder, entries, ignore, mebibytesMax: systemMiBMax });
    if (key === null) {
      throw new InputError(
        `cannot send ${file} to the workers: with the files that it references, it exceeds ${systemMiBMax} MiB compressed. Move these files to a separate folder`,
      );
    }
    sent.set(name, { file, path: relative(folder, file), key });
  }
  return ({ workload, source }) => {
    const one = sent.get(workload.subject);
    return one && { ...one, isWorkload: systemOfFile(source, registries) !== undefined };
  };
}

/** Adds the system that was sent with a run, whose files are in `folder`. Reports name the file on the campaign's machine. */
export function withSentSystem(
  builtIn: WithSystems,
  { cell, system: sent }: QueuedRun,
  folder: string,
): WithSystems {
  if (sent === undefined) return builtIn;
  const { registries } = addSystem(join(folder, sent.path), builtIn, undefined, cell.variant);
  const { subject: name } = cell.workload;
  const system = registries.systems.get(name);
  if (!system?.source) {
    throw new InputError(`${sent.file} does not define the system ${name}`);
  }
  const path = system.source.path.startsWith(".") ? system.source.path : sent.file;
  const source = { ...system.source, path };
  return {
    ...registries,
    systems: new Map([...registries.systems, [name, { ...system, source }]]),
    systemFiles: new Map(sent.isWorkload ? [[resolve(cell.source), name]] : []),
  };
}

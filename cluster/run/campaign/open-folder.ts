import { existsSync } from "node:fs";
import { mkdir, readdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import { createRunDir } from "../../../reports/store/run-folder.ts";
import { runsFolder } from "../../../reports/store/runs-folder.ts";
import type { Campaign } from "../../../workloads/reader/load-campaign.ts";
import { InputError } from "../../interfaces/errors.ts";
import { timestamp } from "../run-id.ts";
import { type EarlierStarts, readEarlierStarts } from "./earlier-starts.ts";

type Opened = { readonly folder: string; readonly before: EarlierStarts | null };

/**
 * The folder of a campaign: `out`, or one of its own in `runsFolder()`. To `resume` is to go on in `out`, or in the
 * latest one of this name, and to begin where there is nothing yet. Throws an `InputError` rather than mix two campaigns.
 */
export async function openFolder(
  { out, resume = false }: { readonly out?: string; readonly resume?: boolean },
  played: Parameters<typeof readEarlierStarts>[1],
): Promise<Opened> {
  const { campaign } = played;
  const begun = resume ? resolve(out ?? (await latestFolder(campaign))) : null;
  if (begun !== null && existsSync(join(begun, "runs"))) {
    return { folder: begun, before: await readEarlierStarts(begun, played) };
  }
  const run = `${campaign.name}-${timestamp(new Date())}`;
  const folder = await createRunDir(out === undefined ? { run } : { run, out });
  // Of two that begin at once, one makes it.
  await mkdir(join(folder, "runs")).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code !== "EEXIST") throw cause;
    throw new InputError(`${folder} is in use: another campaign has just begun there`, { cause });
  });
  return { folder, before: null };
}

async function latestFolder({ name }: Campaign): Promise<string> {
  const entries = await readdir(runsFolder()).catch(() => []);
  const own = entries.filter((entry) => entry.replace(/-\d{8}-\d{6}(-\d+)?$/, "") === name).sort();
  const latest = own.at(-1);
  if (latest !== undefined) return join(runsFolder(), latest);
  throw new InputError(
    `--resume: there is no campaign ${name} in ${runsFolder()}; name its folder with --out`,
  );
}

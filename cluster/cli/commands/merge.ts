import type { Command } from "commander";
import {
  type Addresses,
  addressesIn,
  rawCampaign,
} from "../../../workloads/src/reader/load-campaign.ts";
import { parseYamlSource } from "../../../workloads/src/yaml/yaml-source.ts";
import { mergeCampaigns } from "../../campaign/merge-campaigns.ts";
import { fillAddresses } from "../../campaign/notify/fill-addresses.ts";
import { sendNotifications } from "../../campaign/notify/send-notifications.ts";
import { readNamed } from "../../run/prepare/named-file.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { readNotes } from "../read-notes.ts";
import { announceCampaign, troubleOf } from "../terminal/announce-campaign.ts";
import { errorExitCode, formatError } from "../terminal/errors.ts";
import { exitsWith } from "../terminal/exit-code.ts";
import { createOutput, type OutputFlags, quietFlag } from "../terminal/output.ts";

type MergeFlags = OutputFlags & {
  readonly out?: string;
  readonly baseline?: string;
  readonly notify?: string;
};

export function declareMerge(command: Command): void {
  command
    .argument("<folders...>", "the output folders of `whitewater campaign --shard`")
    .option("--out <folder>", "the output folder, which must be new or empty")
    .option("--baseline <file>", "fail only for findings that are not in this baseline file")
    .option("--notify <file>", "send the notifications of this campaign file")
    .option(...quietFlag)
    .option("--json", "print the result as JSON")
    .addHelpText(
      "after",
      `
Copies the folders of all runs, and exits with the code of the whole campaign.
If a shard is missing or unfinished, the result is vacuous (exit code 3) at best.

Example:
  whitewater campaign nightly --shard 1/2 --out part-1    # and 2/2 on another machine
  whitewater merge part-1 part-2 --out merged`,
    )
    .action(exitsWith(mergeCommand));
}

async function mergeCommand(folders: readonly string[], flags: MergeFlags): Promise<number> {
  const output = createOutput(flags);
  const known = await readNotes(flags);
  const addresses = fillAddresses(await readAddresses(flags.notify), process.env, output.warn);
  const merged = await mergeCampaigns(folders, { out: flags.out, ...known });
  const { result, errors } = merged;
  if (errors.length > 0) output.warn(formatError(errors[0]));
  if (result.merged === undefined) {
    output.warn("these folders record no shard, so Whitewater cannot check that none is missing");
  }
  const ended = { ...merged, codes: errors.map(errorExitCode) };
  const code = announceCampaign(output, merged.folder, ended);
  const options = { signal: new AbortController().signal, onWarning: output.warn };
  await sendNotifications(addresses, { ...merged, trouble: troubleOf(ended) }, options);
  return code;
}

/** The systems are not loaded, so the merge needs none of their secrets. */
async function readAddresses(name: string | undefined): Promise<Addresses> {
  if (name === undefined) return {};
  const { file, text } = await readNamed(name, "workloads/campaigns");
  return addressesIn(rawCampaign(parseYamlSource(file, text), await loadRegistries()));
}

import { existsSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import type { Notes } from "../../reports/campaign/campaign.ts";
import { knownNames } from "../../reports/campaign/findings/notes.ts";
import { runsFolder } from "../../reports/store/runs-folder.ts";
import type { Campaign } from "../../workloads/src/reader/load-campaign.ts";
import { findSchemaProblems } from "../../workloads/src/yaml/schema-problems.ts";
import { throwIfAny } from "../../workloads/src/yaml/workload-error.ts";
import { mappingIn, parseYamlSource } from "../../workloads/src/yaml/yaml-source.ts";
import type { ExploreSpec } from "../interfaces/exploration.ts";
import { type NamedFile, readNamed } from "../run/prepare/named-file.ts";

// Notes map the names of findings to the user's comments. A baseline has the same format, and its findings do not fail a campaign
// or an exploration. The flags of `explore` are converted here too, because they include a baseline.

/** This file is next to the campaigns' folder, because that folder is rarely committed to Git. */
export const notesFile = "whitewater-findings.yaml";

const note = { title: 'a note such as "known, ticket 123"', type: ["string", "null"] };
const schema = {
  title: "findings by name, each with a note",
  type: ["object", "null"],
  additionalProperties: note,
};

/**
 * Reads the notes next to a campaign's store, and those in its baseline file. Throws a `WorkloadError`, or an `InputError` if
 * that file does not exist.
 */
export async function readNotes(flags: {
  readonly out?: string;
  readonly baseline?: string;
}): Promise<{ readonly notes: Notes; readonly baseline: Notes }> {
  const store = flags.out === undefined ? runsFolder() : dirname(resolve(flags.out));
  const file = relative(".", join(dirname(resolve(store)), notesFile));
  const notes = existsSync(file) ? await read(file) : {};
  const baseline = flags.baseline === undefined ? {} : await read(flags.baseline);
  return { notes: { ...notes, ...baseline }, baseline };
}

export type TrialFlags = Pick<
  ExploreSpec,
  "only" | "edge" | "races" | "sample" | "serial" | "calls"
> & {
  readonly budget?: string | undefined;
  readonly baseline?: string | undefined;
};

/** Replaces the flags that only `explore` has with the settings of a run. */
export async function readExploreFlags<Flags extends TrialFlags>(flags: Flags) {
  const { budget, only, edge, races, sample, serial, calls, baseline, ...others } = flags;
  const trials: ExploreSpec = {
    ...(only && { only }),
    ...(edge !== undefined && { edge }),
    ...(races && { races }),
    ...(sample && { sample }),
    ...(serial && { serial }),
    ...(calls === false && { calls }),
    ...(baseline !== undefined && { baseline: knownNames(await read(baseline)) }),
  };
  return {
    ...others,
    ...(budget !== undefined && { duration: budget }),
    trials,
    baselineFile: baseline,
  };
}

/** Warns if no entry can match, because none starts with a system of the campaign. */
export function strayEntries(baseline: Notes, { runs }: Campaign): string[] {
  const systems = new Set(runs.map(({ workload }) => workload.subject));
  const isStray = (name: string) => ![...systems].some((system) => name.startsWith(system));
  // The entries of `explore` start with a code, and one baseline may serve several campaigns.
  const names = knownNames(baseline);
  if (
    names.length === 0 ||
    runs.some(({ isExploration }) => isExploration) ||
    !names.every(isStray)
  )
    return [];
  return [
    `warning: the baseline accepts nothing in this campaign, because no entry starts with the name of its system (${[...systems].join(", ")}). Copy the names from findings.yaml`,
  ];
}

/** Whether a file looks like a baseline, whose keys are the names of findings. It is only scanned. */
export function isBaseline({ file, text }: NamedFile): boolean {
  const names = Object.keys(mappingIn(parseYamlSource(file, text, "findings").value));
  return names.some((name) => name.includes(", ")) || basename(file) === notesFile;
}

async function read(name: string): Promise<Notes> {
  return parseNotes(await readNamed(name, "workloads/campaigns"));
}

/** Throws a `WorkloadError`. */
export function parseNotes({ file, text }: NamedFile): Notes {
  // Users append the results of several runs to this file.
  const source = parseYamlSource(file, text, "findings");
  throwIfAny(source.problems);
  throwIfAny(findSchemaProblems(source.value, schema).map(source.locate));
  const notes = Object.entries((source.value ?? {}) as Record<string, string | null>);
  return Object.fromEntries(notes.map(([finding, note]) => [finding, note ?? ""]));
}

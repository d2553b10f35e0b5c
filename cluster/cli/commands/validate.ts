import type { Command } from "commander";
import { knownNames } from "../../../reports/campaign/findings/notes.ts";
import { plural } from "../../../reports/wording/describe.ts";
import { type FileKind, fileKindOf } from "../../../workloads/src/reader/file-kind.ts";
import { loadSchedule } from "../../../workloads/src/reader/load-schedule.ts";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import { type OnWarning, throwIfAny } from "../../../workloads/src/yaml/workload-error.ts";
import { mappingIn, parseYamlSource } from "../../../workloads/src/yaml/yaml-source.ts";
import { readTest } from "../../applications/explore/saved/test-files.ts";
import { containersOf } from "../../interfaces/deployment.ts";
import { type NamedFile, readNamed } from "../../run/prepare/named-file.ts";
import { isProgramFile, withSystem } from "../../run/prepare/with-system.ts";
import { type FullRegistries, loadRegistries } from "../../simulation/registry/registry.ts";
import { readAllVariants } from "../../systems/read-system.ts";
import { readCampaign } from "../read-campaign.ts";
import { isBaseline, parseNotes } from "../read-notes.ts";
import { errorExitCode, formatError } from "../terminal/errors.ts";
import { exitCodes, exitsWith, worstExitCode } from "../terminal/exit-code.ts";
import { createOutput, type OutputFlags } from "../terminal/output.ts";

/** A file's short description, and its value with defaults applied. */
type Content = { readonly description: string; readonly value: unknown };

const jsonHelp = "print the file as JSON with its defaults filled in, or a list for several files";

export function declareValidate(command: Command): void {
  command
    .argument(
      "<files...>",
      "workload, campaign, schedule, system or baseline files, or the names of built-in ones",
    )
    .option("--json", jsonHelp)
    .addHelpText(
      "after",
      `
Reports every error with its line and column. Also warns about settings that are valid but
probably unintended.

Example:
  whitewater validate kv-contended my-campaign.yaml`,
    )
    .action(exitsWith(validateCommand));
}

async function validateCommand(names: readonly string[], flags: OutputFlags): Promise<number> {
  const output = createOutput(flags);
  const registries = await loadRegistries();
  const codes: number[] = [exitCodes.valid];
  const all: object[] = [];
  for (const name of names) {
    try {
      const named = await readNamed(name, "workloads");
      const { file } = named;
      const kind = kindOf(named);
      const { description, value } = await readers[kind](named, registries, output.note);
      output.say(`${file}: valid ${kind}, ${description}`);
      all.push({ file, kind, value });
      if (names.length === 1) output.json(value);
    } catch (error) {
      const problem = formatError(error);
      output.warn(problem);
      all.push({ file: name, problem });
      codes.push(errorExitCode(error));
    }
  }
  if (names.length > 1) output.json(all);
  return worstExitCode(codes);
}

type Kind = FileKind | "test" | "baseline";

function kindOf({ file, text }: NamedFile): Kind {
  if (isBaseline({ file, text })) return "baseline";
  const source = parseYamlSource(file, text);
  throwIfAny(source.problems);
  return "only" in mappingIn(source.value) ? "test" : fileKindOf(source);
}

/** One reader per kind of file. Each rejects everything that the command for that kind would reject. */
const readers: Readonly<
  Record<Kind, (...of: [NamedFile, FullRegistries, OnWarning]) => Promise<Content>>
> = {
  baseline: async (named) => {
    const value = parseNotes(named);
    return { description: plural(knownNames(value).length, "known finding"), value };
  },
  test: async ({ file }) => {
    const value = readTest(file);
    return { description: `${value.only} of ${value.system}`, value };
  },
  workload: async (named, registries, onWarning) => {
    const runnable = withSystem(named, registries, onWarning);
    const workload = loadWorkload({ ...runnable, file: named.file, onWarning });
    const { subject, nodes, summary } = workload;
    return {
      description: sentence(`${subject} with ${plural(nodes, "node")}`, summary),
      value: workload,
    };
  },
  campaign: async (named, registries, onWarning) => {
    const { runs, ...campaign } = (await readCampaign(named, registries, { onWarning })).campaign;
    const cells = runs.map(
      ({ name, workload: { subject }, schedule, bug, image, seed, variant }) => {
        return { workload: name, subject, schedule, bug, image: image?.name, seed, variant };
      },
    );
    return {
      description: sentence(plural(runs.length, "run"), campaign.summary),
      value: { ...campaign, runs: cells },
    };
  },
  schedule: async (named, registries, onWarning) => {
    const schedule = loadSchedule(named, registries, onWarning);
    const { faults, script } = schedule;
    const description =
      script === undefined
        ? plural(faults.length, "fault")
        : `a script of ${plural(script.length, "step")}`;
    return { description, value: schedule };
  },
  system: async ({ file }, { models, readProgram }, onWarning) => {
    if (isProgramFile(file)) {
      const { config, system } = readProgram(file);
      const facts = `${system.name} with ${plural(config.nodes, "node")}, ${config.workload}`;
      return { description: sentence(facts, system.summary), value: config };
    }
    const [systemFile, ...others] = readAllVariants(file, models, onWarning);
    const { name, summary, nodesDefault, deployment, model, consistency } = systemFile;
    const place =
      deployment.kind === "external"
        ? { nodes: Object.values(deployment.addresses) }
        : {
            image: containersOf(systemFile)?.images,
            nodes: nodesDefault,
            port: containersOf(systemFile)?.port,
          };
    const variants = others.length === 0 ? "" : `, ${others.length + 1} variants`;
    return {
      description: sentence(
        `${name} with ${plural(nodesDefault, "node")}, ${model}${variants}`,
        summary,
      ),
      value: {
        system: name,
        summary,
        ...place,
        model,
        promise: consistency,
        variants: systemFile.variants?.dimensions,
      },
    };
  },
};

function sentence(facts: string, summary: string): string {
  return summary === "" ? facts : `${facts}: ${summary}`;
}

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { type Argument, Command, type Option } from "commander";
import { nodesSchema } from "../../../nemesis/targets/select-nodes.ts";
import { runsFolder } from "../../../reports/store/runs-folder.ts";
import { campaignSchema } from "../../../workloads/src/reader/campaign-schema.ts";
import { checkSchema } from "../../../workloads/src/reader/check-entries.ts";
import { nemesisSchema } from "../../../workloads/src/reader/nemesis-schema.ts";
import { workloadSchema } from "../../../workloads/src/reader/workload-schema.ts";
import type { Schema } from "../../../workloads/src/yaml/schema.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import {
  type FullRegistries,
  loadRegistries,
  programSchema,
} from "../../simulation/registry/registry.ts";
import { systemSchema } from "../../systems/schema/system-schema.ts";
import { type CommandEntry, commandGroups, commands } from "../command-table.ts";
import { catalogNames, catalogText } from "../init/catalog.ts";
import { exitCodeMeanings, exitCodePrecedence, exitCodes } from "../terminal/exit-code.ts";
import { codeGroups } from "./codes/codes.ts";
import { describeFault, typeAndDefault } from "./describe-fault.ts";
import { type KeyRow, keyRows } from "./key-rows.ts";

// Generates the manual's reference tables from the schemas, the faults and the commands. `tools/build/publish-schemas.ts` writes
// them.

const folder = "cluster/docs/reference";
/** The test that measures the tables of `detection.md` also writes them. */
const pages = readdirSync(join(projectRoot, folder))
  .filter((name) => name !== "detection.md")
  .map((name) => `${folder}/${name}`);

/** These rows would repeat another row, or the introduction of the system file's reference. */
const repeatedSystemKeys = [
  /image[.[]|^(files|versions|journeys|drained)[.[]|^data\.path|^entry\[/,
  /(^\w+|\.login|\.eventually)\.(http|tcp|headers|body|form)/,
  /^roles\.NAME\.(?!(nodes|pods|container|needs)$)/,
  /^users\.(signUp\.|\w+\[)/,
];

type Regions = Record<string, string>;

/**
 * The reference pages by path, with the current text between each `<!-- generated: NAME -->` and `<!-- end generated -->`.
 * Throws if a marker is unknown, or if a region is on no page, such as that of a new fault.
 */
export async function generatePages(): Promise<Map<string, string>> {
  const registries = await loadRegistries();
  const regions = {
    ...fileRegions(registries),
    ...(await faultRegions(registries)),
    ...(await cliRegions()),
    ...codeRegions(),
    ...catalogRegions(),
  };
  const unused = new Set(Object.keys(regions));
  const filled = pages.map((page): [string, string] => [
    page,
    readFileSync(join(projectRoot, page), "utf8").replace(
      /(<!-- generated: (.*) -->)[\s\S]*?(<!-- end generated -->)/g,
      (_, start, name, end) => {
        if (!unused.delete(name)) throw new Error(`${page}: ${start} is unknown or repeated`);
        return `${start}\n\n${regions[name]}\n\n${end}`;
      },
    ),
  ]);
  for (const name of unused)
    throw new Error(
      `Add <!-- generated: ${name} --> and <!-- end generated --> to a page in ${folder}`,
    );
  return new Map(filled);
}

function fileRegions(registries: FullRegistries): Regions {
  const without = (pattern: RegExp, schema: Schema): KeyRow[] =>
    keyRows(schema).filter(({ name }) => !pattern.test(name));
  const parameters = [...registries.faults.values()].flatMap((fault) =>
    Object.keys(fault.parameters),
  );
  const checks = (checkSchema(registries)["oneOf"] as Schema[]).map((check) =>
    without(/^checker$/, check).map(linkValues),
  );
  const options = [...registries.systems.values()].map(({ options }) =>
    keyRows({ properties: options }),
  );
  const steps = new RegExp(
    `^script\\[\\]\\.((crash|simulator|until)\\.|(${parameters.join("|")})\\b)`,
  );
  const schedule = without(steps, nemesisSchema(registries));
  // Groups and phases repeat the keys of triggers and of the load. The page names those once.
  const repeated =
    /^check\[|\.until\.|\]\.(operations|arrivals|collisions|route|clientsMax)|^groups\[\]\.rate|\.then\[\]\.(?!key$|node)/;
  return {
    workload: keyTable(without(repeated, workloadSchema(registries)).map(linkValues)),
    schedule: keyTable(schedule.filter(({ name }) => !name.includes("["))),
    // Which keys a step requires depends on its kind, so the descriptions say that.
    script: keyTable(
      schedule
        .filter(({ name }) => name.startsWith("script["))
        .map((row) => ({ ...row, default: row.default.replace("required", "") })),
    ),
    checks: groupedKeyTable("Checker", [...registries.checkers.keys()], checks),
    options: groupedKeyTable("System", [...registries.systems.keys()], options),
    program: keyTable(keyRows(programSchema)),
    campaign: keyTable(without(/^images\[/, campaignSchema(registries))),
    system: keyTable(
      keyRows(systemSchema(registries.models.keys())).filter(
        ({ name }) => !repeatedSystemKeys.some((pattern) => pattern.test(name)),
      ),
    ),
  };
}

function catalogRegions(): Regions {
  const block = (name: string) => `\`\`\`yaml\n${catalogText(name)}\`\`\``;
  return {
    catalog: catalogNames.map((name) => `### ${name}\n\n${block(name)}`).join("\n\n"),
    "catalog for redis": block("redis"),
  };
}

function codeRegions(): Regions {
  return Object.fromEntries(
    Object.entries(codeGroups).map(([kind, codes]) => [
      kind,
      table(
        ["Code", "Meaning"],
        codes.map(({ code, title, meaning }) => [
          `\`${code}\``,
          title === undefined ? meaning : `**${title}.** ${meaning}`,
        ]),
      ),
    ]),
  );
}

/** Keys with many values, and the pages that explain each value. */
const valuePages: Record<string, string> = {
  nemesis: "[Schedules](../workloads/schedules.md)",
  "phases[].faults": "[Schedules](../workloads/schedules.md)",
  consistency: "[Models](../workloads/models.md)",
};

function linkValues(row: KeyRow): KeyRow {
  const page = valuePages[row.name];
  if (page === undefined) return row;
  return { ...row, description: row.description.replace(/Values: .*/, `See ${page}.`) };
}

async function faultRegions({ faults }: FullRegistries): Promise<Regions> {
  const described = await Promise.all([...faults.keys()].map(describeFault));
  const regions: Regions = {};
  const common = new Map<string, KeyRow>();
  for (const { name, parameters, examples } of described) {
    const own = parameters.filter((row) => row.name in (faults.get(name)?.parameters ?? {}));
    for (const row of parameters) if (!own.includes(row)) common.set(row.name, row);
    regions[`fault ${name}`] = paragraphs(fenced("yaml", `- ${examples[0]}`), faultParameters(own));
  }
  const bySupport = Map.groupBy(described, ({ drivers }) => JSON.stringify(drivers));
  return {
    ...regions,
    "fault-common": keyTable([...common.values()]),
    "fault-drivers": table(
      ["Fault", ...Object.keys(described[0]?.drivers ?? {})],
      [...bySupport.values()].map((alike) => [
        alike.map(({ name }) => `[\`${name}\`](#${name})`).join(", "),
        ...Object.values(alike[0]?.drivers ?? {}),
      ]),
    ),
  };
}

/** The page explains once how to select nodes, links and edges, so a fault lists only its other keys. */
function faultParameters(rows: readonly KeyRow[]): string {
  const [nodes] = keyRows({ properties: { nodes: nodesSchema } });
  const hasLinks = rows.some(({ name }) => name === "direction");
  const explained = hasLinks ? ["direction", "from", "to"] : ["caller", "callee"];
  return rows
    .filter((row) => row.description !== nodes?.description && !explained.includes(row.name))
    .map((row) => `- \`${row.name}\` (${typeAndDefault(row)}): ${row.description}`)
    .join("\n");
}

async function cliRegions(): Promise<Regions> {
  const inputs = new Map<CommandEntry, string[]>();
  for (const entry of commands) {
    const command = new Command();
    (await entry.load())(command);
    inputs.set(entry, [...command.registeredArguments, ...command.options].map(inputItem));
  }
  // An option is shared if at least three commands describe it identically.
  const options = [...inputs.values()].flat().filter((item) => item.startsWith("- `-"));
  const shared = new Set(
    options.filter((item) => options.filter((other) => other === item).length >= 3),
  );
  const sections = Object.entries(commandGroups).flatMap(([task, entries]) => [
    `## ${task}`,
    ...entries.map((entry) => commandSection(entry, inputs.get(entry) ?? [], shared)),
  ]);
  return {
    "shared-options": [...shared].join("\n"),
    // In a checkout, the help names another folder.
    commands: sections.join("\n\n").replaceAll(runsFolder(), "whitewater-runs"),
    "exit-codes": [
      table(
        ["Code", "Meaning"],
        Object.entries(exitCodes).map(([name, code]) => [
          `${code}`,
          exitCodeMeanings[name as keyof typeof exitCodes],
        ]),
      ),
      `If several codes apply, Whitewater exits with the first of ${exitCodePrecedence.join(", ")}. A later error therefore never hides an anomaly.`,
    ].join("\n\n"),
  };
}

/** A list item in the words of `--help`. A table would be mostly empty, because few options have a default. */
function inputItem(input: Argument | Option): string {
  const isOption = "flags" in input;
  // "Below" refers to the lists that only the help prints.
  const description = input.description
    .replace("see below", "see `--help`")
    .replace("formats below", "formats in `--help`");
  const namesChoices = (input.argChoices ?? []).every((choice) => description.includes(choice));
  const notes = [
    !namesChoices && `values: ${input.argChoices?.join(", ")}`,
    input.defaultValue !== undefined && `default: \`${input.defaultValue}\``,
    isOption && input.mandatory && "required",
  ].filter(Boolean);
  const item = `- \`${isOption ? input.flags : input.name()}\`: ${description.replaceAll(" | ", ", ")}`;
  return notes.length > 0 ? `${item} (${notes.join("; ")})` : item;
}

function commandSection(
  { call, description, manual }: CommandEntry,
  items: readonly string[],
  shared: ReadonlySet<string>,
): string {
  const flags = items
    .filter((item) => shared.has(item))
    .map((item) => `\`${/--[\w-]+/.exec(item)}\``);
  const guide = manual === "reference/commands.md" ? "" : ` ([guide](../${manual}))`;
  return paragraphs(
    `### whitewater ${call.split(" ")[0]}`,
    `\`${call}\`: ${description}${guide}.`,
    items.filter((item) => !shared.has(item)).join("\n"),
    flags.length > 0 && `[Shared options](#shared-options): ${flags.join(", ")}.`,
  );
}

function paragraphs(...texts: (string | false)[]): string {
  return texts.filter(Boolean).join("\n\n");
}

const keyHeader = ["Key", "Type", "Default", "Description"];

function keyCells(row: KeyRow): string[] {
  return [`\`${row.name}\``, row.type, row.default, row.description];
}

function keyTable(rows: readonly KeyRow[]): string {
  return table(keyHeader, rows.map(keyCells));
}

function groupedKeyTable(
  title: string,
  names: readonly string[],
  groups: readonly KeyRow[][],
): string {
  // A key that is the same in several groups gets one row.
  const keys = new Map(groups.flat().map((row) => [JSON.stringify(row), row]));
  const rows = [...keys.values()].map((row) => {
    const owners = names.filter((_, at) => groups[at]?.some((own) => isDeepStrictEqual(own, row)));
    return [`\`${owners.join("`, `")}\``, ...keyCells(row)];
  });
  const empty = names.filter((_, at) => groups[at]?.length === 0);
  return `${table([title, ...keyHeader], rows)}\n\nThese have no options: \`${empty.join("`, `")}\`.`;
}

function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  return [header, header.map(() => "---"), ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`)
    .join("\n");
}

function fenced(language: string, text: string): string {
  return `\`\`\`${language}\n${text}\n\`\`\``;
}

import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Command } from "commander";
import { toStoredName } from "../../../nemesis/stored-names.ts";
import type { ModelOperation } from "../../../workloads/src/models/models.ts";
import type { System } from "../../interfaces/system.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { findByName } from "../../run/planning/find-by-name.ts";
import { createOutput, type Output } from "../terminal/output.ts";

type Entry = {
  readonly name: string;
  readonly summary: string;
  /** Lines to print below the entry. */
  readonly details?: readonly string[];
  /** A heading. Its entries are printed with their details only. */
  readonly group?: string;
};

/** Each list loads only its own items, because shell completion reads lists while the user types. */
export const lists: ReadonlyMap<string, () => Promise<Entry[]>> = new Map([
  ["systems", async () => summaries(await loadSystems())],
  ["workloads", () => yamlSummaries("workloads")],
  ["faults", listFaults],
  ["schedules", () => yamlSummaries("nemesis/schedules")],
  ["checkers", async () => summaries(Object.values((await import("porcupine-ts")).checkers))],
  ["models", listModels],
  ["bugs", bugs],
]);

async function loadSystems(): Promise<readonly System[]> {
  return (await import("../../simulation/registry/systems.ts")).loadSystems();
}

export function declareList(command: Command): void {
  command
    .argument("<what>", [...lists.keys()].join(" | "))
    .argument(
      "[name]",
      "show only this entry; for a fault, also its parameters, drivers and examples",
    )
    .option("--json", "print the result as JSON")
    .addHelpText("after", "\nExample:\n  whitewater list faults\n  whitewater list faults kill")
    .action(async (what: string, only: string | undefined, flags: { readonly json?: boolean }) => {
      const output = createOutput(flags);
      if (what === "faults" && only !== undefined) {
        const { describeFault, faultText } = await import("../reference/describe-fault.ts");
        const fault = await describeFault(only);
        output.say(faultText(fault, process.stdout.columns));
        output.json(withStoredName(fault));
        return;
      }
      const all = await findByName("list", what, lists)();
      const byName = new Map(all.map((entry) => [entry.name, entry]));
      const entries = only === undefined ? all : [findByName(what.slice(0, -1), only, byName)];
      printEntries(output, entries);
      const values = entries.map(({ details: _, group: __, ...entry }) =>
        what === "faults" ? withStoredName(entry) : entry,
      );
      output.json(only === undefined ? values : values[0]);
    });
}

async function listFaults(): Promise<Entry[]> {
  const faults = await (await import("../../simulation/registry/faults.ts")).loadFaults();
  return faults.map(({ name, summary }) => ({ name, summary }));
}

/** In JSON, a fault has the same `name` as in results. */
function withStoredName(fault: Entry): object {
  const name = toStoredName(fault.name);
  return name === fault.name ? fault : { ...fault, name, currentName: fault.name };
}

function printEntries(output: Output, entries: readonly Entry[]): void {
  const width = Math.max(0, ...entries.map(({ name }) => name.length));
  for (const [at, group] of [...new Set(entries.map((entry) => entry.group))].entries()) {
    if (group !== undefined) output.say(`${at === 0 ? "" : "\n"}${group}`);
    for (const { name, summary, details = [] } of entries.filter((one) => one.group === group)) {
      if (group === undefined)
        output.paragraph([summary, ...details].join("\n"), `${name.padEnd(width)}  `);
      else output.paragraph(details.join("\n"), `  ${name.padEnd(width)}  `);
    }
  }
}

function summaries(items: readonly Entry[]): Entry[] {
  return items.map(({ name, summary }) => ({ name, summary }));
}

/** Lists each model's operations, and when to choose it. */
async function listModels(): Promise<Entry[]> {
  const known = (await import("porcupine-ts")).models;
  const { models } = await import("../../../workloads/src/models/models.ts");
  return Object.entries(models).map(([name, model]) => ({
    name,
    summary: known[name]?.summary ?? "",
    ...model,
    details: [
      `choose this model when ${model.chooseWhen}`,
      ...Object.entries(model.operations).map((entry) => describeModelOperation(...entry)),
    ].map((line) => line.replaceAll("`", "")),
  }));
}

function describeModelOperation(f: string, { given, answers, refusals }: ModelOperation): string {
  const errors = Object.entries(refusals).map(([error, meaning]) => `${error} (${meaning})`);
  const call = given === "" ? f : `${f}: ${given}`;
  const result = answers === "" ? "" : ` -> ${answers}`;
  return call + result + (errors.length === 0 ? "" : `; rejections: ${errors.join(", ")}`);
}

/** The `summary:` of each file, or its leading comment. */
async function yamlSummaries(folder: string): Promise<Entry[]> {
  const files = (await readdir(join(projectRoot, folder))).filter((file) => file.endsWith(".yaml"));
  return Promise.all(
    files.sort().map(async (file) => {
      const text = await readFile(join(projectRoot, folder, file), "utf8");
      return { name: file.replace(/\.yaml$/, ""), summary: await summaryOf(text) };
    }),
  );
}

async function summaryOf(text: string): Promise<string> {
  const [, line] = /^summary:\s*(.*)$/m.exec(text) ?? [];
  if (line === undefined) return /^# ?(.*)$/m.exec(text)?.[1] ?? "";
  // Loading the parser takes longer than reading all files, and a plain line does not need it.
  const isPlain = /^\w[^#:]*$/.test(line);
  return isPlain ? line.trimEnd() : String((await import("yaml")).parse(text).summary);
}

async function bugs(): Promise<Entry[]> {
  return (await loadSystems()).flatMap((system) =>
    system.bugs.map(({ id, family, breaks, clientMaySee, guided, equivalent, openClient }) => {
      const plantedIn = openClient === null ? "nodes" : "clients";
      return {
        name: id,
        subject: system.name,
        family,
        plantedIn,
        guided,
        equivalent,
        summary: `${system.name} ${plantedIn}, ${family}: ${breaks}; effect: ${clientMaySee}`,
        group: `${system.name} ${plantedIn}: ${family}`,
        details: [breaks, `effect: ${clientMaySee}`],
      };
    }),
  );
}

import { readdir, readFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { type Checker, checkers, type Model, models } from "porcupine-ts";
import type { Fault } from "../../nemesis/fault.ts";
import { projectRoot } from "../interfaces/project.ts";
import type { OwnSubject } from "../interfaces/subject.ts";
import { loadFaults } from "./faults.ts";
import { loadSubjects } from "./subjects.ts";

/** All registries, with their complete entries. Workloads need only a subset (`workloads/reader/registries.ts`). */
export type FullRegistries = {
  readonly subjects: ReadonlyMap<string, OwnSubject>;
  readonly faults: ReadonlyMap<string, Fault>;
  readonly checkers: ReadonlyMap<string, Checker>;
  readonly models: ReadonlyMap<string, Pick<Model, "name" | "functions">>;
  /** The YAML source of each schedule. */
  readonly schedules: ReadonlyMap<string, string>;
};

/** These models have no specification of single operations. Each has its own checker instead. */
const checkedModels = Object.entries({
  "list-append": "transactions",
  "rw-register": "transactions",
  bank: "bank",
  predicate: "predicate",
  znodes: "znodes",
  records: "records",
}).map(([name, checker]) => ({ name, functions: checkers[checker]?.functions ?? [] }));

/** Everything that a workload can name. */
export async function loadRegistries(): Promise<FullRegistries> {
  const [faults, subjects, schedules] = await Promise.all([
    loadFaults(),
    loadSubjects(),
    loadSchedules(),
  ]);
  return {
    faults: byName(faults),
    subjects: byName(subjects),
    schedules,
    checkers: new Map(Object.entries(checkers)),
    models: byName([...Object.values(models), ...checkedModels]),
  };
}

type Named = { readonly name: string };

function byName<Item extends Named>(items: readonly Item[]): Map<string, Item> {
  return new Map(items.map((item) => [item.name, item]));
}

/** The contents of `nemesis/schedules/*.yaml`, by name. */
async function loadSchedules(): Promise<Map<string, string>> {
  const folder = join(projectRoot, "nemesis", "schedules");
  const files = (await readdir(folder)).filter((file) => file.endsWith(".yaml")).sort();
  const texts = await Promise.all(files.map((file) => readFile(join(folder, file), "utf8")));
  return new Map(files.map((file, at) => [basename(file, ".yaml"), texts[at] ?? ""]));
}

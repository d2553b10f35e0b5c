// A saved test is a small YAML file with what `--only` and `--seed` need to repeat one finding.
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { basename, dirname, extname, join, relative, resolve, sep } from "node:path";
import { stringify } from "yaml";
import { integer, key, mapping, type Schema } from "../../../../workloads/src/yaml/schema.ts";
import { findSchemaProblems } from "../../../../workloads/src/yaml/schema-problems.ts";
import { throwIfAny } from "../../../../workloads/src/yaml/workload-error.ts";
import { parseYamlSource } from "../../../../workloads/src/yaml/yaml-source.ts";
import { InputError } from "../../../interfaces/errors.ts";
import { readText } from "../../../interfaces/utilities/read-text.ts";
import { seedMax } from "../../../interfaces/utilities/rng.ts";
import { pairNameOf } from "../plan/pairs.ts";

export const testsFolder = "whitewater-tests";

type Keys = {
  readonly finding?: string;
  readonly system: string;
  readonly variant?: string;
  readonly only: string;
  readonly seed: number;
  readonly field?: string;
};

/** Both paths are relative to the working directory. */
export type SavedTest = Keys & { readonly name: string; readonly file: string };

const text = (title: string): Schema => ({ title, type: "string", minLength: 1 });
const only = { ...text("one pair, forced order or fault"), pattern: "^[^,]*[+:][^,]*$" };
const schema = mapping(
  "a saved test: a mapping with system, only and seed",
  {
    finding: key(text("a sentence"), "What went wrong when the test was saved."),
    system: key(text("a path"), "The system file, relative to this file."),
    variant: key(text("a variant such as db=mysql"), "The variant of the system file."),
    only: key(only, "The pair, forced order or fault to repeat."),
    seed: key(integer(0, seedMax), "The seed of the arguments."),
    field: key(text("a field and its read"), "The field that showed the damage."),
  },
  "system",
  "only",
  "seed",
);

const header = "# A regression test. Run it with `whitewater test`.\n";

/** Reads files, and the YAML files at any depth of folders. Throws an `InputError` if there are none, or a `WorkloadError`. */
export function readTests(paths: readonly string[]): SavedTest[] {
  const files = paths.flatMap((path) => {
    const found = filesAt(path);
    if (found.length > 0) return found;
    throw new InputError(
      `there is no saved test at ${path}. To save a finding of \`whitewater explore\`, run \`whitewater save RUN NUMBER\``,
    );
  });
  return [...new Set(files.map((file) => relative(".", file)))].map(readTest);
}

function filesAt(path: string): string[] {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats?.isDirectory()) return stats?.isFile() ? [path] : [];
  const names = readdirSync(path, { recursive: true, encoding: "utf8" });
  return names.flatMap((name) => (/\.ya?ml$/.test(name) ? join(path, name) : [])).sort();
}

export function readTest(file: string): SavedTest {
  const source = parseYamlSource(file, readText(file));
  throwIfAny(source.problems);
  throwIfAny(findSchemaProblems(source.value, schema).map(source.locate));
  const keys = source.value as Keys;
  const system = relative(".", resolve(dirname(file), keys.system));
  const message = `system: cannot find ${system}. The path is relative to this file`;
  if (!existsSync(system)) throwIfAny([source.locate({ path: ["system"], message })]);
  return { ...keys, system, file, name: basename(file, extname(file)) };
}

/** Returns the test's file, which is named after its operations. It never overwrites another test. */
export async function writeTest(folder: string, test: Keys): Promise<string> {
  const system = relative(folder, test.system).replaceAll(sep, "/");
  const content = header + stringify({ ...test, system }, { lineWidth: 0 });
  const name = pairNameOf(test.only)
    .match(/[\p{L}\p{N}_]+/gu)
    ?.join("-");
  await mkdir(folder, { recursive: true });
  for (let count = 1; ; count++) {
    const file = join(folder, `${name}${count > 1 ? `-${count}` : ""}.yaml`);
    if (!existsSync(file)) await writeFile(file, content);
    if (readFileSync(file, "utf8") === content) return file;
  }
}

/** Divides the tests into as few boots as possible. Within a boot, a pair can have only one seed. */
export function bootsOf(tests: readonly SavedTest[]): [SavedTest, ...SavedTest[]][] {
  const boots: [SavedTest, ...SavedTest[]][] = [];
  for (const test of tests) {
    const fits = ({ system, variant, only, seed }: SavedTest) =>
      system === test.system &&
      variant === test.variant &&
      (seed === test.seed || pairNameOf(only) !== pairNameOf(test.only));
    const boot = boots.find((others) => others.every(fits));
    if (boot) boot.push(test);
    else boots.push([test]);
  }
  return boots;
}

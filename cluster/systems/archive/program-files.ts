import { readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, extname, isAbsolute, join, resolve } from "node:path";
import { splitWords } from "../../interfaces/utilities/split-words.ts";
import type { SystemFile } from "../system-file.ts";

const sourceEnding = /\.(py|[cm]?[jt]s|go|rb|sh|pl|php|lua|java|exs|clj)$/;
/** Files that list a program's dependencies. */
const manifest =
  /^(package(-lock)?\.json|requirements\.txt|pyproject\.toml|go\.(mod|sum)|Gemfile(\.lock)?)$/;
/** The user's test runner would find their copies, too. */
const testName = /^test_|^conftest\.|[._](test|spec)\.\w+$/;
const importLine = /^.*\b(import|from|require|require_relative|source)\b.*$/gm;
/** Dependencies count as installed software, like the interpreter. */
const installed = /(^|\/)(node_modules|\.?venv)\//;

/**
 * The files that a command is likely to read in its folder: those that it names, sources in the same language next to them,
 * and sources in the folders that those import. The rest of the folder may be unrelated work.
 */
export function programFiles({ command, folder }: SystemFile["programs"][number]): string[] {
  // The first list has the words inside a quoted script, and the second has paths with spaces.
  const named = [...command.split(/[\s"'=]+/), ...splitWords(command)]
    .filter((word) => word !== "" && !isAbsolute(word) && !installed.test(word))
    .map((word) => resolve(folder, word));
  const found = named.flatMap((path) => {
    try {
      // `go run .` names a folder.
      if (statSync(path).isDirectory()) return sourcesIn(path, ".go");
      return [path, ...(sourceEnding.test(path) ? sourcesIn(dirname(path), extname(path)) : [])];
    } catch {
      return []; // most words are not files
    }
  });
  return [...new Set(found)];
}

function sourcesIn(folder: string, ending: string): string[] {
  const entries = readdirSync(folder, { withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile()).map(({ name }) => name);
  const sources = files.filter((name) => extname(name) === ending && !testName.test(name));
  if (sources.length === 0) return [];
  const lines = sources.flatMap(
    (name) => readFileSync(join(folder, name), "utf8").match(importLine) ?? [],
  );
  const imported = new Set(lines.join(" ").split(/[^\w-]+/));
  const own = [...sources, ...files.filter((name) => manifest.test(name))];
  const inner = entries.filter((entry) => entry.isDirectory() && imported.has(entry.name));
  const below = inner.flatMap(({ name }) => sourcesIn(join(folder, name), ending));
  return [...own.map((name) => join(folder, name)), ...below];
}

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { checkers, models as specifications } from "porcupine-ts";
import t from "tap";
import { projectRoot } from "../../../cluster/interfaces/utilities/project.ts";
import { writtenOption } from "../reader/check-entries.ts";
import type { CheckSpec } from "../workload.ts";
import { formatDuration } from "../yaml/units.ts";
import { hasOwnChecker, type ModelEntry, models } from "./models.ts";

const entries = Object.entries<ModelEntry>(models);
const single = entries.filter(([name]) => !hasOwnChecker(name));

t.test("the table has every model of the checker, with its operations", async (t) => {
  t.same(single.map(([name]) => name).sort(), Object.keys(specifications).sort());
  for (const [name, { operations, load }] of single) {
    const known = Object.keys(operations);
    t.same(known.toSorted(), specifications[name]?.functions.toSorted(), name);
    t.same(
      load.operations.filter(({ f }) => !known.includes(f)),
      [],
      `${name} loads what it has`,
    );
  }
});

t.test("what a model says of an absent key is what its specification reads there", async (t) => {
  for (const [name, { read, absent }] of single) {
    if (read === undefined) continue;
    const specification = specifications[name];
    const call = { index: 0, call: 0, return: 1, process: 0, f: read, key: "k" };
    const answer = { ...call, outcome: "ok", input: undefined, output: absent } as const;
    const after = specification?.step(specification.init(), answer);
    t.not(after, undefined, `${name}: ${JSON.stringify(absent)}`);
  }
});

t.test("every promise is held by checkers and options that there are", async (t) => {
  for (const [name, { promises }] of entries) {
    for (const [promise, checks] of Object.entries(promises)) {
      for (const { checker, options } of typeof checks === "string" ? [] : checks) {
        const known = Object.keys(checkers[checker]?.options ?? {});
        const isKnown = Object.keys(options).every((option) => known.includes(option));
        t.ok(checker in checkers && isKnown, `${name}, ${promise}: ${checker}`);
      }
    }
  }
});

const manual = readFileSync(join(projectRoot, "cluster/docs/workloads/models.md"), "utf8");

t.test("the manual says when to use each model", async (t) => {
  const rows = rowsUnder("Choose a model");
  for (const [name] of entries) t.ok(rows.has(name), name);
});

t.test("the manual lists each model's operations, rejections and missing-key value", async (t) => {
  const rows = rowsUnder("Look up a model's operations");
  for (const [name, { operations, absent }] of entries) {
    const [listed = "", missing] = rows.get(name) ?? [];
    const expected = Object.entries(operations).map(([f, { refusals }]) => [
      f,
      ...Object.keys(refusals),
    ]);
    t.same(listed.split("<br>").map(namesInOperation), expected, name);
    t.equal(missing, absent === undefined ? "-" : `\`${JSON.stringify(absent)}\``, name);
  }
});

t.test("the manual lists the checks of each consistency level", async (t) => {
  const rows = rowsUnder("Test a weaker consistency level");
  for (const [name, { promises }] of single) {
    const cells = [promises.causal, promises.session, promises.eventual].map((checks) =>
      typeof checks === "string" ? "none" : checks.map(cellOfCheck).join(", "),
    );
    t.same(rows.get(name), cells, name);
  }
});

/** The table rows of one section of the manual, keyed by the name in their first cell. */
function rowsUnder(heading: string): Map<string, string[]> {
  const section = manual.split("\n## ").find((text) => text.startsWith(`${heading}\n`)) ?? "";
  const rows = [...section.matchAll(/^\| `(.+?)` \| (.*) \|$/gm)];
  return new Map(rows.map(([, name = "", cells = ""]) => [name, cells.split(" | ")]));
}

/** The operation's name, followed by the rejections in its final parentheses. */
function namesInOperation(text: string): string[] {
  const [, f = ""] = /^`(.+?)`/.exec(text) ?? [];
  const [, rejections] = /\(`(.+)`\)$/.exec(text) ?? [];
  return [f, ...(rejections?.split("`, `") ?? [])];
}

function cellOfCheck({ checker, options }: CheckSpec): string {
  const written = Object.entries(options).filter(([option]) => option !== "model");
  const told = written.map(([option, value]) =>
    option.endsWith("Ms")
      ? `${writtenOption(option)}: ${formatDuration(Number(value))}`
      : `${option}: ${value}`,
  );
  return `\`${checker}\`${told.length === 0 ? "" : ` (${told.join(", ")})`}`;
}

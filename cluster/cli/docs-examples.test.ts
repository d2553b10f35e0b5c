import { join } from "node:path";
import { parse } from "acorn";
import { Command } from "commander";
import t from "tap";
import { campaignSchema } from "../../workloads/src/reader/campaign-schema.ts";
import { nemesisSchema } from "../../workloads/src/reader/nemesis-schema.ts";
import { workloadSchema } from "../../workloads/src/reader/workload-schema.ts";
import type { Schema } from "../../workloads/src/yaml/schema.ts";
import { findSchemaProblems } from "../../workloads/src/yaml/schema-problems.ts";
import { parseYamlSource } from "../../workloads/src/yaml/yaml-source.ts";
import { loadRegistries, programSchema } from "../simulation/registry/registry.ts";
import { systemSchema } from "../systems/schema/system-schema.ts";
import {
  blocksOf,
  manualPages,
  pages,
  runExamples,
  writeExamples,
} from "../tools/testing/manual.ts";
import { commands } from "./command-table.ts";
import { parseNotes } from "./read-notes.ts";
import { callCliIn } from "./testing/call-cli.ts";

t.test("the commands in the examples use only flags that exist", async (t) => {
  const flags = new Map<string, (string | undefined)[]>();
  for (const { call, load } of commands) {
    const command = new Command();
    (await load())(command);
    const known = command.options.flatMap(({ short, long }) => [short, long]);
    flags.set(call.split(" ")[0] ?? "", [...known, "--help"]);
  }
  const examples = pages.flatMap((page) =>
    blocksOf(page)
      .filter(({ language }) => language === "sh")
      .flatMap(({ text }) => [
        ...text
          .replaceAll("\\\n", " ")
          .matchAll(/(?:npx |bin\/)whitewater ([a-z]+)([^#|;&>)\n]*)/g),
      ])
      .map(([, name = "", rest = ""]) => ({
        page,
        name,
        used: rest.match(/(?<= )--?[a-z][\w-]*/g) ?? [],
      })),
  );
  t.ok(examples.length > 20);
  t.same(
    examples.filter(
      ({ name, used }) => !flags.has(name) || used.some((flag) => !flags.get(name)?.includes(flag)),
    ),
    [],
  );
});

t.test("every example with a file name is valid", async (t) => {
  const folder = t.testdir();
  const files = pages.flatMap((page) =>
    writeExamples(page, join(folder, page))
      // Compose files, findings files and workflows are not for `validate`.
      .filter((title) => /\.yaml$/.test(title) && !/compose|findings/.test(title))
      .map((title) => join(page, title)),
  );
  t.ok(files.length > 0);

  const { stdout } = await callCliIn(folder, "validate", ...files, "--json");

  const results: { problem?: string }[] = [JSON.parse(stdout)].flat();
  t.same(
    results.flatMap(({ problem }) => problem ?? []),
    [],
  );
});

t.test("every other YAML example fits the schema of the file that it is part of", async (t) => {
  const registries = await loadRegistries();
  const schemas: Record<string, Schema> = {
    system: systemSchema(registries.models.keys(), "part"),
    workload: workloadSchema(registries),
    campaign: campaignSchema(registries),
    schedule: nemesisSchema(registries),
    program: programSchema,
    // These need only be YAML here.
    ...Object.fromEntries(
      ["baseline", "test", "compose", "kubernetes", "workflow"].map((part) => [part, {}]),
    ),
  };
  const problemsOf = (part: string | undefined, text: string): string[] => {
    if (part === "baseline") parseNotes({ file: "example.yaml", text });
    const { value, problems } = parseYamlSource("example.yaml", text);
    const schema = schemas[part ?? ""];
    if (schema === undefined) return ['it needs title="FILE" or a known part="KIND"'];
    return [...problems, ...findSchemaProblems(value, schema)]
      .map(({ message }) => message)
      .filter(
        (message) =>
          !/^missing key (name|system|operations|check|workloads|seeds|budget):/.test(message),
      );
  };
  const fragments = manualPages.flatMap((page) =>
    blocksOf(page, "written")
      .filter(({ language, title }) => language === "yaml" && title === undefined)
      .map((block) => ({ page, ...block })),
  );

  t.ok(fragments.length > 50);
  t.same(
    fragments.flatMap(({ page, part, text }) =>
      problemsOf(part, text).map((problem) => `${page}: ${text.split("\n", 1)}: ${problem}`),
    ),
    [],
  );
});

t.test("every JavaScript example parses", async (t) => {
  for (const page of manualPages)
    for (const { language, text } of blocksOf(page))
      if (language === "js")
        t.doesNotThrow(() => parse(text, { ecmaVersion: "latest", sourceType: "module" }), page);
});

// docs-examples.slow.test.ts runs the commands of more pages.
for (const [page, expected] of Object.entries({
  "cluster/docs/tutorials/first-workload.md": [0, 0, 1],
  "cluster/docs/workloads/models.md": [1, 0],
  "cluster/docs/reference/codes.md": [0, 0],
  "cluster/docs/start/verdicts.md": [0],
})) {
  t.test(`the commands of ${page} exit as the page says`, async (t) => {
    const ends = [];
    for await (const end of runExamples(page, t.testdir())) ends.push(end);
    t.has(
      ends,
      expected.map((code) => ({ code })),
    );
    t.equal(ends.length, expected.length);
  });
}

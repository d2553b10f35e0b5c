import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Command } from "commander";
import t from "tap";
import { projectRoot } from "../interfaces/utilities/project.ts";
import { blocksOf, fence, runExamples, writeExamples } from "../tools/testing/manual.ts";
import { commands } from "./command-table.ts";
import { callCliIn } from "./testing/call-cli.ts";

const generated = /^(node_modules|dist|runs|\..*)$/;

function* filesIn(folder: string): Generator<string> {
  for (const entry of readdirSync(join(projectRoot, folder), { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (entry.isDirectory() && !generated.test(entry.name)) yield* filesIn(path);
    else if (entry.isFile()) yield path;
  }
}

const parts = ["cluster", "workloads", "nemesis", "checker", "reports", ".github"];
const files = parts.flatMap((part) => [...filesIn(part)]);
const pages = ["README.md", ...files.filter((file) => file.endsWith(".md"))];
const read = (page: string): string => readFileSync(join(projectRoot, page), "utf8");
const proseOf = (page: string): string => read(page).replace(fence, "");

/** The relative links of a page, as paths from the project's root. */
function linksOf(page: string) {
  const links = proseOf(page)
    .replace(/`[^`\n]*`/g, "")
    .matchAll(/\]\((?!https?:)([^)#\s]*)(?:#([^)\s]*))?\)/g);
  return [...links].map(([, path = "", anchor]) => {
    return { target: path === "" ? page : join(dirname(page), path), anchor };
  });
}

/** As GitHub derives them from the headings. */
function anchorsOf(page: string): string[] {
  return [...proseOf(page).matchAll(/^#+ (.*)$/gm)].map(([, heading = ""]) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, "")
      .replaceAll(" ", "-"),
  );
}

t.test("every link leads to a file and a heading that exist", async (t) => {
  const broken = pages.flatMap((page) =>
    linksOf(page)
      .filter(({ target, anchor }) => {
        if (!existsSync(join(projectRoot, target))) return true;
        return anchor !== undefined && !anchorsOf(target).includes(anchor);
      })
      .map(({ target, anchor = "" }) => `${page}: ${target}#${anchor}`),
  );
  t.same(broken, []);
});

t.test("every page that a message, a template or a comment names exists", async (t) => {
  const named = files
    .filter((file) => /\.(tsx?|yaml|go)$/.test(file))
    .flatMap((file) => [...read(file).matchAll(/\b\w+\/docs\/[\w/-]+\.md/g)].map(([page]) => page))
    .filter((page) => parts.some((part) => page.startsWith(`${part}/`)));
  t.ok(named.length > 20);
  t.same(
    named.filter((page) => !pages.includes(page)),
    [],
  );
});

t.test("the index links to every page of the manual, and each page links back", async (t) => {
  const index = "cluster/docs/README.md";
  const links = (from: string, to: string) => linksOf(from).some(({ target }) => target === to);
  const manual = pages.filter((page) => page.includes("/docs/") && page !== index);
  t.same(
    manual.filter((page) => !links(index, page) || !links(page, index)),
    [],
  );
});

t.test("the README is short", async (t) => {
  t.ok(read("README.md").trimEnd().split("\n").length <= 120);
});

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

// docs.slow.test.ts runs the commands of more pages.
for (const [page, expected] of Object.entries({
  "workloads/docs/first-workload.md": [0, 0, 1],
  "checker/docs/isolation-levels.md": [1, 0],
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

t.test("each source file that a page for contributors names exists", async (t) => {
  const forContributors = pages.filter((page) => /(README|CONTRIBUTING)\.md$/.test(page));
  const missing = forContributors.flatMap((page) =>
    [...proseOf(page).matchAll(/`([a-z.][a-z\d./-]*[a-z]\.tsx?)`/g)]
      .map(([, name = ""]) => (name.startsWith(".") ? join(dirname(page), name) : name))
      .filter((name) => !files.some((file) => `/${file}`.endsWith(`/${name}`)))
      .map((name) => `${page}: ${name}`),
  );
  t.same(missing, []);
});

import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import t from "tap";
import { projectRoot } from "../interfaces/utilities/project.ts";
import { fence, files, manualPages, pages, read, writtenText } from "../tools/testing/manual.ts";
import { commands } from "./command-table.ts";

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

t.test("every page and heading that a message, a template or a comment names exists", async (t) => {
  const named = files
    .filter(
      (file) => /\.(tsx?|mjs|yaml|yml|json|go|py)$/.test(file) && !file.includes("/testdata/"),
    )
    .flatMap(
      (file) =>
        read(file).match(
          /(?<![\w/])(cluster|workloads|nemesis|checker|reports)\/(docs\/[\w/-]+|[\w/-]*README)\.md(#[\w-]+)?/g,
        ) ?? [],
    )
    .concat(commands.map(({ manual }) => `cluster/docs/${manual}`));
  t.ok(named.length > 20);
  t.same(
    named.filter((link) => {
      const [page = "", anchor] = link.split("#");
      return !pages.includes(page) || (anchor !== undefined && !anchorsOf(page).includes(anchor));
    }),
    [],
  );
});

t.test("the index links to every page of the manual, and each page links back", async (t) => {
  const index = "cluster/docs/README.md";
  const links = (from: string, to: string) => linksOf(from).some(({ target }) => target === to);
  const manual = manualPages.filter((page) => page !== index && page !== "README.md");
  t.same(
    manual.filter((page) => !links(index, page) || !links(page, index)),
    [],
  );
});

t.test("the manual has at most 70,000 written words, all in one folder", async (t) => {
  const words = manualPages
    .map(writtenText)
    .flatMap((text) => text.split(/\s+/).filter((word) => /[\p{L}\p{N}]/u.test(word)));
  t.ok(words.length <= 70_000, `${words.length} words`);
  t.same(
    pages.filter((page) => page.includes("/docs/") && !manualPages.includes(page)),
    [],
  );
});

t.test("the README is short", async (t) => {
  t.ok(read("README.md").trimEnd().split("\n").length <= 120);
});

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

import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { callCliIn } from "../../cli/testing/call-cli.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";

/** A code block. One with a title is a complete file, and `part` says to which kind of file a fragment belongs. */
type Block = {
  readonly language: string;
  readonly title: string | undefined;
  readonly part: string | undefined;
  readonly text: string;
};

export const fence: RegExp = /^( *)```(\w*)(?: title="([^"]+)"| part="(\w+)")?\n(.*?)^\1```$/gms;

function* filesIn(folder: string): Generator<string> {
  for (const entry of readdirSync(join(projectRoot, folder), { withFileTypes: true })) {
    const path = join(folder, entry.name);
    const isBuilt = /^(node_modules|dist|runs|\..*)$/.test(entry.name);
    if (entry.isDirectory() && !isBuilt) yield* filesIn(path);
    else if (entry.isFile()) yield path;
  }
}

const folders = ["cluster", "workloads", "nemesis", "checker", "reports", ".github"];
/** All paths are relative to the project's root. */
export const files: readonly string[] = folders.flatMap((folder) => [...filesIn(folder)]);
export const pages: readonly string[] = [
  "README.md",
  ...files.filter((file) => file.endsWith(".md")),
];
export const manualPages: readonly string[] = pages.filter((page) =>
  /^(README|cluster\/docs\/)/.test(page),
);

export function read(file: string): string {
  return readFileSync(join(projectRoot, file), "utf8");
}

/** A page without its generated regions. */
export function writtenText(page: string): string {
  return read(page).replace(/<!-- generated: .*?<!-- end generated -->/gs, "");
}

/** Commands that need Docker, Redis, or the user's own code or history, or that run until they are stopped. */
const needsMore =
  /^(serve|clean|worker|bisect|doctor|lab |run workload\.yaml$)|system\.yaml|check store\/|--elle|--queue/;

export function blocksOf(page: string, which: "all" | "written" = "all"): Block[] {
  const blocks = [...(which === "all" ? read(page) : writtenText(page)).matchAll(fence)];
  return blocks.map(([, indent = "", language = "", title, part, text = ""]) => {
    return { language, title, part, text: text.replace(new RegExp(`^${indent}`, "gm"), "") };
  });
}

/** Writes the files of a page, and returns their names. */
export function writeExamples(page: string, folder: string): string[] {
  mkdirSync(folder, { recursive: true });
  // Examples may extend the file that this command writes.
  if (blocksOf(page).some(({ text }) => text === "npx whitewater init system --from etcd\n")) {
    copyFileSync(
      join(projectRoot, "workloads/systems/etcd/system.yaml"),
      join(folder, "system.yaml"),
    );
  }
  return blocksOf(page).flatMap(({ title, text }) => {
    if (title !== undefined) writeFileSync(join(folder, title), text);
    return title ?? [];
  });
}

/**
 * Runs the commands of a page in order, next to its files. Runs are simulated, and sweeps have three seeds. `runFolder` replaces
 * the placeholders for the folder of a run.
 */
export async function* runExamples(
  page: string,
  folder: string,
  runFolder = "",
): AsyncGenerator<{ command: string; code: number | null; stderr: string }> {
  writeExamples(page, folder);
  const script = blocksOf(page).flatMap(({ language, text }) => (language === "sh" ? text : []));
  for (const [, command = ""] of script.join("").matchAll(/^npx whitewater (.*?)( +#.*)?$/gm)) {
    if (needsMore.test(command) || command === "init system --from etcd") continue;
    const args = command
      .replace(/ --open| --driver \w+| > .*/g, "")
      .replace(/^(run|campaign) .*/, "$& --driver sim")
      .replace(/^campaign campaign\.yaml (?!.*--seeds)/, "$&--seeds 1..2 ")
      .replace(/1\.\.\d\d+/, "1..3")
      .split(" ")
      .map((word) => word.replace("RUN_DIR", runFolder));
    yield { command, ...(await callCliIn(folder, ...args)) };
  }
}

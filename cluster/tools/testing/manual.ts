import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { callCliIn } from "../../cli/testing/call-cli.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";

/** A code block. One with a title is a complete file. */
type Block = { readonly language: string; readonly title?: string; readonly text: string };

export const fence: RegExp = /^( *)```(\w*)(?: title="([^"]+)")?\n(.*?)^\1```$/gms;

/** Commands that need Docker, Redis or the user's own history, or that run until they are stopped. */
const needsMore = /^(serve|clean|worker|merge whitewater)|system\.yaml|history\.edn|--queue/;

export function blocksOf(page: string): Block[] {
  const blocks = [...readFileSync(join(projectRoot, page), "utf8").matchAll(fence)];
  return blocks.map(([, indent = "", language = "", title, text = ""]) => {
    const unindented = text.replace(new RegExp(`^${indent}`, "gm"), "");
    return { language, text: unindented, ...(title === undefined ? {} : { title }) };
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
    if (needsMore.test(command)) continue;
    const args = command
      .replace(/ --open| --driver \w+/g, "")
      .replace(/^(run|campaign) .*/, "$& --driver sim")
      .replace(/1\.\.\d\d+/, "1..3")
      .split(" ")
      .map((word) => word.replace(/RUN_DIR|whitewater-runs\/RUN/, runFolder));
    yield { command, ...(await callCliIn(folder, ...args)) };
  }
}

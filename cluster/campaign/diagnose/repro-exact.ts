import { existsSync } from "node:fs";
import { open } from "node:fs/promises";
import { storedHistory } from "../../../reports/store/shown-history.ts";

/** How the history of a simulated repeat differs from the stored one. Null if they are identical. */
export async function historyDifference(stored: string, repeat: string): Promise<string | null> {
  if (!existsSync(storedHistory(stored))) return "the stored run has no history.jsonl";
  const [was, is] = [await linesOf(stored), await linesOf(repeat)];
  // The header has the run's id, which depends on the version of Whitewater.
  const at = [...was, undefined].findIndex((line, place) => place > 0 && line !== is[place]);
  return at < 0 ? null : `the histories differ from line ${at + 1}`;
}

async function linesOf(runDir: string): Promise<string[]> {
  const lines: string[] = [];
  // The wording of a fault's evidence changes between versions.
  const evidence = /"evidence":"(?:[^"\\]|\\.)*"/g;
  for await (const line of (await open(storedHistory(runDir))).readLines())
    lines.push(line.includes('"process":"nemesis"') ? line.replace(evidence, "") : line);
  return lines;
}

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Op } from "porcupine-ts";
import { endingOf, type ProcessExit, processExit } from "../../interfaces/exits.ts";

/** The error of operations whose clerk process has exited. */
const ended = /`\.\/lab clerks` exited with code (\d+)/;

/** The exit of the clerk process during a run, if there was one. Only the operations that were in flight record it. */
export async function findClerkEnd(runDir: string, ops: readonly Op[]): Promise<ProcessExit[]> {
  const last = ops.findLast(({ error }) => ended.test(error ?? ""));
  if (last === undefined) return [];
  const log = await readFile(join(runDir, "logs", "clients.log"), "utf8").catch(() => "");
  const ending = endingOf(Number(ended.exec(last.error ?? "")?.[1]));
  return [processExit({ node: "a clerk", atNs: last.time, ending, log })];
}

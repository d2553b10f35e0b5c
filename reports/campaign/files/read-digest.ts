import { readdir } from "node:fs/promises";
import { basename, join } from "node:path";
import type { Op } from "porcupine-ts";
import { parseJsonLine } from "../../nodes/byte-lines.ts";
import { eachLine } from "../../nodes/file-lines.ts";
import { reportedRoles } from "../../nodes/reported-roles.ts";
import type { RunResult } from "../../result.ts";
import { parseResult } from "../../schema/parse-result.ts";
import { fieldsOf } from "../../schema/shapes.ts";
import { shownHistory } from "../../store/shown-history.ts";
import type { RoleTurn } from "../coverage.ts";
import { createFigureReader } from "../history-figures.ts";
import { digestOf, type RunDigest } from "./digest.ts";
import { readJson } from "./read-plain-file.ts";

/**
 * Reads the data for multi-run pages from a RUN_DIR, line by line. Damaged or missing files give fewer figures instead of an
 * error.
 */
export async function readDigest(runDir: string, result: RunResult): Promise<RunDigest> {
  const reader = createFigureReader();
  const ofNemesis: Op[] = [];
  await eachText(shownHistory(runDir), (line) => {
    const op = parseJsonLine(line);
    if (!isOp(op)) return;
    reader.push(op);
    if (op.process === "nemesis") ofNemesis.push(op);
  });
  const turns = await readTurns(join(runDir, "trace"));
  return digestOf({ result, figures: reader.figures(), turns, roles: reportedRoles(ofNemesis) });
}

/** A larger result would be too large to view. */
const resultBytesMax = 64 * 2 ** 20;

/** Returns null if the file is missing, truncated, from another version, or not a regular file. */
export async function readResultFile(file: string): Promise<RunResult | null> {
  return parseResult(await readJson(file, resultBytesMax));
}

async function readTurns(folder: string): Promise<Record<string, RoleTurn[]>> {
  const files = await readdir(folder).catch(() => []);
  const turns: Record<string, RoleTurn[]> = {};
  for (const file of files.filter((name) => name.endsWith(".jsonl")).sort()) {
    const ofNode: RoleTurn[] = [];
    await eachText(join(folder, file), (line) => {
      // Most lines are log entries, so parse only the relevant lines.
      if (!line.includes('"kind":"role"') && !line.includes('"kind":"start"')) return;
      const turn = turnOf(parseJsonLine(line));
      if (turn !== null) ofNode.push(turn);
    });
    if (ofNode.length > 0) turns[basename(file, ".jsonl")] = ofNode;
  }
  return turns;
}

function turnOf(line: unknown): RoleTurn | null {
  const { mono, term, role = "follower" } = fieldsOf(line);
  if (typeof mono !== "number" || typeof term !== "number") return null;
  return { at: mono, term, role: String(role) };
}

/** A missing file is treated as empty. */
async function eachText(file: string, take: (line: string) => void): Promise<void> {
  await eachLine(file, (bytes, from, end) => take(bytes.toString("utf8", from, end))).catch(
    () => undefined,
  );
}

function isOp(value: unknown): value is Op {
  return typeof value === "object" && value !== null && "type" in value && "process" in value;
}

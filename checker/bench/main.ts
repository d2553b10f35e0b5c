import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs, promisify } from "node:util";
import { build } from "esbuild";
import { messageOf } from "../base/errors.ts";
import { corpora, type Timed } from "./explanation.ts";
import type { Measured } from "./measure.ts";
import { type Row, rows } from "./rows.ts";
import { type CorpusLine, goalsMissed, type Line, renderCorpora, renderTable } from "./table.ts";

/**
 * `npm run bench:checker`: checks the speed and memory goals, measuring each row in a separate process.
 *
 * Exits with code 1 if a goal is missed.
 */
const usage = `usage: bench:checker [--data DIR] [--row TEXT]
  --data   folder of recorded histories (default ../shared/data/histories)
  --row    only rows whose name contains this`;

const rowTimeoutMs = 300_000;
const here = fileURLToPath(new URL(".", import.meta.url));

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      data: { type: "string", default: join(here, "../../../shared/data/histories") },
      row: { type: "string", default: "" },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help) {
    console.log(usage);
    return;
  }
  const folder = mkdtempSync(join(tmpdir(), "bench-checker-"));
  try {
    const program = await bundle(folder);
    const lines: Line[] = [];
    for (const row of rows.filter(({ name }) => name.includes(values.row))) {
      process.stderr.write(`${row.name}\n`);
      lines.push({ row, result: await resultOf(row, program, values.data) });
    }
    const [cpu] = cpus();
    const today = new Date().toISOString().slice(0, 10);
    console.log(`${today}, Node ${process.version}, ${cpus().length} x ${cpu?.model}`);
    if (lines.length > 0) print(lines);
    await printCorpora(program, values.data, values.row);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Bundles the child processes' program into one file, so that a cold start does not include compilation. */
async function bundle(folder: string): Promise<string> {
  const outfile = join(folder, "one-row.mjs");
  const common = { bundle: true, platform: "node", format: "esm", target: "node20" } as const;
  const entryPoints = [join(here, "one-row.ts")];
  await build({ ...common, entryPoints, outfile, logLevel: "warning" });
  return outfile;
}

async function resultOf(row: Row, program: string, data: string): Promise<Measured | string> {
  const { what } = row;
  if (what.kind === "files") {
    const missing = what.files.find((file) => !existsSync(join(data, file)));
    if (missing !== undefined) return `skipped: no ${missing} in ${data}`;
  }
  const place = String(rows.indexOf(row));
  try {
    const isInFile = what.kind !== "made" && what.kind !== "files";
    if (!isInFile) return JSON.parse(await run(program, "measure", place, data));
    const file = join(dirname(program), "history");
    await run(program, "write", place, file);
    if (what.kind !== "streamed") return JSON.parse(await run(program, what.kind, place, file));
    const startedAt = performance.now();
    const result: Measured = JSON.parse(await run(program, "stream", place, file));
    return { ...result, coldMs: performance.now() - startedAt };
  } catch (cause) {
    const [line = ""] = messageOf(cause).split("\n").slice(-2);
    return `failed: ${line}`;
  }
}

/** Runs a fresh process and returns its output. */
async function run(program: string, ...args: readonly string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(process.execPath, [program, ...args], {
    timeout: rowTimeoutMs,
    env: { ...process.env, NODE_OPTIONS: "" },
  });
  return stdout;
}

function print(lines: readonly Line[]): void {
  console.log("warm: the best of many checks; cold: the first check in a new process");
  console.log("memory: the peak resident size, minus that of the process without a history\n");
  console.log(renderTable(lines));
  const measured = lines.flatMap(({ row, result }) =>
    typeof result === "string" ? [] : [{ row, missed: goalsMissed(row.goal, result) }],
  );
  const missed = measured.filter((row) => row.missed.length > 0);
  for (const { row, missed: names } of missed)
    console.log(`missed: ${row.name}: ${names.join(", ")}`);
  console.log(
    `\n${measured.length - missed.length} of ${measured.length} measured rows meet their goals`,
  );
  const failed = lines.some(
    ({ result }) => typeof result === "string" && result.startsWith("failed"),
  );
  process.exitCode = missed.length > 0 || failed ? 1 : 0;
}

/** Prints what `checkLinearizable` takes for the verdict alone, and with the explanation. */
async function printCorpora(program: string, data: string, text: string): Promise<void> {
  const lines: CorpusLine[] = [];
  for (const [place, { name }] of corpora.entries()) {
    if (!name.includes(text)) continue;
    process.stderr.write(`${name}\n`);
    const timed = async (task: string): Promise<Timed | null> =>
      JSON.parse(await run(program, task, String(place), data));
    const bare = await timed("verdict");
    const explained = await timed("explain");
    if (bare === null || explained === null)
      console.log(`skipped: ${name}: no etcd*.log in ${data}`);
    else lines.push({ name, bare, explained });
  }
  if (lines.length === 0) return;
  console.log(
    "\nCPU time for all histories of a row; warm: the median pass; cold: the first pass\n",
  );
  console.log(renderCorpora(lines));
}

await main();

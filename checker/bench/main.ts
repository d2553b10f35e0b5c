import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs, promisify } from "node:util";
import { build } from "esbuild";
import { messageOf } from "../base/errors.ts";
import { type Corpus, corpora, type Timed } from "./explanation.ts";
import type { Measured } from "./measure.ts";
import { type Row, rows } from "./rows.ts";
import { goalsMissed, type Line, renderCorpus, renderTable } from "./table.ts";

/**
 * `npm run bench -- checker`: checks the speed and memory goals, measuring each row in a separate process.
 *
 * Exits with code 1 if a goal is missed.
 */
const usage = `usage: npm run bench -- checker [--data DIR] [--row TEXT] [--baseline DIR]
  --data       folder of recorded histories (default ../shared/data/histories)
  --row        only rows whose name contains this
  --baseline   a built checkout to compare with this one in the explanation rows`;

const rowTimeoutMs = 300_000;
const corpusRounds = 3;
const here = fileURLToPath(new URL(".", import.meta.url));

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      data: { type: "string", default: join(here, "../../../shared/data/histories") },
      row: { type: "string", default: "" },
      baseline: { type: "string" },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help) {
    console.log(usage);
    return;
  }
  const baseline = values.baseline && resolve(values.baseline, "checker/dist/index.js");
  if (baseline && !existsSync(baseline)) {
    throw new Error(`--baseline: ${baseline} does not exist. Run npm ci in that checkout.`);
  }
  const folder = mkdtempSync(join(tmpdir(), "bench-checker-"));
  try {
    const program = await bundle(join(here, "one-row.ts"), join(folder, "one-row.mjs"));
    await bundle(join(here, "../index.ts"), join(folder, "own.mjs"));
    if (baseline) await bundle(baseline, join(folder, "baseline.mjs"));
    const lines: Line[] = [];
    for (const row of rows.filter(({ name }) => name.includes(values.row))) {
      process.stderr.write(`${row.name}\n`);
      lines.push({ row, result: await resultOf(row, program, values.data) });
    }
    const [cpu] = cpus();
    const today = new Date().toISOString().slice(0, 10);
    console.log(`${today}, Node ${process.version}, ${cpus().length} x ${cpu?.model}`);
    if (lines.length > 0) print(lines);
    for (const corpus of corpora.filter(({ name }) => name.includes(values.row))) {
      console.log(await compare(corpus, program, values.data, Boolean(baseline)));
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Bundles a module for the child processes into one file, so that a cold start does not include compilation. */
async function bundle(entry: string, outfile: string): Promise<string> {
  const common = { bundle: true, platform: "node", format: "esm", target: "node26" } as const;
  await build({ ...common, entryPoints: [entry], outfile, logLevel: "warning" });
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

/** Times `checkLinearizable` in several ways. They alternate, so that a change in the machine's load affects all of them. */
async function compare(corpus: Corpus, program: string, data: string, hasBaseline: boolean) {
  process.stderr.write(`${corpus.name}\n`);
  const place = String(corpora.indexOf(corpus));
  const ways = [
    { way: "explained", task: "explain", library: "./own.mjs" },
    { way: "verdict only", task: "verdict", library: "./own.mjs" },
    ...(hasBaseline ? [{ way: "baseline", task: "explain", library: "./baseline.mjs" }] : []),
  ].map((way) => ({ ...way, rounds: [] as Timed[] }));
  for (let round = 0; round < corpusRounds; round++) {
    for (const { task, library, rounds } of ways) {
      const timed: Timed | null = JSON.parse(await run(program, task, place, data, library));
      if (timed === null) return `skipped: ${corpus.name}: no etcd*.log in ${data}`;
      rounds.push(timed);
    }
  }
  const legend = `CPU time for all histories, as medians of ${corpusRounds} processes; cold: the first pass`;
  return `\n${legend}\n\n${renderCorpus(corpus.name, ways)}`;
}

await main();

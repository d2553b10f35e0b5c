import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { formatHeader, formatOp } from "porcupine-ts/internal";
import t from "tap";
import { parse } from "yaml";
import type { CheckerResult } from "../result.ts";
import { exploredRun } from "../testing/explored-run.ts";
import { failoverLines, kubernetesRun } from "../testing/kubernetes-run.ts";
import { rowsOf } from "../testing/rows-of.ts";
import { type SyntheticRun, syntheticRun } from "../testing/synthetic-run.ts";
import { viewModel } from "../view-model.ts";
import { createRunDir, readRun, writeReport, writeResult, writtenPage } from "./run-folder.ts";
import { writeRunExports } from "./write-exports.ts";

async function writeRun(folder: string, files: SyntheticRun): Promise<void> {
  const { run, seed, subject } = files.result;
  const header = formatHeader({ whitewater: 1, run, seed, subject, model: "versioned-kv" });
  const lines = [header, ...files.ops.map(formatOp)];
  await writeFile(join(folder, "history.jsonl"), `${lines.join("\n")}\n`);
  const { logs, trace, messages } = files.texts;
  for (const [sub, extension, texts] of [
    ["logs", "log", logs],
    ["trace", "jsonl", trace],
    ["messages", "jsonl", messages],
  ] as const) {
    await mkdir(join(folder, sub));
    for (const [node, text] of Object.entries(texts)) {
      await writeFile(join(folder, sub, `${node}.${extension}`), text);
    }
  }
}

t.test("an exploration lists its undecided results for a baseline, but no finding", async (t) => {
  const files = exploredRun([
    { operations: ["edit", "move"], fate: "loses" },
    { operations: ["rename", "tag"], fate: "once" },
  ]);
  const folder = t.testdir();
  await writeRunExports(folder, files.result, viewModel(files));
  const names = Object.keys(parse(await readFile(join(folder, "undecided.yaml"), "utf8")));

  t.equal(names.length, 1);
  t.match(names[0], ", unconfirmed, race, body.rename_tag");
});

t.test("a run reads back as it was written, and its page is made from that", async (t) => {
  const files = syntheticRun({ verdict: "invalid", operations: 1000 });
  const folder = await createRunDir({ run: "r1", out: join(t.testdir(), "new", "run") });
  await writeRun(folder, files);
  await writeResult(folder, files.result);

  const { table, ...read } = await readRun(folder);
  const { table: written, ops, texts, ...others } = files;
  t.same(read, others);
  t.same(rowsOf(table), rowsOf(written));
  const page = await writeReport(folder);
  t.match(await readFile(page, "utf8"), /^<!doctype html>/);
});

t.test("a report includes the folder's Kubernetes records", async (t) => {
  const files = kubernetesRun();
  const folder = t.testdir({ "kubernetes.jsonl": failoverLines });
  await writeRun(folder, files);
  await writeReport(folder, files.result);
  t.match(await readFile(join(folder, "report.md"), "utf8"), "two pods for 2.50 s");
});

t.test(
  "rewriting a report updates the page and the result to this version's summary",
  async (t) => {
    const files = syntheticRun({ verdict: "invalid", operations: 1000 });
    const folder = t.testdir();
    await writeRun(folder, files);
    await writeResult(folder, { ...files.result, sentence: "Said long ago." });

    const page = await writeReport(folder);
    const { result } = await readRun(folder);
    t.match(result.sentence, /^Stale read on \S+: client \d+ read /);
    t.match(await readFile(page, "utf8"), result.sentence);
    t.match(await readFile(join(folder, "report.md"), "utf8"), result.sentence);
  },
);

t.test("the original findings are kept if the evidence is now incomplete", async (t) => {
  const files = syntheticRun({ verdict: "invalid", operations: 1000 });
  const [check, ...others] = files.result.checks;
  const checks = [{ ...(check as CheckerResult), class: "stale-write" as const }, ...others];
  const found = { ...files.result, checks, sentence: "Said when the run ended." };
  const folder = t.testdir();
  await writeRun(folder, files);
  await writeResult(folder, found);
  const history = join(folder, "history.jsonl");
  const trace = join(folder, "trace", "n2.jsonl");
  const whole = await readFile(history, "utf8");

  for (const text of ["", whole.slice(0, whole.length / 2)]) {
    await writeFile(history, text);
    await writeReport(folder);
    t.same((await readRun(folder)).result, found);
  }
  await writeFile(history, whole);
  await writeFile(trace, "");
  await writeReport(folder);
  t.same((await readRun(folder)).result, found);
});

t.test("runs with the same name that start together get separate folders", async (t) => {
  const runs = join(t.testdir({ file: "" }), "runs");
  const folders = await Promise.all([1, 2, 3].map(() => createRunDir({ run: "lab", runs })));

  t.same(
    folders.sort(),
    ["lab", "lab-2", "lab-3"].map((name) => join(runs, name)),
  );
  await t.rejects(createRunDir({ run: "lab", runs: join(runs, "..", "file") }), {
    code: "E_OUT_NOT_EMPTY",
  });
});

t.test("a folder that is not empty is refused", async (t) => {
  const out = t.testdir({ "history.jsonl": "" });
  await t.rejects(createRunDir({ run: "r1", out }), { code: "E_OUT_NOT_EMPTY" });
  const file = join(out, "history.jsonl");
  await t.rejects(createRunDir({ run: "r1", out: file }), { code: "E_OUT_NOT_EMPTY" });
  await t.rejects(createRunDir({ run: "r1", out: join(file, "x") }), { code: "E_OUT_NOT_EMPTY" });
});

t.test("a folder without a finished run is reported with the reason", async (t) => {
  const cases = [
    { name: "cut short", folder: { "history.jsonl": "" }, reason: /run did not finish/ },
    { name: "something else", folder: { "notes.txt": "" }, reason: /no result\.json/ },
    { name: "a bundle", folder: { run: { "result.json": "" } }, reason: /such as \S+\/run$/ },
    { name: "torn", folder: { "result.json": '{"whitewater":' }, reason: /not JSON/ },
    { name: "foreign", folder: { "result.json": '{"ok":true}' }, reason: /"whitewater": 1/ },
  ];
  for (const { name, folder, reason } of cases) {
    const error = { code: "E_RUN_DIR", message: reason };
    await t.rejects(readRun(t.testdir(folder)), error, name);
  }
  const { result } = syntheticRun({ verdict: "valid", operations: 20 });
  const text = JSON.stringify(result);
  const damaged = { checks: undefined, faults: undefined, verdict: "fine", startedAt: "yesterday" };
  for (const [name, value] of Object.entries(damaged)) {
    const stored = JSON.stringify({ ...result, [name]: value });
    const folder = t.testdir({ "result.json": stored, "history.jsonl": "" });
    const error = { code: "E_RUN_DIR", message: new RegExp(`its result.json.*${name}`) };
    await t.rejects(writeReport(folder), error, name);
    t.same(await readdir(folder), ["history.jsonl", "result.json"], "no page is written");
  }
  const inside = JSON.stringify({ ...result, checks: [{ checker: "linearizable" }] });
  await t.rejects(writeReport(t.testdir({ "result.json": inside, "history.jsonl": "" })), {
    code: "E_RUN_DIR",
    message: /result\.json\/checks\/0 must have required property 'verdict'/,
  });
  const file = join(t.testdir({ "result.json": text }), "result.json");
  await t.rejects(readRun(file), { code: "E_RUN_DIR", message: /not a folder/ });
  const without = t.testdir({ "result.json": text });
  await t.rejects(writeReport(without), { code: "E_RUN_DIR", message: /no history\.jsonl/ });
  const odd = t.testdir({ "result.json": text, "history.jsonl": {} });
  await t.rejects(writeReport(odd), { code: "E_RUN_DIR", message: /history\.jsonl is not a file/ });
  const missing = join(t.testdir(), "nowhere");
  await t.rejects(readRun(missing), { code: "E_RUN_DIR", message: /does not exist/ });
});

t.test(
  "an empty history has no operations, and malformed evidence folders are tolerated",
  async (t) => {
    const { result } = syntheticRun({ verdict: "valid", operations: 20 });
    const files = { "result.json": JSON.stringify(result), "history.jsonl": "" };
    const folder = t.testdir({ ...files, trace: "no folder", logs: { "n1.log": {} } });
    const { table, logs } = await readRun(folder);
    t.equal(table.size, 0);
    t.same(logs, {});
  },
);

t.test("torn trace lines are left out, and only the last part of a long log is read", async (t) => {
  const files = syntheticRun({ verdict: "valid", operations: 100 });
  const folder = t.testdir();
  await writeRun(folder, files);
  await writeResult(folder, files.result);
  const kept = { mono: 5, kind: "start", term: 1 };
  const trace = `${JSON.stringify(kept)}\n{"mono":6,"kind":"append"}\n{"mono":7,"ki`;
  await writeFile(join(folder, "trace", "n1.jsonl"), trace);
  await writeFile(join(folder, "logs", "n1.log"), `${"x".repeat(300 * 1024)}the end`);
  const line = `${"é".repeat(49)}.\n`;
  await writeFile(join(folder, "logs", "n2.log"), `clipped by the driver\n${line.repeat(3000)}`);

  const { logs, omittedLogBytes, trace: read } = await readRun(folder);

  t.same(read["n1"], [kept]);
  t.match(logs["n1"], /^\[45,063 bytes are omitted here\. See logs\/n1\.log .*\]\nx+the end$/);
  const notice = "[37,900 bytes are omitted here. See logs/n2.log in the run's folder.]";
  t.ok(logs["n2"] === `clipped by the driver\n${notice}\n${line.repeat(2621)}`, "whole lines");
  t.same(omittedLogBytes, { n1: 45_063, n2: 37_900 });
  t.ok((logs["n1"]?.length ?? 0) < 260 * 1024);
});

t.test("a page is reported only if one was written", async (t) => {
  const run = t.testdir({ whole: { "report.html": "<html>" }, torn: { "report.html": {} } });
  t.equal(writtenPage(join(run, "whole")), join(run, "whole", "report.html"));
  t.equal(writtenPage(join(run, "torn")), null, "a folder is in its place");
  t.equal(writtenPage(join(run, "none")), null);
});

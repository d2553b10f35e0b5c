// Runs in its own process, because a known secret stays known.

import { execSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { readRun } from "../../../../reports/store/run-folder.ts";
import { notedSecrets } from "../../../interfaces/secrets/history-secrets.ts";
import { addSecret, hashed } from "../../../interfaces/secrets/secrets.ts";
import { openJournalFile } from "./journal-file.ts";
import { finishMasking, requireMasking } from "./masked-history.ts";

const secret = "correct-horse-battery";
const header = { whitewater: 1, run: "r", seed: 1, subject: "s", model: "kv" } as const;
const [raw, masked] = ["history.jsonl", "history.masked.jsonl"];
const read = (...path: string[]) => readFileSync(join(...path), "utf8");

function record(runDir: string, value: string): string {
  mkdirSync(runDir, { recursive: true });
  requireMasking(runDir);
  const journal = openJournalFile(join(runDir, raw), header);
  journal.append({ index: 0, time: 0, process: 0, type: "invoke", f: "put", key: "k", value });
  journal.close();
  return runDir;
}

t.test("a run without secrets keeps only its history", async (t) => {
  const runDir = record(t.testdir({}), "plain");
  await finishMasking(runDir);
  t.same(readdirSync(runDir), [raw]);
});

t.test("a failed masking keeps the history, blocks reports, and can be repeated", async (t) => {
  addSecret(secret);
  // This file is in the way of the first attempt.
  const runDir = record(t.testdir({ [`${masked}.${process.pid}.partial`]: "" }), secret);

  await t.rejects(finishMasking(runDir), { code: "EEXIST" });

  t.equal(read(runDir, masked), "");
  t.same(notedSecrets(runDir), [secret]);
  await t.rejects(readRun(runDir, {} as never), { message: /history\.jsonl.*do not publish/ });
  await finishMasking(runDir);
  t.match(read(runDir, masked), hashed(secret));
});

/** The masked, the plain, the killed and the unmasked run, after the steps of a workflow. */
async function afterWorkflow(cwd: string, workflow: string): Promise<string[]> {
  addSecret(secret);
  const runs = [secret, "plain", secret, secret].map((value, at) =>
    record(join(cwd, "whitewater-runs", `${at}`), value),
  );
  for (const [at, runDir] of runs.entries()) {
    if (at < 2) await finishMasking(runDir);
    if (at !== 2) writeFileSync(join(runDir, "result.json"), "{}");
  }
  for (const [step] of workflow.matchAll(/find whitewater-runs -name .*/g))
    execSync(step, { cwd, env: { PATH: "/usr/bin:/bin" } });
  return runs;
}

const valuesIn = (runs: string[], name: string) =>
  runs.map((runDir) => /"value":"(.*?)"/.exec(read(runDir, name))?.[1] ?? null);

for (const name of ["ci", "nightly"]) {
  t.test(`${name}.yml uploads only masked histories, and keeps the originals`, async (t) => {
    const workflow = read(`cluster/cli/templates/${name}.yml`);
    const runs = await afterWorkflow(t.testdir({}), workflow);

    t.match(workflow, /upload-artifact.*\n +!whitewater-runs\/\*\*\/history\.jsonl\n/s);
    t.strictSame(valuesIn(runs, masked), [hashed(secret), "plain", null, null]);
    t.strictSame(valuesIn(runs, raw), [secret, "plain", secret, secret]);
  });
}

t.test("the workflows of 1.0.0, which upload history.jsonl, leave no secret in it", async (t) => {
  const workflow = String.raw`
    find whitewater-runs -name history.jsonl ! -execdir test -e result.json \; -delete
    find whitewater-runs -name history.masked.jsonl -execdir cp {} history.jsonl \;`;
  const runs = await afterWorkflow(t.testdir({}), workflow);

  t.strictSame(valuesIn(runs, raw), [hashed(secret), "plain", null, null]);
});

import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { execa } from "execa";
import type { Test } from "tap";
import { openFailure } from "../../campaign/diagnose/failure.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { entriesIn } from "../../systems/archive/shared-files.ts";
import { callCliIn } from "./call-cli.ts";

/**
 * Bundles `project/run`, deletes the project, and does what the bug report says in an empty folder. Asserts that the new run has
 * the same finding. The findings in `sameBug` count as one.
 */
export async function followBugReport(
  t: Test,
  folder: string,
  variables: Readonly<Record<string, string>> = {},
  sameBug: readonly string[] = [],
): Promise<{ report: string; stdout: string; masked: string[] }> {
  const [project, bin] = [join(folder, "project"), join(folder, "bin")];
  // Outside the checkout, whose packages a client would find.
  const empty = mkdtempSync(join(tmpdir(), "whitewater-recipient-"));
  t.teardown(() => rmSync(empty, { recursive: true }));
  const { kind } = await openFailure(join(project, "run"));
  const bundled = await callCliIn(
    project,
    "bundle",
    "run",
    "--out",
    empty,
    "--json",
    "--context-limit",
    "20",
  );
  assert.equal(bundled.code, 0, bundled.stderr);
  const report = readFileSync(resolve(project, JSON.parse(bundled.stdout).bugReport), "utf8");
  rmSync(project, { recursive: true });

  const [, needs = "", script = ""] = /## Run the test\n(.*?)```sh\n(.*?)\n```/s.exec(report) ?? [];
  const masked = /^- A password of your choice.*/m.exec(needs)?.[0].match(/run\/[^`]+/g) ?? [];
  const edits = masked.map((file) => `sed -i.old 's/\\*\\*\\*/chosen-password/g' ${file}\n`);
  mkdirSync(bin);
  symlinkSync(join(projectRoot, "cluster/cli/whitewater.mjs"), join(bin, "whitewater"));
  const PATH = bin + delimiter + process.env["PATH"];
  const edited = script.replace(/^cd .*\n/m, (line) => line + edits.join(""));
  // Through env(1), as the test runner puts its loaders into every child's NODE_OPTIONS.
  const { exitCode, stdout, stderr } = await execa(
    "env",
    ["-u", "NODE_OPTIONS", "sh", "-ec", edited],
    { cwd: empty, env: { PATH, ...variables }, reject: false },
  );
  assert.equal(exitCode, 1, stderr);
  const again = entriesIn(empty).find((name) => /whitewater-runs\/.*result\.json$/.test(name));
  assert(again !== undefined, stderr);
  const found = (await openFailure(join(empty, again))).kind;
  if (![kind, found].every((one) => sameBug.includes(one))) assert.equal(found, kind);
  return { report, stdout, masked };
}

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import t from "tap";
import { callCliIn } from "../testing/call-cli.ts";

t.test("demo finds its planted bug, and writes a report in the user's folder", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "whitewater-demo-"));
  t.teardown(() => rmSync(folder, { recursive: true }));

  const { code, stdout, stderr } = await callCliIn(folder, "demo");

  t.equal(code, 0, stderr);
  t.match(stdout, /^Planted bug M28: /);
  t.match(stdout.split("\n\n").slice(1), [
    /^quickstart · raft-kv with planted bug M28 · 5 nodes · sim driver · seed 56$/,
    /^( {2}✓ .*\n)+ {2}✓ faults +3 partition.*\n( {2}✓ .*\n)+ {2}✗ linearizable +Stale read on k2$/,
    /^ {2}Stale read on k2 .*5 keys.*(\n {4}8\.\d+ s {2}client \d+ {2}get k2 → .*){2}\n {4}Expected: .*\n.*deposed leader/,
    /^ {2}Verdict +INVALID, /,
  ]);
  const [, page = ""] = /\n {2}Report +(whitewater-runs\/\S+)/.exec(stdout) ?? [];
  t.match(readFileSync(join(folder, page), "utf8"), /<h1>/);
  t.match(stdout, ` shrink ${dirname(page)}\n`);
  t.match(stdout, /Other things to try:\n {2}# .*\n {2}.* run quickstart\n/);
});

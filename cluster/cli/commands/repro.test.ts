import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { callCli } from "../testing/call-cli.ts";

t.test("a simulated failure is exact only if it gives the stored history", async (t) => {
  // Outside the checkout, where a `git bisect` may be in progress.
  const [before, folder] = [process.cwd(), mkdtempSync(join(tmpdir(), "repro-"))];
  process.chdir(folder);
  t.teardown(() => {
    process.chdir(before);
    rmSync(folder, { recursive: true });
  });
  const flags = "--driver sim --seed 3 --bug K1 --duration 500ms --out first".split(" ");
  t.equal((await callCli("run", "kvsrv-unreliable", ...flags)).code, 1);
  renameSync("first", "moved");

  const exact = await callCli("repro", "moved", "--json", "--current");
  t.match(exact, { code: 1, stderr: /--current has no system file to read\. kvsrv is built in/ });
  t.match(JSON.parse(exact.stdout), { verdict: "bad", exact: true, same: 1 });
  const stored = readFileSync("moved/repro.json", "utf8");
  t.match(JSON.parse(stored), { same: 1 });

  const history = readFileSync("moved/history.jsonl", "utf8");
  writeFileSync("moved/history.jsonl", history.replace('{"index":3,', '{"index":3, '));
  const edited = await callCli("repro", "moved");
  t.match(edited, { code: 1, stdout: /but not exactly/, stderr: /differ from line 5\b/ });
  t.equal(readFileSync("moved/repro.json", "utf8"), stored);

  const noImages = await callCli("bisect", "moved", "--images", "a,b");
  t.match(noImages, { code: 64, stderr: /needs a run of a system file in Docker/ });
  const pasted = await callCli("bisect", "moved", "--images", "OLD,...,NEW");
  t.match(pasted, { code: 64, stderr: /two or more different images/ });
  const missing = await callCli("shrink", "nope");
  t.match(missing, { code: 64, stderr: /nope, but it does not exist or is not a folder\n$/ });
  const result = JSON.parse(readFileSync("moved/result.json", "utf8"));
  writeFileSync("moved/result.json", JSON.stringify({ ...result, driver: "process" }));
  // A shrunk run names the user's system file by a relative path.
  const workload = readFileSync("moved/workload.yaml", "utf8");
  writeFileSync("moved/workload.yaml", workload.replace(/^system: .*/m, "system: ../store.yaml"));
  const current = await callCli("repro", "moved", "--current", "--runs", "1");
  t.match(current.stderr, /cannot find the run's system file \S+store\.yaml/);
  writeFileSync("moved/result.json", JSON.stringify({ ...result, verdict: "valid" }));
  t.match(await callCli("repro", "moved"), { code: 64, stderr: /its verdict is valid/ });
});

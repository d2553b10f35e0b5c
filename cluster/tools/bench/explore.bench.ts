import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { explorationIn } from "../../../reports/explanation/by-checker/trial-view.ts";
import { readResult } from "../../../reports/store/run-folder.ts";
import { blogFiles } from "../../cli/testing/racy-blog.ts";
import { startCli } from "../testing/cli.ts";
import { check } from "./soak/requirements.ts";

// Explores an application that responds at once from memory. All of the time counts as Whitewater's, so this is an upper bound.

process.env["BLOG_KEY"] = "a-secret-to-mask";
const folder = mkdtempSync(join(tmpdir(), "whitewater-explore-"));
try {
  for (const [name, text] of Object.entries(blogFiles(false)))
    writeFileSync(join(folder, name), text);
  const flags = ["--driver", "process", "--seed", "1", "--out", "run"];
  const { code, stdout, stderr } = await startCli(["explore", "system.yaml", ...flags], folder)
    .ended;
  if (code !== 0) throw new Error(stdout + stderr);
  const { checks, durationMs } = await readResult(join(folder, "run"));
  const { trials = 0, controls = 0 } = explorationIn(checks) ?? {};
  const eachMs = durationMs / (trials + controls);
  check(
    `a trial takes at most 100 ms: ${eachMs.toFixed(1)} ms with its sign-up and both snapshots (mean of ${trials} races and ${controls} controls)`,
    eachMs <= 100,
  );
} finally {
  rmSync(folder, { recursive: true });
}

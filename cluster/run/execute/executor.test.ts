import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import t from "tap";
import type { RunPlan } from "../planning/plan-run.ts";
import { withFolder } from "./executor.ts";

t.test("the name of a run's folder has one timestamp", async (t) => {
  const [start, folder] = [process.cwd(), mkdtempSync(join(tmpdir(), "whitewater-"))];
  process.chdir(folder);
  t.teardown(() => {
    process.chdir(start);
    rmSync(folder, { recursive: true });
  });
  const { signal } = new AbortController();
  // Maelstrom programs use the simulator's network even as real processes.
  for (const [name, run] of [
    ["sim", "w-1"],
    ["process", "w-1-20260101-120000"],
  ]) {
    const plan = { run, driver: { name, isSimulated: true } } as RunPlan;
    const { runDir } = await withFolder(plan, { drainSignal: signal, abortSignal: signal });
    t.match(basename(runDir), /^w-1-\d{8}-\d{6}$/);
  }
});

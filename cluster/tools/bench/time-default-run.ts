import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runCli } from "../testing/cli.ts";
import { check, runAndPrint } from "./soak/requirements.ts";

const limitSeconds = 180;

/** Measures the default run of an example system, from the command to its verdict. */
export async function timeDefaultRun(name: string, expected: "valid" | "invalid"): Promise<void> {
  const system = `workloads/systems/${name}/system.yaml`;
  // The first start may have to build the images.
  await runCli("try", system);
  const out = await mkdtemp(join(tmpdir(), "whitewater-bench-"));
  try {
    const startMs = performance.now();
    const { verdict } = await runAndPrint(name, ["run", system, "--out", out]);
    const seconds = Math.ceil((performance.now() - startMs) / 1000);
    check(
      `the default run of ${name} is ${expected} within ${limitSeconds} s: ${verdict} after ${seconds} s`,
      verdict === expected && seconds <= limitSeconds,
    );
  } finally {
    await rm(out, { recursive: true, force: true });
  }
}

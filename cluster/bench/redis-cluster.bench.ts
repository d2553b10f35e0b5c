import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runCli } from "../testing/cli.ts";
import { check, runAndPrint } from "./soak/requirements.ts";

// Measures the default run of Redis Cluster, from the command to its verdict.

const system = "workloads/systems/redis-cluster/system.yaml";
const limitSeconds = 180;

// The first start may have to build the image.
await runCli("try", system);
const out = await mkdtemp(join(tmpdir(), "whitewater-bench-"));
try {
  const startMs = performance.now();
  const { verdict } = await runAndPrint("Redis Cluster", ["run", system, "--out", out]);
  const seconds = Math.ceil((performance.now() - startMs) / 1000);
  check(
    `the default run of Redis Cluster is invalid within ${limitSeconds} s: ${verdict} after ${seconds} s`,
    verdict === "invalid" && seconds <= limitSeconds,
  );
} finally {
  await rm(out, { recursive: true, force: true });
}

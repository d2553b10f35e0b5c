// Times `whitewater test` for a local application on Redis, from the command's start to its exit.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { shopFiles } from "../../cli/testing/local-shop.ts";
import { startCli } from "../testing/cli.ts";
import { findFreePort } from "../testing/redis-server.ts";
import { check } from "./soak/requirements.ts";

const folder = mkdtempSync(join(tmpdir(), "whitewater-saved-"));
const port = await findFreePort();
const redis = spawn("redis-server", ["--bind", "127.0.0.1", "--port", `${port}`, "--dir", folder]);

async function secondsOf(expected: number, ...args: string[]): Promise<number> {
  const startMs = performance.now();
  const { code, stdout, stderr } = await startCli(args, folder).ended;
  if (code !== expected) throw new Error(stdout + stderr);
  return (performance.now() - startMs) / 1000;
}

try {
  await once(redis.stdout, "data");
  for (const [name, text] of Object.entries(shopFiles(port)))
    writeFileSync(join(folder, name), text);
  const only = "like+like,pay@app:payments:POST /charges:1:reset-after";
  await secondsOf(1, "explore", "system.yaml", "--only", only, "--out", "run");
  await secondsOf(0, "save", "run", "1", "2");
  for (const fixed of ["", "yes"])
    for (const [kind, name] of Object.entries({ race: "like-like", fault: "pay-calls" })) {
      process.env["FIXED"] = fixed;
      const all: number[] = [];
      while (all.length < 5)
        all.push(await secondsOf(fixed ? 0 : 1, "test", `whitewater-tests/${name}.yaml`));
      const [, , median = 0] = all.sort((a, b) => a - b);
      check(
        `a saved ${kind} ${fixed ? "passes" : "fails"} within 5 s: ${median.toFixed(1)} s with the application's start and drain (median of 5)`,
        median <= 5,
      );
    }
} finally {
  redis.kill("SIGKILL");
  await once(redis, "close");
  rmSync(folder, { recursive: true });
}

import { execFile, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import t from "tap";
import type { RunResult } from "../../../reports/result.ts";
import { requireDocker } from "../../drivers/docker/testing/require-docker.ts";
import { runCli } from "../../tools/testing/cli.ts";

// The local monotonic clock differs from the nodes' clock, as with Docker Desktop or a remote engine.

const elsewhere = ["-u", "NODE_OPTIONS", "unshare", "--time", "--monotonic", "1000"];
const isPossible = spawnSync("env", [...elsewhere, "true"]).status === 0;
const launcher = fileURLToPath(new URL("../whitewater.mjs", import.meta.url));

const workload = `name: calm
system: raft-kv
nodes: 3
clients: 4
duration: 2s
rate: 50/s
keys: { count: 3 }
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
check: [{ checker: linearizable, model: versioned-kv }]
`;

t.test(
  "the nodes' traces are checked and reported in the run's time, whatever their clock",
  isPossible ? await requireDocker() : { skip: "needs unshare(1) and the right to use it" },
  async (t) => {
    const folder = t.testdir({ "calm.yaml": workload });
    const out = join(folder, "out");
    await runCli("--help");
    const args = ["run", join(folder, "calm.yaml"), "--driver", "docker", "--out", out];
    const command = [...elsewhere, process.execPath, launcher, ...args, "--bug", "M20"];

    const stderr = await new Promise((resolve) => {
      execFile("env", command, (_, _stdout, text) => resolve(text));
    });

    const result: RunResult = JSON.parse(readFileSync(join(out, "result.json"), "utf8"));
    const inside = result.checks.find(({ checker }) => checker === "raft-invariants");
    t.equal(inside?.verdict, "invalid", `${stderr}\n${inside?.summary}`);
    const lines = readFileSync(join(out, "history.jsonl"), "utf8").trim().split("\n").slice(1);
    const [first, last] = [lines[0], lines.at(-1)].map((line) => JSON.parse(line ?? "").time);
    // The first operation is executed right after its invocation, and no later than its response.
    const brokenNs = inside?.anomalies[0]?.time ?? 0;
    t.ok(brokenNs > first - 5e9 && brokenNs < last, `${first} ${brokenNs} ${last}`);
    t.match(result.provenance["clock of the nodes"], /accurate to \d+\.\d ms/);
  },
);

// A machine without a registry runs all other tests on Debian's Node.js, but most users get `node:26-bookworm-slim`.
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { parse, stringify } from "yaml";
import type { RunResult } from "../../../reports/result.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { startCli } from "../../tools/testing/cli.ts";
import { runUntilVerified } from "../../tools/testing/run-until-verified.ts";
import { requireDockerAnd } from "./testing/require-docker.ts";
import { ensureSlimBase } from "./testing/slim-base.ts";

const needs = await requireDockerAnd("mmdebstrap", "micromamba");

/** A workload for each built-in system and for `packages`, with its fault besides clock skew. */
const cases = {
  "kvsrv-unreliable": "pause, nodes: random",
  "raft-kv.yaml": "power-loss, nodes: random",
  "primary-backup": "kill, nodes: leader",
  "two-phase-commit": "slow-links, nodes: all, latency: 20ms",
  znodes: "partition, shape: halves",
  gfs: "pause, nodes: random",
  "etcd.yaml": "kill, nodes: random",
};

const quickstart = parse(readFileSync(join(projectRoot, "workloads/quickstart.yaml"), "utf8"));

/** Under power loss, the quickstart's own load is more than a small machine can serve. */
const lightQuickstart = stringify({ ...quickstart, nodes: 3, rate: "40/s" });

t.test("on a slim base with Node.js 26 and an entrypoint", needs, async (t) => {
  const base = await ensureSlimBase(t.testdir());

  for (const [name, fault] of Object.entries(cases)) {
    await t.test(`${name} is valid under clock skew and ${fault}`, async (t) => {
      const folder = t.testdir({
        "raft-kv.yaml": lightQuickstart,
        "etcd.yaml": `extends: ${join(projectRoot, "workloads/systems/etcd/system.yaml")}
image: { packages: [etcd-server] }`,
        "faults.yaml": `quiet: { first: 1s, last: 3s }
overlap: true
faults:
  - { fault: clock, nodes: random, offset: 30s..90s, rate: 1.5..2, every: 4s, for: 3s }
  - { fault: ${fault}, every: 5s, for: 2s }`,
      });
      // In 15 s, a slow machine can miss the workloads' minimum of acknowledged writes.
      const run = ["run", name, "--base", base, "--nemesis", "faults.yaml", "--duration", "40s"];

      const result = await runUntilVerified<RunResult>(async () => {
        const out = mkdtempSync(join(folder, "run-"));
        const { stderr } = await startCli([...run, "--seed", "1", "--out", out], folder).ended;
        const file = join(out, "result.json");
        assert(existsSync(file), stderr);
        return JSON.parse(readFileSync(file, "utf8"));
      });

      t.equal(result.verdict, "valid", result.sentence);
      t.match(result.provenance["base"], base);
      const verified = result.faults.filter(({ effective }) => effective).map(({ fault }) => fault);
      t.same(new Set(verified), new Set(["clock", fault.split(",")[0]]));
    });
  }
});

import { join } from "node:path";
import t from "tap";
import { requireDocker } from "../drivers/docker/testing/require-docker.ts";
import { projectRoot } from "../interfaces/utilities/project.ts";
import { startCli } from "../tools/testing/cli.ts";

// etcd is written in Go, so a preloaded library cannot change its clock.

const workload = `name: clocks
system: ${join(projectRoot, "workloads/systems/etcd/system.yaml")}
clients: 4
duration: 5s
rate: 100/s
timeout: 2s
keys: { count: 2 }
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
nemesis:
  faults:
    - { fault: clock, nodes: [leader, majority], offset: -1h..90s, rate: 1..2, every: 2500ms, for: 2s }
after: { settle: 1s }
check: [{ checker: linearizable, model: versioned-kv }, { checker: stats, okAtLeast: 10 }]
`;

t.test(
  "etcd stays valid while its clocks jump and run too fast",
  await requireDocker(),
  async (t) => {
    const folder = t.testdir({ "clocks.yaml": workload });
    const flags = ["--driver", "docker", "--seed", "1", "--out", "out", "--json"];
    const { stdout, stderr } = await startCli(["run", "clocks.yaml", ...flags], folder).ended;
    t.match(stdout, /^\{/, stderr);
    const { verdict, sentence, faults } = JSON.parse(stdout);
    t.equal(verdict, "valid", sentence);
    t.ok(
      faults.some(({ effective }: { effective: boolean }) => effective),
      "a clock fault took effect",
    );
  },
);

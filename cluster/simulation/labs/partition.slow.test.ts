import { join } from "node:path";
import t from "tap";
import { startCli } from "../../tools/testing/cli.ts";
import { runUntilVerified } from "../../tools/testing/run-until-verified.ts";
import { requireGo } from "./testing/require-go.ts";
import { useOwnCache } from "./testing/use-own-cache.ts";
import { writeLab } from "./testing/write-lab.ts";

/** The load lasts until another leader has acknowledged a write, however long this machine needs for that. */
const cuts = `name: cuts
system: ./system.yaml
clients: 4
timeout: 2s
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
nemesis:
  sequential: true
  quiet: { first: 500ms, last: 500ms }
  faults: [{ fault: partition, shape: deafen-leader, until: failover, for: 60s }]
after: { settle: 500ms }
check: [{ checker: linearizable, model: versioned-kv }, { checker: stats, okAtLeast: 1 }]
`;

t.test(
  "without Docker, a lab's servers are local processes that can be partitioned",
  requireGo,
  async (t) => {
    const folder = t.testdir({ student: {}, cache: {}, "cuts.yaml": cuts });
    useOwnCache(join(folder, "cache"));
    writeLab(join(folder, "student"));
    const built = await startCli(["lab", "student", "--build", "."], folder).ended;
    t.equal(built.code, 0, built.stderr);
    const { verdict, sentence, faults } = await runUntilVerified(async () => {
      const args = ["run", "cuts.yaml", "--driver", "process", "--json"];
      const { stdout, stderr } = await startCli(args, folder).ended;
      if (stdout === "") throw new Error(stderr);
      return JSON.parse(stdout);
    });
    t.equal(verdict, "valid", sentence);
    t.match(faults, [{ fault: "partition", effective: true }]);
  },
);

import { join } from "node:path";
import t from "tap";
import { requireDocker } from "../drivers/docker/testing/require-docker.ts";
import { projectRoot } from "../interfaces/utilities/project.ts";
import { startCli } from "../tools/testing/cli.ts";

// One of the pairs that `npm run track-record -- --durability` measures.

const workload = (system: string): string => `name: ${system}
system: ${join(projectRoot, "workloads/systems/redis", `${system}.yaml`)}
clients: 2
timeout: 2s
keys: { count: 2 }
operations: [{ f: append, weight: 9, value: unique }]
rate: 50/s
clientsMax: 2
nemesis: durability
after: { settle: 100ms }
check: [{ checker: linearizable, model: append-list }, { checker: stats, okAtLeast: 10 }]
`;

/**
 * A short run may prove nothing on a slow machine, and Redis may have synced just before the power loss. Without a duration, a run
 * has at least three power losses, each of which waits for acknowledged writes.
 */
const attempts = [["--duration", "7s"], [], []];

async function run(folder: string, system: string, inconclusive: readonly string[]) {
  let result = { verdict: "", sentence: "" };
  for (const flags of attempts) {
    const args = ["run", `${system}.yaml`, "--driver", "docker", "--json", ...flags];
    const { stdout, stderr } = await startCli(args, folder).ended;
    if (!stdout.includes('"verdict"')) throw new Error(stderr);
    result = JSON.parse(stdout);
    if (!inconclusive.includes(result.verdict)) break;
  }
  return result;
}

t.test(
  "a power loss takes acknowledged writes from Redis with appendfsync everysec, but not with always",
  await requireDocker(),
  async (t) => {
    const folder = t.testdir({
      "everysec.yaml": workload("everysec"),
      "always.yaml": workload("always"),
    });

    const everysec = await run(folder, "everysec", ["vacuous", "valid"]);
    t.equal(everysec.verdict, "invalid", everysec.sentence);
    t.match(everysec.sentence, /power/i);
    t.match(everysec.sentence, /acknowledged writes? .*lost|lost .*acknowledged write/i);

    const always = await run(folder, "always", ["vacuous"]);
    t.equal(always.verdict, "valid", always.sentence);
  },
);

import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import t from "tap";
import { requireDocker } from "../../drivers/docker/testing/require-docker.ts";
import { startCli } from "../../testing/cli.ts";
import { playUntilProven } from "../../testing/play-until-proven.ts";
import { contentOf } from "./testing/content-of.ts";
import { requireGo } from "./testing/require-go.ts";
import { useOwnCache } from "./testing/use-own-cache.ts";
import { writeLab } from "./testing/write-lab.ts";

const kills = `name: kills
summary: all servers at once
faults: [{ fault: kill, nodes: all, every: 2s, restartAfter: 300ms }]
`;
const cuts = `name: cuts
summary: the leader alone
quiet: { first: 500ms }
faults: [{ fault: partition, shape: deafen-leader, for: 4s }]
`;

t.test(
  "a lab that persists nothing is caught, and its folder is unchanged",
  { ...requireGo, ...(await requireDocker()) },
  async (t) => {
    const folder = t.testdir({ student: {}, cache: {}, "kills.yaml": kills });
    useOwnCache(join(folder, "cache"));
    const student = join(folder, "student");
    writeLab(student, "a persist() that saves nothing");
    const before = contentOf(student);
    const { code, verdict, runDir, said } = await playUntilProven(async () => {
      const args = ["lab", ".", "--nemesis", "../kills.yaml", "--duration", "3s", "--json"];
      const { code, stdout, stderr } = await startCli(args, student).ended;
      if (stdout === "") throw new Error(stderr);
      return { code, ...JSON.parse(stdout), said: stderr };
    });
    t.match({ code, verdict }, { code: 1, verdict: "invalid" }, said);
    t.ok(existsSync(join(student, runDir, "report.html")));
    t.same(contentOf(student), before);
  },
);

t.test(
  "without Docker, a lab's servers are local processes that can be partitioned",
  requireGo,
  async (t) => {
    const folder = t.testdir({ student: {}, cache: {}, "cuts.yaml": cuts });
    useOwnCache(join(folder, "cache"));
    writeLab(join(folder, "student"));
    const { verdict, sentence, runDir } = await playUntilProven(async () => {
      const flags = [
        "--driver",
        "process",
        "--nemesis",
        "./cuts.yaml",
        "--duration",
        "6s",
        "--json",
      ];
      const { stdout, stderr } = await startCli(["lab", "student", ...flags], folder).ended;
      if (stdout === "") throw new Error(stderr);
      return JSON.parse(stdout);
    });
    t.equal(verdict, "valid", sentence);
    t.match(readFileSync(resolve(folder, runDir, "report.md"), "utf8"), /partition/);
  },
);

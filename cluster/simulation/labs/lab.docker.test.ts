import { existsSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { requireDocker } from "../../drivers/docker/testing/require-docker.ts";
import { startCli } from "../../tools/testing/cli.ts";
import { runUntilVerified } from "../../tools/testing/run-until-verified.ts";
import { contentOf } from "./testing/content-of.ts";
import { requireGo } from "./testing/require-go.ts";
import { useOwnCache } from "./testing/use-own-cache.ts";
import { writeLab } from "./testing/write-lab.ts";

const kills = `name: kills
summary: all servers at once
faults: [{ fault: kill, nodes: all, every: 2s, for: 300ms }]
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
    const { code, verdict, runDir, said } = await runUntilVerified(async () => {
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

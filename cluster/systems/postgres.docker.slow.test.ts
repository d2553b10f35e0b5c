import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { requireDocker } from "../drivers/docker/testing/require-docker.ts";
import { projectRoot } from "../interfaces/utilities/project.ts";
import { startCli } from "../tools/testing/cli.ts";

t.test(
  "a PostgreSQL promotion that loses acknowledged writes is found, and reported with the admin command",
  await requireDocker(),
  async (t) => {
    const workload = join(projectRoot, "workloads/systems/postgres/failover.yaml");
    const flags = ["--driver", "docker", "--seed", "1", "--out", join(t.testdir({}), "out")];
    const { code, stdout, stderr } = await startCli(["run", workload, ...flags, "--json"]).ended;
    t.equal(code, 1, stderr);
    const { verdict, sentence } = JSON.parse(stdout);
    t.equal(verdict, "invalid", sentence);
    t.match(sentence, /n2 .* promote at /);
  },
);

t.test(
  "PostgreSQL's repeatable read has write skew, and nothing that snapshot isolation forbids",
  await requireDocker(),
  async (t) => {
    const folder = join(projectRoot, "workloads/systems/postgres-isolation");
    const out = join(t.testdir({}), "out");
    const flags = [
      "--system",
      "repeatable-read.yaml",
      "--nemesis",
      "none",
      "--duration",
      "3s",
      "--out",
      out,
    ];
    const { code, stderr } = await startCli(["run", "write-skew.yaml", ...flags], folder).ended;
    t.equal(code, 1, stderr);
    const { sentence, checks } = JSON.parse(readFileSync(join(out, "result.json"), "utf8"));
    t.match(sentence, /^Write skew/);
    t.same(checks[0].stats.excluded, ["repeatable-read"]);
    t.match(readFileSync(join(out, "report.md"), "utf8"), /T\d+ before T\d+ \(rw\)/);
  },
);

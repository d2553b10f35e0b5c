import t, { type Test } from "tap";
import { requireDocker } from "../../../drivers/docker/testing/require-docker.ts";
import { startCli } from "../../../tools/testing/cli.ts";
import { runUntilVerified } from "../../../tools/testing/run-until-verified.ts";

function run(t: Test, ...flags: string[]): Promise<{ verdict: string; sentence: string }> {
  const kills = "sequential: true\nfaults: [{ fault: kill, nodes: all, for: 1s }]";
  const folder = t.testdir({ "kills.yaml": `name: kills\n${kills}` });
  return runUntilVerified(async () => {
    const args = ["run", "quickstart", "--driver", "docker", "--nodes", "3", "--json", ...flags];
    const { stdout, stderr } = await startCli(args, folder).ended;
    t.match(stdout, /"verdict"/, stderr);
    return JSON.parse(stdout);
  });
}

const docker = await requireDocker();

t.test("a power loss reveals a skipped fsync", docker, async (t) => {
  const { verdict, sentence } = await run(t, "--nemesis", "durability", "--bug", "M21");
  t.equal(verdict, "invalid", sentence);
  t.match(sentence, /lost/i);
});

t.test("a kill does not reveal it", docker, async (t) => {
  const { verdict, sentence } = await run(t, "--nemesis", "kills.yaml", "--bug", "M21");
  t.equal(verdict, "valid", sentence);
});

t.test("correct raft-kv survives a power loss", docker, async (t) => {
  const { verdict, sentence } = await run(t, "--nemesis", "durability");
  t.equal(verdict, "valid", sentence);
});

import { join } from "node:path";
import t from "tap";
import { callCli } from "../testing/call-cli.ts";

const campaign = "name: one\nworkloads: [kvsrv-unreliable]\nseeds: [1]\nduration: 1s\n";

t.test("-q prints only the verdict line", async (t) => {
  const folder = t.testdir({ "one.yaml": campaign });
  const run = join(folder, "run");
  const simulated = ["--driver", "sim", "--out"];
  for (const args of [
    ["run", "kvsrv-unreliable", "--duration", "1s", "--seed", "1", ...simulated, run],
    ["check", join(run, "history.jsonl")],
    ["campaign", join(folder, "one.yaml"), ...simulated, join(folder, "campaign")],
    ["sim", "kvsrv-unreliable", "--seeds", "1..1", "--jobs", "1"],
  ]) {
    const { stdout, stderr } = await callCli(...args, "-q");
    t.match(stdout, /^(valid|invalid|unknown|vacuous): [^\n]+\n$/, args.join(" "));
    t.equal(stderr, "", args.join(" "));
  }
});

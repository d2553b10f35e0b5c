import { spawnSync } from "node:child_process";
import { join } from "node:path";
import t from "tap";
import { projectRoot } from "../../../interfaces/utilities/project.ts";
import { runCli } from "../../../tools/testing/cli.ts";

await runCli("--help");

t.test("one simulated hour at 50 operations a second takes at most 500 MB", async (t) => {
  const peak = `data:text/javascript,process.on("exit", () => console.log(process.resourceUsage().maxRSS))`;
  const command = [process.execPath, "--import", peak, "cluster/cli/whitewater.mjs", "run"];
  const flags = ["--driver", "sim", "--duration", "1h", "--seed", "1", "--quiet"];
  const out = ["--out", join(t.testdir({}), "out")];
  const { status, stdout, stderr } = spawnSync(
    "env",
    ["-u", "NODE_OPTIONS", ...command, "sim-default", ...flags, ...out],
    { cwd: projectRoot, encoding: "utf8" },
  );

  t.equal(status, 0, stderr);
  const megabytes = (Number(stdout.trim().split("\n").at(-1)) * 1024) / 1e6;
  t.ok(megabytes > 50 && megabytes <= 500, `the peak was ${Math.round(megabytes)} MB`);
});

import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import t from "tap";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { callCliIn } from "../testing/call-cli.ts";

/** Run outside the checkout, as users do. */
const folder = mkdtempSync(join(tmpdir(), "whitewater-init-"));
t.teardown(() => rmSync(folder, { recursive: true }));

const skip = process.platform === "linux" ? false : "needs flock and the env of GNU";

t.test(
  "SIGTERM to the command of a template stops the campaign gracefully",
  { skip },
  async (t) => {
    /** The command as its scheduler starts it. Each scheduler signals only the first process. */
    const commands: Record<string, (text: string) => string> = {
      systemd: (text) => `exec ${/^ExecStart=(.*)/m.exec(text)?.[1]}`,
      cron: (text) => /\* \* \* (.*)/.exec(text)?.[1] ?? "",
      nightly: (text) => /run: (.* campaign campaign\.yaml)/.exec(text)?.[1] ?? "",
    };
    for (const [what, commandIn] of Object.entries(commands)) {
      const cwd = join(folder, `stop ${what}`);
      mkdirSync(join(cwd, "node_modules/.bin"), { recursive: true });
      // The unit is written without the link, as in a checkout.
      if (what !== "systemd") {
        const launcher = join(projectRoot, "cluster/cli/whitewater.mjs");
        symlinkSync(launcher, join(cwd, "node_modules/.bin/whitewater"));
      }
      const campaign = "{ name: long, workloads: [kvsrv-unreliable], duration: 1s, seeds: 1..300 }";
      writeFileSync(join(cwd, "campaign.yaml"), campaign);
      await callCliIn(cwd, "init", what, "template");
      const command = commandIn(readFileSync(join(cwd, "template"), "utf8")).replace(/ -q$/, "");
      const script = `${command} --driver sim --jobs 1 --out out`;
      const child = spawn("env", ["-u", "NODE_OPTIONS", "sh", "-c", script], {
        cwd,
        detached: true,
        stdio: "ignore",
      });
      const exited = once(child, "exit");
      while (child.exitCode === null && !existsSync(join(cwd, "out/progress.jsonl")))
        await sleep(20);

      child.kill("SIGTERM");

      const isGraceful = t.same(await exited, [130, null], what);
      if (!isGraceful && child.pid !== undefined) process.kill(-child.pid, "SIGKILL");
      t.notOk(existsSync(join(cwd, "out/now.json")), `${what}: the campaign has closed its record`);
    }
  },
);

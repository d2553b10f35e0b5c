import { mkdir, readdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { readResultFile } from "../../../../reports/campaign/files/read-digest.ts";
import { exitCodes } from "../../../cli/terminal/exit-code.ts";
import { startCli } from "../../testing/cli.ts";
import type { RunStage } from "./measure-published.ts";
import { publishedFile } from "./published-bugs.ts";

/** Each seed has its own folder in `root`, because a campaign learns from the campaigns next to it. */
export function runStageIn(root: string, start: typeof startCli = startCli): RunStage {
  return async ({ system, stage, seed }, onRun) => {
    const out = join(root, system, `seed-${seed}`, stage);
    const args = [stage, publishedFile(system), "--driver", "docker", "--out", out];
    if (stage === "campaign") args.push("--budget", "15m", "--seeds", `${seed}000..${seed}999`);
    else if (stage !== "try") args.push("--seed", String(seed));
    await mkdir(dirname(out), { recursive: true });
    console.log(`${system}: ${stage} in ${out}`);
    const startedMs = performance.now();
    const { child, ended } = start(args);
    const seen = new Set<string>();
    for (let isOver = false; !isOver;) {
      isOver = (await Promise.race([ended, sleep(1000)])) !== undefined;
      for (const file of await resultFiles(out)) {
        const result = seen.has(file) ? null : await readResultFile(file);
        if (result === null) continue;
        seen.add(file);
        const isEnough = onRun(result, (performance.now() - startedMs) / 1000);
        // Only a campaign goes on after a finding. A second signal would skip its report.
        if (isEnough && stage === "campaign" && !child.killed) child.kill("SIGINT");
      }
    }
    const { code, stdout, stderr } = await ended;
    await writeFile(`${out}.log`, stderr + stdout);
    if (code === null || code > exitCodes.vacuous) console.log(`It failed. See ${out}.log`);
    return code ?? exitCodes.interrupted;
  };
}

/** The results of the runs in a folder, without the runs that shrink them. */
async function resultFiles(folder: string): Promise<string[]> {
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
  if (entries.some(({ name }) => name === "result.json")) return [join(folder, "result.json")];
  const folders = entries.filter((entry) => entry.isDirectory());
  return (await Promise.all(folders.map(({ name }) => resultFiles(join(folder, name))))).flat();
}

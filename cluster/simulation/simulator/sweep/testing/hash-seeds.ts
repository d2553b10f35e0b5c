import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { formatOp } from "porcupine-ts/internal";
import { projectRoot } from "../../../../interfaces/utilities/project.ts";
import { createPlan, drawSimulation } from "../../sim-plan.ts";
import { simulate } from "../../simulate.ts";
import { loadBuiltIn, registries } from "../../testing/shipped-workload.ts";

/** Returns a hash of the history and all traces for each of the seeds `1..count`. */
export function hashSeeds(count: number): string[] {
  const workload = loadBuiltIn("sim-default", { overrides: { duration: "5s" } });
  const plan = createPlan({ workload, bug: null }, registries);
  return Array.from({ length: count }, (_, at) => {
    const hash = createHash("sha256");
    const output = { trace: (node: string, line: string) => void hash.update(node + line) };
    const { load } = simulate(drawSimulation(plan, at + 1, { output, onProgress: null }));
    for (const op of load.ops) hash.update(formatOp(op));
    return hash.digest("hex");
  });
}

/** Like `hashSeeds`, in a new process with an unusual time zone and locale. */
export function hashSeedsInChild(count: number): string[] {
  const script = `import(${JSON.stringify(import.meta.url)}).then((own) => console.log(...own.hashSeeds(${count})))`;
  const env = { ...process.env, NODE_OPTIONS: "", TZ: "Asia/Kathmandu", LANG: "tr_TR.UTF-8" };
  const options = { cwd: projectRoot, env, encoding: "utf8" } as const;
  return execFileSync(process.execPath, [...process.execArgv, "--eval", script], options)
    .trim()
    .split(" ");
}

import { join } from "node:path";
import { parseArgs } from "node:util";
import { worstExitCode } from "../../../cli/terminal/exit-code.ts";
import { parseInteger } from "../../../cli/terminal/inputs.ts";
import { projectRoot } from "../../../interfaces/utilities/project.ts";
import { pickKnownBugs } from "./known-bugs.ts";
import { measurePublished, type Plan, stages } from "./measure-published.ts";
import { listPublishedBugs, type PublishedBug } from "./published-bugs.ts";
import { runStageIn } from "./run-stage.ts";

export function readPlan(args: string[]): Plan & { readonly bugs: readonly PublishedBug[] } {
  const text = { type: "string" } as const;
  const options = { published: { type: "boolean" }, seed: text, runs: text, only: text } as const;
  const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
  const only = values.only?.split(",") ?? stages;
  if (!only.every((name) => ["try", ...stages].includes(name)))
    throw new Error(`--only: expected some of try,${stages}, got ${only}`);
  const first = parseInteger("--seed", values.seed ?? "1", 1, 1_000_000);
  const length = parseInteger("--runs", values.runs ?? "1", 1, 1000);
  return {
    bugs: pickKnownBugs(listPublishedBugs(positionals.length > 0), positionals),
    stages: stages.filter((stage) => only.includes(stage)),
    seeds: Array.from({ length }, (_, at) => first + at),
  };
}

export async function runPublished(args: string[]): Promise<number> {
  const plan = readPlan(args);
  const root = join(projectRoot, "reports/runs", `published-${Date.now()}`);
  const codes = [];
  for (const bug of plan.bugs) {
    const { lines, code } = await measurePublished(
      bug,
      plan,
      runStageIn(join(root, bug.system ? bug.name : "")),
    );
    console.log(`\n${lines.join("\n")}\n`);
    codes.push(code);
  }
  console.log(`The runs are in ${root}`);
  return worstExitCode(codes);
}

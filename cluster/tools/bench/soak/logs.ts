import type { RunResult } from "../../../../reports/result.ts";
import { type Checks, check, runAndPrint } from "./requirements.ts";

const seeds = ["1", "2", "3", "4", "5"];

/** The known verdicts of the partitioned logs. JetStream's client needs the Python package nats-py. */
export const logChecks: Checks = [
  repeated("redis-streams/system", "valid", { least: 5, starts: 1 }),
  // A new NATS cluster sometimes cannot create a stream, also without Whitewater.
  repeated("jetstream/power-loss", "invalid", { least: 4, starts: 3 }),
];

type Limits = { readonly least: number; readonly starts: number };

function repeated(file: string, expected: string, { least, starts }: Limits): Checks[number] {
  /** Only a run without a verdict is repeated. */
  async function run(folder: string, seed: string, start = 1): Promise<RunResult> {
    const flags = ["--driver", "docker", "--seed", seed, "--out", `${folder}/${seed}-${start}`];
    try {
      return await runAndPrint(`seed ${seed}`, ["run", file, ...flags]);
    } catch (error) {
      if (start === starts || !String(error).includes("exited with code 69")) throw error;
      console.log(String(error));
      return run(folder, seed, start + 1);
    }
  }

  async function runAll(folder: string): Promise<void> {
    let count = 0;
    for (const seed of seeds) {
      const { verdict, checks } = await run(folder, seed);
      const ofLog = checks.find(({ checker }) => checker === "partitioned-log");
      if (verdict === expected && ofLog?.verdict === expected) count += 1;
    }
    check(`${count} of ${seeds.length} runs are ${expected}`, count >= least);
  }

  return [`system/${file}`, runAll];
}

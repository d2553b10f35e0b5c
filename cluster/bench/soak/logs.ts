import { type Checks, check, runAndPrint } from "./requirements.ts";

const seeds = ["1", "2", "3", "4", "5"];

/** The known verdicts of the partitioned logs. JetStream's client needs the Python package nats-py. */
export const logChecks: Checks = [
  repeated("redis-streams/system", "valid", 5),
  repeated("jetstream/power-loss", "invalid", 4),
];

function repeated(file: string, expected: string, least: number): Checks[number] {
  const run = async (folder: string): Promise<void> => {
    let count = 0;
    for (const seed of seeds) {
      const flags = ["--driver", "docker", "--seed", seed, "--out", `${folder}/${seed}`];
      const { verdict, checks } = await runAndPrint(`seed ${seed}`, ["run", file, ...flags]);
      const ofLog = checks.find(({ checker }) => checker === "partitioned-log");
      if (verdict === expected && ofLog?.verdict === expected) count += 1;
    }
    check(`${count} of ${seeds.length} runs are ${expected}`, count >= least);
  };
  return [`system/${file}`, run];
}

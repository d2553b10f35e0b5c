import { parseArgs } from "node:util";
import { messageOf } from "porcupine-ts";
import type { Scenario } from "./scenario.ts";
import { runScenario, scenarios } from "./scenarios.ts";

// npm run scenarios -- --seeds 100 --only 3B
//
// Exits with code 0 if all scenarios pass, 1 if any fails, and 64 for invalid arguments.

const seedsMax = 1_000_000;

type Flags = { readonly chosen: readonly Scenario[]; readonly seeds: number };

/** Throws if the flags would run nothing, which would otherwise count as a pass. */
function parseFlags(): Flags {
  const { values } = parseArgs({
    options: { seeds: { type: "string", default: "100" }, only: { type: "string", default: "" } },
  });
  const seeds = /^\d+$/.test(values.seeds) ? Number(values.seeds) : 0;
  if (seeds < 1 || seeds > seedsMax) {
    throw new RangeError(`--seeds must be an integer from 1 to ${seedsMax}, got ${values.seeds}`);
  }
  const chosen = scenarios.filter(({ name }) => name.includes(values.only));
  if (chosen.length === 0) {
    throw new RangeError(`--only must be part of a scenario's name, got ${values.only}`);
  }
  return { chosen, seeds };
}

/** Returns whether all scenarios pass. */
function execute({ chosen, seeds }: Flags): boolean {
  let failed = 0;
  for (const scenario of chosen) {
    const failures = runScenario(scenario, seeds);
    failed += failures.length;
    process.stdout.write(`${scenario.name}: ${seeds - failures.length} of ${seeds} seeds pass\n`);
    for (const failure of failures.slice(0, 3)) {
      process.stdout.write(`  ${failure.split("\n", 1)[0]}\n`);
    }
  }
  return failed === 0;
}

let flags: Flags | null = null;
try {
  flags = parseFlags();
} catch (error) {
  process.stderr.write(`${messageOf(error)}\n`);
}
process.exitCode = flags === null ? 64 : execute(flags) ? 0 : 1;

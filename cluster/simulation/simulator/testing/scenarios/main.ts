import { messageOf } from "porcupine-ts/internal";
import { type Flags, parseFlags } from "./flags.ts";
import { runScenario } from "./scenarios.ts";

// npm run scenarios -- --seeds 100 --only 3B
//
// Exits with code 0 if all scenarios pass, 1 if any fails, and 64 for invalid arguments.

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
  flags = parseFlags(process.argv.slice(2));
} catch (error) {
  process.stderr.write(`${messageOf(error)}\n`);
}
process.exitCode = flags === null ? 64 : execute(flags) ? 0 : 1;

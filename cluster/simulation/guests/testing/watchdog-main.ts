// Runs each program under an impatient watchdog, and prints the endings. The async hooks of a test runner would not survive that.

import { loadJavaScript } from "../javascript/load-javascript.ts";
import { abandonTurn } from "../javascript/turns.ts";
import { watchGuests } from "../watchdog.ts";
import { runGuest } from "./run-guest.ts";

for (const file of process.argv.slice(2)) {
  const guests = watchGuests(loadJavaScript(file), { limitMs: 2000, abandon: abandonTurn });
  process.stdout.write(`${(await runGuest(guests, { input: ["line"] })).ending?.kind}\n`);
}

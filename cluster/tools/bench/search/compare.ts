// Compares the CPU time of the search with that of another checkout. The two alternate, so that other load affects both.
//
//   npm run bench -- compare-search DIR [--rounds 3] [--runs 500] [--bugs M8,M25]
import { parseArgs } from "node:util";
import { median } from "../../../../reports/median.ts";
import { parseInteger } from "../../../cli/terminal/inputs.ts";
import { projectRoot } from "../../../interfaces/utilities/project.ts";
import { loadSystems } from "../../../simulation/registry/systems.ts";
import { openSearch, type SoughtBug, seedsPerSearch } from "./planted-copy.ts";

const { values: flags, positionals } = parseArgs({
  options: {
    rounds: { type: "string", default: "3" },
    runs: { type: "string", default: "500" },
    // The rare bugs in the scorecard of commit 024f3794.
    bugs: { type: "string", default: "M8,M25,M48,M51,P14,Z9,G12" },
  },
  allowPositionals: true,
});
const [baseline] = positionals;
if (baseline === undefined) throw new Error("pass the folder of the checkout to compare with");
const rounds = parseInteger("--rounds", flags.rounds, 1, 1000);
const runsMax = parseInteger("--runs", flags.runs, 1, seedsPerSearch);
const systems = await loadSystems();
const bugs = flags.bugs.split(",").map((id) => {
  const subject = systems.find(({ bugs }) => bugs.some((bug) => bug.id === id))?.name;
  if (subject === undefined) throw new Error(`--bugs must list IDs such as M8, got ${id}`);
  return { id, subject };
});
const searches = { before: await openSearch(baseline), now: await openSearch(projectRoot) };

/** A search that finds nothing counts with the time of all its runs. Round 0 is left out, because it selected the rare bugs. */
async function compare(what: string, sought: readonly (SoughtBug | null)[]): Promise<void> {
  const ratios: number[] = [];
  for (let round = 1; round <= rounds; round++) {
    const total = { before: 0, now: 0 };
    for (const bug of sought) {
      for (const side of ["before", "now"] as const) {
        const first = 1 + round * seedsPerSearch;
        let [runs, seconds] = [0, 0];
        await searches[side](
          { subject: bug?.subject ?? "raft-kv", bug, first, runsMax },
          (_, cpu) => {
            [runs, seconds] = [runs + 1, cpu];
          },
        );
        total[side] += bug === null ? seconds / runs : seconds;
        console.log(`  ${bug?.id ?? "no bug"}, ${side}: ${runs} runs, ${seconds.toFixed(1)} CPU s`);
      }
    }
    ratios.push(total.now / total.before);
  }
  const all = ratios.map((ratio) => ratio.toFixed(2)).join(", ");
  console.log(`${what}: ${median(ratios).toFixed(2)} of the baseline (the median of ${all})`);
}

await compare("CPU time until the bugs are found", bugs);
await compare("CPU time of a run", [null]);

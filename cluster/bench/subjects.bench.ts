import { fork } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parse, stringify } from "yaml";
import { loadWorkload } from "../../workloads/reader/load-workload.ts";
import { projectRoot } from "../interfaces/project.ts";
import { loadRegistries } from "../registry/registry.ts";
import { createPlan, drawSimulation } from "../simulator/sim-plan.ts";
import { simulate } from "../simulator/simulate.ts";

// Measures simulated events and runs per CPU second. Each subject is compared with raft-kv on the same nodes, rate, keys,
// faults and snapshots, and with `sim-default`, where five nodes send mostly heartbeats. Each has its own process. They take
// short turns of equal length, so that they warm up alike and share the machine's noise. The measurement restarts several
// times, because JIT compilation varies between processes. Arguments: the subjects (default: all).

type Speed = { readonly events: number; readonly runs: number };
type Executed = { readonly seed: number; readonly events: number; readonly seconds: number };

const rounds = 5;
const seeds = 40;
const turnSeconds = 0.2;
const warmUpTurns = 25;
const turnsMin = 50;
const registries = await loadRegistries();

if (process.send === undefined) {
  const asked = process.argv.slice(2);
  const all = ["two-phase-commit", "primary-backup", "znodes", "gfs"];
  for (const subject of asked.length > 0 ? asked : all) await compare(subject);
} else {
  const takeTurn = createRunner(process.argv[2] ?? "");
  process.on("message", () => process.send?.(takeTurn()));
}

async function compare(subject: string): Promise<void> {
  const read = (name: string) =>
    parse(readFileSync(join(projectRoot, "workloads", `sim-${name}.yaml`), "utf8"));
  const [own, usual] = [read(subject), read("default")];
  const { nodes, options } = loadWorkload({ file: subject, text: stringify(own), registries });
  const alike = {
    ...own,
    subject: "raft-kv",
    // Of these subjects' models, raft-kv implements only that of primary-backup.
    ...(subject !== "primary-backup" && {
      model: "versioned-kv",
      operations: usual.operations,
      check: usual.check,
    }),
    // Raft needs an odd number of nodes.
    nodes: nodes | 1,
    options: { snapshotEntriesMax: options["snapshotEntriesMax"] },
  };
  const speeds: Speed[][] = [];
  for (let round = 0; round < rounds; round++) speeds.push(await race([own, alike, usual]));
  const against = (other: number, unit: keyof Speed): string => {
    const ratios = speeds
      .map((row) => Number(row[0]?.[unit]) / Number(row[other]?.[unit]))
      .sort((a, b) => a - b)
      .map((ratio) => ratio.toFixed(2));
    return `${ratios[rounds >> 1]} (${ratios[0]} to ${ratios.at(-1)})`;
  };
  for (const unit of ["events", "runs"] as const) {
    console.log(
      `${subject}, ${unit}: ${against(1, unit)} of raft-kv under the same load, ${against(2, unit)} of sim-default`,
    );
  }
}

/** Continues until each workload has run every seed after its warm-up. */
async function race(workloads: readonly unknown[]): Promise<Speed[]> {
  const players = workloads.map((workload) => ({
    child: fork(fileURLToPath(import.meta.url), [stringify(workload)]),
    played: [] as Executed[],
  }));
  const isDue = (turn: number) =>
    turn < turnsMin || players.some(({ played }) => played.length < seeds);
  for (let turn = -warmUpTurns; isDue(turn); turn++) {
    for (const { child, played } of players) {
      child.send("turn");
      const [runs] = await once(child, "message");
      if (turn >= 0) played.push(...runs);
    }
  }
  for (const { child } of players) child.disconnect();
  return players.map(({ played }) => speedOf(played));
}

/** Each seed counts once, with its mean, because some seeds take five times as long as others. */
function speedOf(played: readonly Executed[]): Speed {
  let [events, seconds] = [0, 0];
  for (const run of played) {
    const times = played.filter(({ seed }) => seed === run.seed).length;
    events += run.events / times;
    seconds += run.seconds / times;
  }
  return { events: events / seconds, runs: seeds / seconds };
}

/** Each turn continues with the next seed. */
function createRunner(text: string): () => Executed[] {
  const workload = loadWorkload({ file: "bench", text, registries });
  const plan = createPlan({ workload, bug: null }, registries);
  let seed = 0;
  return () => {
    const played: Executed[] = [];
    for (let left = turnSeconds; left > 0; ) {
      seed = (seed % seeds) + 1;
      const before = process.cpuUsage();
      const { stats } = simulate(drawSimulation(plan, seed, { onProgress: null }));
      const { user, system } = process.cpuUsage(before);
      const seconds = (user + system) / 1e6;
      played.push({ seed, events: stats.events, seconds });
      left -= seconds;
    }
    return played;
  };
}

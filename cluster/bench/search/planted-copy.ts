import { execFileSync } from "node:child_process";
import { cpSync, existsSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { transformSync } from "esbuild";
import type { SeedResult } from "../../simulator/sweep/run-seed.ts";
import { type UnseenBug, withBug } from "./unseen-bugs.ts";

/** An unseen bug, or a bug of the catalogue, which every build already contains. */
export type SoughtBug = UnseenBug | Pick<UnseenBug, "id" | "subject">;

/** Runs the seeds from `first` onwards until one is invalid. Reports the CPU time since the search started. */
export type Search = (
  task: { subject: string; bug: SoughtBug | null; first: number; runsMax: number },
  onResult: (result: SeedResult, cpuSeconds: number) => void,
) => Promise<void>;

/** Copies a checkout's build into `copy`, and returns the search of that checkout's `scorecard`. */
export async function openSearch(checkout: string, copy: string): Promise<Search> {
  execFileSync(process.execPath, [join(checkout, "cluster/build/build.mjs"), "--if-stale"]);
  for (const name of ["package.json", "dist", "cluster", "workloads", "nemesis"]) {
    cpSync(join(checkout, name), join(copy, name), { recursive: true });
  }
  symlinkSync(join(checkout, "node_modules"), join(copy, "node_modules"));
  const load = (file: string) => import(pathToFileURL(join(copy, file)).href);
  const { bundleThreads } = await load("cluster/build/bundle-threads.mjs");
  const { loadRegistries } = await load("dist/cluster/registry/registry.js");
  const { chooseEntrants }: typeof import("../../cli/scorecard/entrants.ts") = await load(
    "dist/cluster/cli/scorecard/entrants.js",
  );
  const { trialsBy }: typeof import("../../cli/scorecard/simulated-trials.ts") = await load(
    "dist/cluster/cli/scorecard/simulated-trials.js",
  );
  const { simulateInWorkers }: typeof import("../../simulator/sweep/simulate-in-workers.ts") =
    await load("dist/cluster/simulator/sweep/simulate-in-workers.js");
  const { entrants } = await chooseEntrants(await loadRegistries(), null, true);
  const { signal } = new AbortController();
  const limits = { budgetSeconds: Infinity, drainSignal: signal, abortSignal: signal };

  return async ({ subject, bug, first, runsMax }, onResult) => {
    const entrant = entrants.find((one) => one.subject === subject);
    if (entrant === undefined) throw new Error(`${checkout} has no search for ${subject}`);
    const proof = join(copy, "loaded");
    rmSync(proof, { force: true });
    const undo = bug !== null && "file" in bug ? plant(copy, bug, proof) : null;
    await bundleThreads(join(copy, "dist"));
    const before = process.cpuUsage();
    const report = (result: SeedResult): void => {
      if (undo !== null && !existsSync(proof)) throw new Error(`${bug?.id} was not loaded`);
      const { user, system } = process.cpuUsage(before);
      onResult(result, (user + system) / 1e6);
    };
    const runTrials = trialsBy(({ isStepwise: _, onResult: count, ...options }) => {
      const both = (result: SeedResult): void => {
        count(result);
        report(result);
      };
      return simulateInWorkers({ ...options, jobs: 1, seedsAtATime: 1, onResult: both });
    });
    await runTrials(
      { ...entrant, bug: undo === null ? (bug?.id ?? null) : null },
      { first, step: 1 },
      { ...limits, runsMax, stopsWhenCaught: true, onError: () => undefined },
    );
    undo?.();
  };
}

/** Replaces one compiled module, which then writes `proof` when a simulator thread loads it. Returns the undo. */
function plant(copy: string, bug: UnseenBug, proof: string): () => void {
  const compile = (text: string): string =>
    transformSync(text, { loader: "ts", target: "node20" }).code.replaceAll('.ts";', '.js";');
  const file = join(copy, bug.file);
  const source = existsSync(file) ? readFileSync(file, "utf8") : "";
  const edited = withBug(source, bug);
  if (edited === null || compile(edited) === compile(source)) {
    throw new Error(`${bug.id} does not apply to this checkout`);
  }
  const module = join(copy, "dist", bug.file.replace(/\.ts$/, ".js"));
  const original = readFileSync(module);
  const proving = `import { writeFileSync as writeProof } from "node:fs";
    import { isMainThread } from "node:worker_threads";
    if (!isMainThread) writeProof(${JSON.stringify(proof)}, "");`;
  writeFileSync(module, compile(edited) + proving);
  return () => writeFileSync(module, original);
}

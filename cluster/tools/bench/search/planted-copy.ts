import { execFileSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { transformSync } from "esbuild";
import { executeSeed } from "../../../run/execute/executor.ts";
import { range, runMany } from "../../../run/execute/run-many.ts";
import type { SeedResult } from "../../../run/execute/sim-summary.ts";
import { findBug, findByName } from "../../../run/planning/find-by-name.ts";
import type { FullRegistries } from "../../../simulation/registry/registry.ts";
import { type UnseenBug, withBug } from "./unseen-bugs.ts";

/** An unseen bug, or a bug of the catalogue, which every build already contains. */
export type SoughtBug = UnseenBug | Pick<UnseenBug, "id" | "subject">;

/** Runs the seeds from `first` onwards until one is invalid. Reports the CPU time since the search started. */
export type Search = (
  task: { subject: string; bug: SoughtBug | null; first: number; runsMax: number },
  onResult: (result: SeedResult, cpuSeconds: number) => void,
) => Promise<void>;

export const seedsPerSearch = 1_000_000;

/** Copies a checkout's build into a temporary folder, and returns the search of that checkout's `scorecard`. */
export async function openSearch(checkout: string): Promise<Search> {
  const copy = mkdtempSync(join(tmpdir(), "whitewater-search-"));
  process.on("exit", () => rmSync(copy, { recursive: true, force: true }));
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(130));
  execFileSync(process.execPath, [join(checkout, "cluster/tools/build/build.mjs"), "--if-stale"]);
  for (const name of ["package.json", "dist", "cluster", "workloads", "nemesis"]) {
    cpSync(join(checkout, name), join(copy, name), { recursive: true });
  }
  symlinkSync(resolve(checkout, "node_modules"), join(copy, "node_modules"));
  const load = (file: string) => import(pathToFileURL(join(copy, file)).href);
  const { bundleThreads } = await load("cluster/tools/build/bundle-threads.mjs");
  const { loadRegistries } = await load("dist/cluster/simulation/registry/registry.js");
  const { chooseEntrants }: typeof import("../../../cli/scorecard/entrants.ts") = await load(
    "dist/cluster/cli/scorecard/entrants.js",
  );
  const { simDriver, threads }: typeof import("../../../simulation/simulator/driver/driver.ts") =
    await load("dist/cluster/simulation/simulator/driver/driver.js");
  const registries: FullRegistries = await loadRegistries();
  const { entrants } = await chooseEntrants(registries, null, true);
  const { signal } = new AbortController();
  const signals = { drainSignal: signal, abortSignal: signal };

  return async ({ subject, bug, first, runsMax }, onResult) => {
    const workload = entrants.find((one) => one.subject === subject)?.workloads[0];
    if (workload === undefined) throw new Error(`${checkout} has no search for ${subject}`);
    const proof = join(copy, "loaded");
    rmSync(proof, { force: true });
    const undo = bug !== null && "file" in bug ? plant(copy, bug, proof) : null;
    await bundleThreads(join(copy, "dist"));
    const found = findByName("system", subject, registries.systems);
    const planted = bug === null || undo !== null ? null : findBug(found, bug.id);
    const run = { ...signals, workload, system: found, bug: planted };
    const before = process.cpuUsage();
    let isCaught = false;
    const report = (result: SeedResult | null): void => {
      if (result === null) return;
      if (undo !== null && !existsSync(proof)) throw new Error(`${bug?.id} was not loaded`);
      isCaught = "verdict" in result && result.verdict === "invalid";
      const cpu = process.cpuUsage(before);
      onResult(result, (cpu.user + cpu.system) / 1e6);
    };
    const seeds = range(first, first + runsMax - 1);
    await runMany(seeds, { until: () => isCaught }, (seed) =>
      executeSeed(simDriver(), { ...run, seed }).then(report),
    );
    // The thread has loaded this search's bug.
    await threads.closeIdle();
    undo?.();
  };
}

/** Replaces one compiled module, which then writes `proof` when a simulator thread loads it. Returns the undo. */
function plant(copy: string, bug: UnseenBug, proof: string): () => void {
  const compile = (text: string): string =>
    transformSync(text, { loader: "ts", target: "node26" }).code.replaceAll('.ts";', '.js";');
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

// Bundles each entry point of the sweep threads into NAME.bundle.js, next to the compiled entry.
//
// Calls across modules look up the function every time. Bundling makes the runs of a sweep 5 percent faster, both the first
// runs and later ones.
import { dirname, join } from "node:path";
import { build } from "esbuild";
import { bundleOptions, specifierOf } from "./bundle-options.mjs";

const entries = ["cluster/simulation/simulator/worker/worker", "cluster/tools/bench/sim.bench"];

/** Throws with the bundler's messages on failure. */
export async function bundleThreads(dist) {
  await Promise.all(entries.map((entry) => bundleThread(dist, entry)));
}

async function bundleThread(dist, entry) {
  const outdir = dirname(join(dist, entry));
  await build({
    ...bundleOptions(dist, outdir, [laterPlugin(outdir)]),
    entryPoints: [join(dist, `${entry}.js`)],
    entryNames: "[name].bundle",
  });
}

/** Lazily loaded modules stay separate files, because bundling them would slow the rest. */
function laterPlugin(outdir) {
  return {
    name: "later",
    setup({ onResolve }) {
      onResolve({ filter: /^\./ }, ({ kind, path, resolveDir }) =>
        kind === "dynamic-import"
          ? { path: specifierOf(join(resolveDir, path), outdir), external: true }
          : undefined,
      );
    },
  };
}

// Bundles the command line into dist/command. A run imports about 1,000 modules, and Node needs a millisecond for each.
import { join } from "node:path";
import { build } from "esbuild";
import { bundleOptions } from "./bundle-options.mjs";

/** Throws with the bundler's messages on failure. */
export async function bundleCommand(dist, checkerDist) {
  const options = bundleOptions(dist, join(dist, "command"));
  // The checker looks for the modules of its threads in its own folder.
  const threads = ["worker.js", "check-file-worker.js"];
  await Promise.all([
    // With splitting, a command loads only the code that it uses.
    build({ ...options, entryPoints: [join(dist, "cluster/cli/main.js")], splitting: true }),
    build({ ...options, entryPoints: threads.map((name) => join(checkerDist, "node", name)) }),
  ]);
}

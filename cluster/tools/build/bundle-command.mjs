// Bundles the command line into dist/command. A run imports about 1,000 modules, and Node needs a millisecond for each.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { bundleOptions } from "./bundle-options.mjs";

/** Throws with the bundler's messages on failure. */
export async function bundleCommand(dist, checkerDist) {
  const options = bundleOptions(dist, join(dist, "command"));
  // The checker looks for the modules of its threads in its own folder.
  const threads = ["worker.js", "check-file-worker.js"];
  const entryPoints = ["main.js", "job-thread.js"].map((name) => join(dist, "cluster/cli", name));
  const parser = "cluster/systems/html-parser.cjs";
  const results = await Promise.all([
    // With splitting, a command loads only the code that it uses.
    build({ ...options, entryPoints, splitting: true, metafile: true }),
    build({ ...options, entryPoints: threads.map((name) => join(checkerDist, "node", name)) }),
    build({
      entryPoints: [join(import.meta.dirname, "../../..", parser)],
      outfile: join(dist, parser),
      bundle: true,
      platform: "node",
      metafile: true,
    }),
  ]);
  const inputs = results.flatMap(({ metafile }) => Object.keys(metafile?.inputs ?? {}));
  writeFileSync(join(dist, "LICENSES.txt"), licensesOf(inputs));
}

/** The licences of the bundled packages require their notices in every copy. */
function licensesOf(files) {
  const packageFolder = /^.*node_modules\/(@[^/]+\/)?[^/]+/;
  const folders = new Set(files.flatMap((file) => packageFolder.exec(file)?.[0] ?? []));
  const notices = [...folders].sort().flatMap((folder) => {
    const name = folder.split("node_modules/").at(-1);
    return readdirSync(folder)
      .filter((file) => /^(licen[cs]e|notice)/i.test(file))
      .map((file) => `${name}\n\n${readFileSync(join(folder, file), "utf8")}`);
  });
  return notices.join("\n\n");
}

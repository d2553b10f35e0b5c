// Compiles the sources to dist/ and checker/dist/ (TypeScript to JavaScript, file by file), and bundles the command line,
// the simulator's threads and the reports' scripts. It does not check types, which `npm run types` does.
//
// `npm ci` and `npm pack` call it through `prepare`. The launcher calls it when a source is newer than the build. `npm test`
// calls it up front, so that parallel tests do not each build.
import { spawnSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { withLock } from "./lock.mjs";

const root = fileURLToPath(new URL("../../..", import.meta.url));
const stamp = join(root, "dist", ".built");
const lock = join(root, ".build", "lock");
const folders = ["checker", "cluster", "workloads", "nemesis", "reports"];
const settings = ["package-lock.json", "tsconfig.json"];
const ignored = new Set(["dist", "node_modules", "runs", "testdata"]);

/** Builds if a source has changed. Commands share one build, because a second one would replace the files that the first is loading. */
export async function buildIfStale() {
  // Tests start hundreds of commands, so their runner names the checkout that it has just built.
  if (process.env.WHITEWATER_BUILT === root || !isStale()) return;
  await withLock(lock, async () => {
    if (isStale()) await build();
  });
}

/** Whether a source file or compiler setting was changed, added or removed after the last build. */
function isStale() {
  const { newestMs, names } = sources();
  try {
    return newestMs > statSync(stamp).mtimeMs || names !== readFileSync(stamp, "utf8");
  } catch (error) {
    // There is no build, or another process is replacing it.
    if (error.code === "ENOENT") return true;
    throw error;
  }
}

/**
 * The files that a build depends on. Folder times are ignored, because any new entry changes them, such as the folder of the
 * first run.
 */
function sources() {
  const names = [...settings];
  const visit = (folder) => {
    for (const entry of readdirSync(join(root, folder), { withFileTypes: true })) {
      if (ignored.has(entry.name) || entry.name.includes(".test.")) continue;
      const name = `${folder}/${entry.name}`;
      if (entry.isDirectory()) visit(name);
      else if (/\.(ts|tsx|mjs|css|json)$/.test(entry.name)) names.push(name);
    }
  };
  for (const folder of folders) visit(folder);
  const newestMs = Math.max(...names.map((name) => statSync(join(root, name)).mtimeMs));
  return { newestMs, names: names.sort().join("\n") };
}

/**
 * Builds everything, and throws with the compiler's output on failure. The old build stays until the new one is complete, so
 * an interrupted build breaks nothing.
 */
async function build() {
  const startedAt = new Date();
  const { names } = sources();
  const workshop = makeWorkshop();
  try {
    const checker = join(workshop, "checker");
    compile("checker/tsconfig.json", checker);
    // The bundles contain the checker's build.
    replace(join(root, "checker", "dist"), checker);

    const dist = join(workshop, "dist");
    compile("cluster/tools/build/tsconfig.build.json", dist);
    // The type declarations for `import { run } from "whitewater"`.
    compile("cluster/tools/build/tsconfig.types.json", dist);
    // The launcher loads this file at every start, so load the bundler only for a build.
    const { bundleThreads } = await import("./bundle-threads.mjs");
    const { bundleCommand } = await import("./bundle-command.mjs");
    const pages = pathToFileURL(join(dist, "reports/html/bundle-page.js"));
    await Promise.all([
      bundleThreads(dist),
      bundleCommand(dist, join(root, "checker", "dist")),
      import(pages).then(({ packPages }) => packPages()),
    ]);
    const built = join(dist, ".built");
    writeFileSync(built, names);
    // Use the start time, so that files edited during the build count as newer.
    utimesSync(built, startedAt, startedAt);
    replace(join(root, "dist"), dist);
  } finally {
    rmSync(workshop, { recursive: true, force: true });
  }
}

/** A new folder next to `dist`, so that a build can be renamed into place. */
function makeWorkshop() {
  const folder = join(root, ".build");
  // Remove leftovers of interrupted builds. Recent ones may still be running in another process.
  const hourAgo = Date.now() - 3_600_000;
  for (const name of readdirSync(folder)) {
    const left = statSync(join(folder, name), { throwIfNoEntry: false });
    if (left !== undefined && left.mtimeMs < hourAgo) {
      rmSync(join(folder, name), { recursive: true, force: true });
    }
  }
  return mkdtempSync(join(folder, "b-"));
}

/** Replaces one folder with another. */
function replace(place, folder) {
  if (existsSync(place)) renameSync(place, `${folder}.old`);
  renameSync(folder, place);
}

function compile(project, outDir) {
  const tsc = join(
    dirname(createRequire(import.meta.url).resolve("typescript/package.json")),
    "bin",
    "tsc",
  );
  // The compiler must not use the loaders of a test runner or the user's shell. It is a short-lived Go program, so it can
  // collect its garbage less often.
  const env = { GOGC: "400", ...process.env, NODE_OPTIONS: "" };
  const args = [tsc, "-p", join(root, project), "--outDir", outDir, "--noCheck"];
  const result = spawnSync(process.execPath, args, { encoding: "utf8", env });
  if (result.status !== 0) throw new Error(`${project}\n${result.stdout}${result.stderr}`);
}

/**
 * npm calls this after installing the checkout's dependencies, and before packing. The first `npx whitewater` also calls it,
 * while npx links the checkout into its cache. A build interrupted there would leave a partial link and break `npx whitewater`
 * permanently, so the launcher builds instead.
 */
async function prepare() {
  if (process.env.npm_command === "exec") return;
  await buildIfStale();
  chmodSync(join(root, "cluster/cli/whitewater.mjs"), 0o755);
  if (existsSync(join(root, ".git"))) {
    spawnSync("git", ["config", "core.hooksPath", ".githooks"], { cwd: root });
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [when] = process.argv.slice(2);
  if (when === "--prepare") await prepare();
  else if (when === "--if-stale") await buildIfStale();
  else await withLock(lock, build);
}

// Runs the tests: `node .ci/tests/run.mjs unit|integration|slow [PATH...]`. A path selects the files that contain it.
// With a path, `unit` includes the end-to-end tests, because they need neither Docker nor a browser.
//
// Loading tap and the sources takes longer than most test files do, so the tests of related folders share a process.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism, getPriority, setPriority } from "node:os";
import { fileURLToPath } from "node:url";
import { Reporter } from "./reporter.mjs";

const folders = [".ci", "checker", "cluster", "nemesis", "reports", "workloads"];
const ignored = new Set(["dist", "node_modules", "runs"]);
/** A process that prints nothing for this long is stuck. One slow test can take an hour on a busy machine. */
const silenceMaxMs = (process.argv[2] === "slow" ? 120 : 15) * 60_000;
/** A file that has this comment gets its own process. */
const isolatedMark = "// Runs in its own process";

/** Unit tests that match the same pattern first share a process. The slowest come first, so that the jobs end together. */
const sharedProcesses = [
  /^cluster\/(cli|simulation\/labs)\//,
  /^cluster\/(systems|run\/custom-code|applications\/(files|init))\//,
  /^checker\/(?!node|mutation)/,
  /^cluster\/(run|campaign|simulation\/(simulator|built-in)|tools\/bench)\//,
  /^(nemesis|workloads|reports)\//,
  /^cluster\//,
  /./,
];
/** The same for the end-to-end tests in real time. */
const e2eProcesses = [
  /^cluster\/(cli\/commands\/(run|running-nodes|start)\.|simulation\/labs\/)/,
  /^cluster\/cli\//,
  /./,
];
/** The same for the tests in Docker. */
const dockerProcesses = [/^cluster\/drivers\//, /./];
/** The same for the end-to-end tests in virtual time. */
const simulatedProcesses = [
  /^cluster\/applications\/explore\//,
  /^cluster\/(cli|campaign\/diagnose)\//,
  /^cluster\/(simulation\/simulator|campaign)\//,
  /./,
];
/** Tests run most code only briefly, and all cores are busy, so V8's background threads cost more than they save. */
const v8Flags = [
  "--min-semi-space-size=32",
  "--max-semi-space-size=32",
  "--initial-old-space-size=512",
  "--single-threaded-gc",
  "--no-flush-bytecode",
];

function findTests(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory()) return ignored.has(entry.name) ? [] : findTests(path);
    return /\.test\.(ts|mjs)$/.test(path) ? [path] : [];
  });
}

function suiteOf(file) {
  if (file.includes(".slow.")) return "slow";
  return /\.(docker|browser|e2e)\./.test(file) ? "integration" : "unit";
}

function isSelected(file) {
  if (paths.length === 0) return suiteOf(file) === suite;
  const isInSuite = suiteOf(file) === suite || (suite === "unit" && file.endsWith(".e2e.test.ts"));
  return isInSuite && paths.some((path) => file.includes(path));
}

/** Such a file only computes, so it can use the CPU time that tests in real time leave. */
function isSimulated(file) {
  return file.endsWith(".sim.e2e.test.ts");
}

/** Files with the same key share a process. The key depends only on the file, so a failure can be reproduced. */
function batchKey(file) {
  if (file.endsWith(".browser.test.ts")) return "browser";
  if (readFileSync(file, "utf8").includes(isolatedMark)) return file;
  const matches = (pattern) => pattern.test(file);
  if (isSimulated(file)) return simulatedProcesses.find(matches);
  if (file.endsWith(".e2e.test.ts")) return e2eProcesses.find(matches);
  if (file.endsWith(".docker.test.ts")) return dockerProcesses.find(matches);
  return suiteOf(file) === "unit" ? sharedProcesses.find(matches) : file;
}

function batchesOf(files) {
  // Tests of the command line that run alone are slow, so they must not start last.
  const slow = files.filter((file) => file.startsWith("cluster/cli/"));
  const keys = [
    ...e2eProcesses.slice(0, 2),
    ...dockerProcesses,
    ...sharedProcesses,
    ...simulatedProcesses,
    ...slow,
    "browser",
  ];
  const batches = new Map(keys.map((key) => [key, []]));
  for (const file of files) {
    const key = batchKey(file);
    batches.set(key, [...(batches.get(key) ?? []), file]);
  }
  return [...batches.values()].filter((batch) => batch.length > 0);
}

async function runBatch(files, reporter, isInBackground) {
  const flags = ["--import=./.ci/typescript.mjs", "--conditions=porcupine-source"];
  const args = [...flags, ...v8Flags, ".ci/tests/batch.mjs", ...files];
  const child = spawn(process.execPath, args, {
    stdio: ["ignore", "pipe", "inherit"],
    // Each file has its own timeout, and `removeFixtures` replaces tap's removal.
    env: { ...process.env, TAP_TIMEOUT: "0", TAP_SAVE_FIXTURE: "1" },
  });
  if (isInBackground) setPriority(child.pid, Math.min(19, getPriority() + 10));
  const watchdog = setTimeout(() => child.kill("SIGKILL"), silenceMaxMs);
  child.stdout.on("data", () => watchdog.refresh());
  const exit = once(child, "exit").then(([code, signal]) => signal ?? code);
  await reporter.read(files, child.stdout, exit);
  clearTimeout(watchdog);
  removeFixtures(files);
}

async function runAll(files, reporter, { jobs, isInBackground = false }) {
  const queue = batchesOf(files);
  await Promise.all(
    Array.from({ length: jobs }, async () => {
      while (queue.length > 0) await runBatch(queue.shift(), reporter, isInBackground);
    }),
  );
}

/** tap would remove a test's folder as soon as the test ends, and fail the test if a late log line arrived meanwhile. */
function removeFixtures(files) {
  const folder = ".tap/fixtures";
  const prefixes = files.map((file) => `.ci-tests-batch.mjs-${file.replace(/[^\w.-]+/g, "-")}`);
  for (const name of existsSync(folder) ? readdirSync(folder) : []) {
    if (!prefixes.some((prefix) => name.startsWith(prefix))) continue;
    rmSync(`${folder}/${name}`, { recursive: true, force: true, maxRetries: 5 });
  }
}

process.chdir(fileURLToPath(new URL("../..", import.meta.url)));
const [suite, ...paths] = process.argv.slice(2);
const files = folders.flatMap(findTests).filter(isSelected).sort();
if (files.length === 0) {
  process.stderr.write(`error: no ${suite} tests in ${paths.join(", ") || "the project"}\n`);
  process.exit(64);
}

if (suite !== "slow") {
  // Every Node process would parse these certificates as it starts, and only slow tests download packages.
  delete process.env.NODE_EXTRA_CA_CERTS;
  // These tests compare messages and expect short runs to be vacuous, whatever else the machine does.
  process.env.WHITEWATER_IGNORE_OVERLOAD = "1";
  // `pretest` has built the sources.
  process.env.WHITEWATER_BUILT = `${process.cwd()}/`;
  // Go's linker spends much of its time on data for debuggers. Stack traces do not need it.
  process.env.GOFLAGS ??= "-ldflags=-w";
}

// The tests' applications name no real server, so they may also run on a machine that cannot isolate them.
process.env.WHITEWATER_ALLOW_UNISOLATED = "1";

const reporter = new Reporter((line) => process.stdout.write(`${line}\n`));
// Many tests start threads or processes, so a job can use two cores. Others wait, so even two cores need a third job.
const jobs = { unit: Math.max(3, availableParallelism() >> 1), integration: 3, slow: 2 }[suite];
const isInBackground = (file) => suite === "integration" && isSimulated(file);
await Promise.all([
  runAll(
    files.filter((file) => !isInBackground(file)),
    reporter,
    { jobs },
  ),
  runAll(files.filter(isInBackground), reporter, { jobs: 2, isInBackground: true }),
]);
process.exitCode = reporter.finish() ? 0 : 1;
// The installation is the last slow test. It runs alone, because it packs the checkout.
if (suite === "slow" && paths.length === 0 && process.exitCode === 0) {
  const install = fileURLToPath(new URL("../install", import.meta.url));
  const { status } = spawnSync(install, ["--interrupted"], { stdio: "inherit" });
  process.exitCode = status ?? 1;
}

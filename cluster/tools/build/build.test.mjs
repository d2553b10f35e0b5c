// Runs the real build script in a tiny checkout, whose compiler only logs its calls.
import { cpSync, existsSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import t from "tap";

const tsc = `const fs = require("node:fs");
if (fs.existsSync("broken")) process.exit(1);
if (fs.existsSync("interrupt")) process.kill(process.ppid, "SIGINT");
const folder = process.argv[5] + "/reports/html";
fs.mkdirSync(folder, { recursive: true });
fs.writeFileSync(folder + "/bundle-page.js", "exports.packPages = () => {};");
if (process.argv[5].endsWith("checker")) fs.appendFileSync("log", "built\\n");`;

function makeCheckout(t) {
  const cwd = t.testdir({
    ...{ "package.json": "{}", "package-lock.json": "", "tsconfig.json": "" },
    ...{ checker: {}, workloads: {}, nemesis: {}, reports: {}, ".build": {} },
    node_modules: { typescript: { "package.json": "{}", bin: { tsc } } },
    cluster: {
      tools: {
        build: {
          "bundle-threads.mjs": "export function bundleThreads() {}",
          "bundle-command.mjs": "export function bundleCommand() {}",
        },
      },
    },
  });
  const path = (name) => join(cwd, name);
  for (const name of ["build.mjs", "lock.mjs"])
    cpSync(new URL(name, import.meta.url), path(`cluster/tools/build/${name}`));
  return { path, build: () => execa({ cwd })`node cluster/tools/build/build.mjs --if-stale` };
}

t.test("commands that start together share one build, and wait for it", async (t) => {
  const { path, build } = makeCheckout(t);
  const isBuilt = () => build().then(() => existsSync(path("dist/.built")));

  t.same(await Promise.all([isBuilt(), isBuilt()]), [true, true]);
  t.equal(readFileSync(path("log"), "utf8"), "built\n");
});

t.test("an old lock, a failure and an interruption do not block the next build", async (t) => {
  const { path, build } = makeCheckout(t);
  writeFileSync(path(".build/lock"), String(process.pid));
  utimesSync(path(".build/lock"), 0, 0);

  for (const trouble of ["broken", "interrupt"]) {
    writeFileSync(path(trouble), "");
    await t.rejects(build());
    t.equal(existsSync(path(".build/lock")), trouble === "interrupt");
    rmSync(path(trouble));
  }
  await build();

  t.ok(existsSync(path("dist/.built")));
});

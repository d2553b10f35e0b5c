// Runs in its own process: the records of deleted folders are removed once per process.
import { appendFileSync, cpSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import t from "tap";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { readSystem } from "../systems/read-system.ts";
import { systemFromFile } from "../systems/system-from-file.ts";
import { runCli } from "../tools/testing/cli.ts";
import { reviewRun } from "./review-run.ts";

const root = t.testdir({
  "base.yaml": `image: store\nport: 80\nmodel: register\ncommand: serve --id \${node}\nlocal: node store.mjs\n`,
  "store.yaml": `extends: base.yaml\noperations:\n  read: { http: "GET /\${key}", value: "\${body}" }\n  write: { http: PUT /k }\n`,
  "store.mjs": "",
});
const state = join(root, "state");
process.env["XDG_STATE_HOME"] = state;
const { models } = await loadRegistries();

/** A folder with the inputs that a run of the store writes. */
async function writeRun(name: string): Promise<string> {
  const runDir = join(root, name);
  mkdirSync(runDir);
  writeFileSync(join(runDir, "result.json"), "{}");
  const system = systemFromFile(readSystem(join(root, "store.yaml"), models));
  await system.source?.keepFiles(runDir, undefined);
  return runDir;
}

function copyOf(runDir: string, name: string): string {
  cpSync(runDir, join(root, name), { recursive: true });
  return join(root, name);
}

async function warningOf(runDir: string, response = true): Promise<string> {
  let warning = "";
  await reviewRun(runDir, { warn: (text) => (warning += text), ask: async () => response });
  return warning;
}

const stale = join(state, "whitewater", "trusted-runs", "stale");
mkdirSync(join(stale, ".."), { recursive: true });
writeFileSync(stale, JSON.stringify({ folder: join(root, "deleted") }));
const own = await writeRun("own");

t.test("a folder that was written here runs without a warning until it changes", async (t) => {
  t.notOk(
    readdirSync(join(stale, "..")).includes("stale"),
    "records of deleted folders are removed",
  );
  const changed = await writeRun("changed");
  t.equal(await warningOf(changed), "");
  appendFileSync(join(changed, "system", "store.mjs"), "// changed");
  t.match(await warningOf(changed), "was not written on this machine");
});

t.test("a folder from elsewhere shows its commands, including inherited ones", async (t) => {
  const copy = copyOf(own, "copy");
  await t.rejects(reviewRun(copy, { warn: () => {} }), { message: /pass --trust/ });
  await t.rejects(warningOf(copy, false), { name: "InputError" });
  const warning = await warningOf(copy);
  t.match(warning, "\n  local: node store.mjs\n");
  t.match(warning, `\n  operations.read.value: \${body}\n`);
  t.notMatch(warning, "PUT /k");
  t.equal(await warningOf(copy), "", "a confirmation is remembered");
  rmSync(copy, { recursive: true });
});

t.test("run asks on a terminal, and needs --trust without one", async (t) => {
  // The run itself stops at the empty result.json, which shows that the review let it pass.
  const passed = /result\.json/;
  const copy = copyOf(own, "from-elsewhere");
  const [piped, trusted] = await Promise.all([
    runCli("run", copy, "-q"),
    runCli("run", copy, "--trust"),
  ]);
  t.match(piped.stderr, "local: node store.mjs");
  t.match(piped, { code: 64, stderr: /pass --trust/ });
  t.notMatch(piped.stderr, passed);
  t.notMatch(trusted.stderr, "warning");
  t.match(trusted.stderr, passed);

  if (process.platform !== "linux") return;
  const onTerminal = (input: string) =>
    execa("script", ["-qec", 'env -u NODE_OPTIONS node "$CLI" run "$RUN"', "/dev/null"], {
      env: { CLI: fileURLToPath(new URL("whitewater.mjs", import.meta.url)), RUN: copy },
      input,
      reject: false,
    });
  const declined = await onTerminal("n\n");
  t.match(declined, { exitCode: 64, stdout: /Run them\? \[y\/N\].*did not confirm/s });
  t.notMatch(declined.stdout, passed);
  t.match((await onTerminal("y\n")).stdout, passed);
});

t.test("a foreign run's schedule is reviewed if it has a custom fault", async (t) => {
  const runWith = (fault: string) => ({
    "result.json": "{}",
    "system.yaml": "command: serve",
    "schedule.yaml": `script: [{ fault: ${fault} }]`,
  });
  const folder = t.testdir({ custom: runWith("./own.mjs"), plain: runWith("kill") });
  const review = async (name: string, run: string) => {
    const warnings: string[] = [];
    const warn = (text: string) => void warnings.push(text);
    await reviewRun(name, { warn }, join(folder, run, "schedule.yaml")).catch(() => {});
    return warnings;
  };

  t.match(await review("quickstart", "custom"), ["fault: ./own.mjs"]);
  t.same(await review("quickstart", "plain"), []);
  t.equal((await review(join(folder, "custom"), "custom")).length, 1);
});

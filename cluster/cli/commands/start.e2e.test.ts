import { readFileSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import t, { type Test } from "tap";
import { processDriver } from "../../drivers/process/process-driver.ts";
import { gatedStore, gatedSystem } from "../../systems/testing/gated-store.ts";
import { startCli } from "../../tools/testing/cli.ts";
import { readyContract } from "../../tools/testing/ready-contract.ts";
import { callCliIn } from "../testing/call-cli.ts";

// How a system starts, and fails to start, with local processes as nodes.

const flags = ["system.yaml", "--driver", "process", "--out", "out"];
const runFlags = [...flags, "--nemesis", "none", "--duration", "1s"];

function writeSystem(t: Test, more: string, env = ""): string {
  const local = `local: node store.cjs \${address}\nenv: { GATE: gate, STORE_PASSWORD: correct-horse${env} }\n`;
  return t.testdir({ "store.cjs": gatedStore, "system.yaml": gatedSystem + local + more });
}

t.test("a log probe follows the current start of a process", async (t) => {
  const folder = writeSystem(t, "ready: { log: is ready }");
  const gate = join(folder, "gate");
  await readyContract(t, processDriver(), join(folder, "system.yaml"), (isOpen) =>
    isOpen ? writeFile(gate, "") : rm(gate),
  );
});

t.test("try waits for the probe, prints the output with --verbose, and saves it", async (t) => {
  const folder = writeSystem(t, "ready: { log: is ready }");
  const { until, ended } = startCli(["try", ...flags, "--verbose"], folder);
  await until(/n1 \| listening/);
  await writeFile(join(folder, "gate"), "");
  const { code, stdout, stderr } = await ended;
  t.equal(code, 0, stderr);
  t.match(stderr, /\] n1 \| starting with \*\*\*\n.*n1 \| is ready\n.*\] n1 is ready\n/s);
  t.match(stdout, /\nlogs {4}out\/logs\n/);
  t.match(
    readFileSync(join(folder, "out/logs/n1.log"), "utf8"),
    /with \*\*\*\nlistening\nis ready/,
  );
});

t.test("a probe that never passes names timeouts.start and the logs", async (t) => {
  const folder = writeSystem(t, "ready: { log: is ready }\ntimeouts: { start: 1ms }");
  const { code, stderr } = await callCliIn(folder, "run", ...runFlags);
  t.equal(code, 69);
  t.match(
    stderr,
    /system.yaml:11:1: ready: .*\n {2}n1: no line .*\n.*raise timeouts.start \(now 1ms\).\nlogs {4}out\/logs\n$/,
  );
});

t.test("Ctrl-C during the preflight check is an interruption", async (t) => {
  for (const args of [
    ["try", ...flags],
    ["run", ...runFlags, "--json"],
  ]) {
    const folder = writeSystem(t, "", ", HANG: 1");
    const { child, until, ended } = startCli([...args, "--verbose"], folder);
    await until(/ignoring a write/);
    child.kill("SIGINT");
    const { code, stdout, stderr } = await ended;
    t.equal(code, 130, stderr);
    t.match(stderr, /\nerror: interrupted during the preflight check\nlogs {4}out\/logs\n$/);
    t.notMatch(stdout, "n1 |");
  }
});

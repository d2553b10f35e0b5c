import { spawn } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import t from "tap";
import type { BootOptions } from "../../interfaces/control.ts";
import { contractNodeOptions, controlContract } from "../../tools/testing/control-contract.ts";
import { capabilities } from "../real-control.ts";
import { processDriver } from "./process-driver.ts";

const options: BootOptions = {
  run: "contract",
  systemName: "echo",
  deployment: {
    kind: "program",
    programFile: fileURLToPath(new URL("../../tools/testing/echo.ts", import.meta.url)),
  },
  options: contractNodeOptions,
  nodes: ["n1", "n2", "n3"],
  needs: capabilities,
  originNs: Number(process.hrtime.bigint()),
  seed: 1,
  onProgress: () => undefined,
  signal: new AbortController().signal,
};
/** One node without a proxy for its clients, where the size of the cluster does not matter. */
const minimal: BootOptions = { ...options, nodes: ["n1"], needs: new Set() };
const withoutProc = existsSync("/proc/self/stat") ? false : "needs /proc";

t.test("the process driver satisfies the contract of Control", (t) =>
  controlContract(t, { oneWay: "frames" }, () => processDriver().boot(options)),
);

/** Folders of runs whose orchestrator is `pid`. */
function workspacesOf(pid: number | undefined): readonly string[] {
  return readdirSync(tmpdir())
    .filter((name) => name.startsWith("whitewater-process-"))
    .map((name) => join(tmpdir(), name))
    .filter((folder) => {
      const owner = join(folder, "owner.json");
      return existsSync(owner) && JSON.parse(readFileSync(owner, "utf8")).pid === pid;
    });
}

/** Processes whose parent is `pid`; zombies count as gone. */
function childrenOf(pid: number | undefined): readonly number[] {
  return readdirSync("/proc")
    .map(Number)
    .filter((each) => each > 0 && statOf(each)[1] === String(pid));
}

function isAlive(pid: number): boolean {
  const [state] = statOf(pid);
  return state !== undefined && state !== "Z";
}

/** The process's state, parent and later stat fields; empty if there is no such process. */
function statOf(pid: number): readonly string[] {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    return stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  } catch {
    return [];
  }
}

async function until(holds: () => boolean): Promise<void> {
  const startedAtMs = performance.now();
  while (!holds()) {
    if (performance.now() - startedAtMs > 20_000) throw new Error("did not happen in 20 s");
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

t.test(
  "no process outlives a killed orchestrator, and the next start removes its folder",
  {
    skip: withoutProc,
  },
  async (t) => {
    const script = fileURLToPath(new URL("../../tools/testing/orchestrator.ts", import.meta.url));
    const orchestrator = spawn(process.execPath, [...process.execArgv, script], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    t.teardown(() => orchestrator.kill("SIGKILL"));
    await new Promise((resolve) => orchestrator.stdout?.once("data", resolve));
    const living = await processDriver().boot(minimal);
    t.teardown(() => living.down());
    const children = childrenOf(orchestrator.pid);
    t.ok(children.length >= 5, `nodes and proxies: ${children}`);
    t.equal(workspacesOf(orchestrator.pid).length, 1, "a start leaves the living alone");

    orchestrator.kill("SIGKILL");
    await until(() => !children.some(isAlive));

    const next = await processDriver().boot(minimal);
    t.teardown(() => next.down());
    t.same(workspacesOf(orchestrator.pid), []);
    t.equal(workspacesOf(process.pid).length, 2, "the folders of the living stay");
  },
);

t.test(
  "down removes every process and the folder, a frozen node included",
  {
    skip: withoutProc,
  },
  async (t) => {
    const childrenBefore = childrenOf(process.pid);
    const foldersBefore = workspacesOf(process.pid);
    const cluster = await processDriver().boot(options);
    await new Promise((resolve) => cluster.control.pause("n1", resolve));
    const created = childrenOf(process.pid).filter((pid) => !childrenBefore.includes(pid));
    t.equal(created.length, 5, "three nodes and two proxies");

    await cluster.down();

    t.notOk(created.some(isAlive));
    t.same(workspacesOf(process.pid), foldersBefore);
  },
);

t.test("an interrupted boot leaves nothing behind, and reports the interruption", async (t) => {
  const foldersBefore = workspacesOf(process.pid);
  const signal = AbortSignal.abort();

  await t.rejects(processDriver().boot({ ...options, signal }), { code: "E_INTERRUPTED" });

  t.same(workspacesOf(process.pid), foldersBefore);
});

t.test("an unwritable folder is an environment error", async (t) => {
  const { TMPDIR } = process.env;
  const file = join(t.testdir({ file: "not a folder" }), "file");
  process.env["TMPDIR"] = file;
  t.teardown(() => {
    if (TMPDIR === undefined) delete process.env["TMPDIR"];
    else process.env["TMPDIR"] = TMPDIR;
  });

  // If the boot succeeds by mistake, its nodes must not outlive the test.
  const booting = processDriver()
    .boot(options)
    .then((cluster) => cluster.down());
  await t.rejects(booting, { code: "E_DISK", message: file });
});

t.test("clients reach nodes directly when the schedule loses no messages", async (t) => {
  const cluster = await processDriver().boot(minimal);
  t.teardown(() => cluster.down());
  const loss = { requestsPermille: 1, repliesPermille: 0 };

  t.equal(cluster.provenance["clients"], "127.0.0.1");
  const error = await new Promise((resolve) => cluster.control.loseMessages("n1", loss, resolve));
  t.match(error, { message: /proxy is not running/ });
});

t.test("a listener hears of a restart and of the new process's first line", async (t) => {
  const cluster = await processDriver().boot({ ...minimal, followsLogs: true });
  t.teardown(() => cluster.down());
  const { kill, start, listen } = cluster.control;
  await new Promise((resolve) => kill("n1", resolve));
  const heard: string[] = [];
  listen?.({
    onStart: (node) => heard.push(`start ${node}`),
    onLog: (node, line) => heard.push(`${node}: ${line.split(" ")[1]}`),
  });
  await new Promise((resolve) => start("n1", () => start("n1", resolve)));
  await until(() => heard.length > 1);
  t.same(heard, ["start n1", "n1: started"]);
});

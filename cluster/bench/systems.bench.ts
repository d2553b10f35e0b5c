import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { models } from "porcupine-ts";
import { createGenerator } from "../../workloads/clients/generator.ts";
import { createInterpreter } from "../../workloads/clients/interpreter.ts";
import { createRecorder } from "../../workloads/clients/recorder.ts";
import { createHostClock } from "../interfaces/host-clock.ts";
import { projectRoot } from "../interfaces/project.ts";
import { createRng } from "../interfaces/rng.ts";
import { openJournalFile } from "../run/lifecycle/journal-file.ts";
import { readSystem } from "../systems/read-system.ts";
import { systemSubject } from "../systems/system-subject.ts";
import { median } from "../testing/raft-kv-cluster.ts";

// Measures the throughput of a system file's clients against a store that responds immediately, from the generator to the
// history on disk. On a busy machine, this process's CPU time is more meaningful than the rate.

const clients = 32;
const operationsEach = 10_000;
const rounds = 5;
const folder = mkdtempSync(join(tmpdir(), "whitewater-bench-"));
const server = fork(join(projectRoot, "cluster/bench/stub-server/server.mjs"), { execArgv: [] });
const [port] = (await once(server, "message")) as [number];
const ways = [
  { name: "requests over HTTP", ...openSystem("http"), wanted: 5000 },
  { name: "client programs", ...openSystem("program"), wanted: 2000 },
];
for (const { name, run, end, wanted } of ways) {
  // Warm up: programs start, and code is compiled.
  await run(2 * operationsEach);
  const measured: Awaited<ReturnType<typeof run>>[] = [];
  for (let round = 0; round < rounds; round++) measured.push(await run(operationsEach));
  end();
  const perSecond = median(measured.map((one) => one.perSecond));
  const microseconds = median(measured.map((one) => one.microseconds));
  console.log(
    `${name}: ${perSecond.toFixed(0)} operations/s with ${clients} clients (at least ${wanted}), ` +
      `${microseconds.toFixed(0)} us of client CPU time per operation`,
  );
}
server.disconnect();
rmSync(folder, { recursive: true });

/** The returned `run` ends soon after the given number of operations. */
function openSystem(name: string) {
  const file = join(projectRoot, `cluster/bench/stub-server/${name}.yaml`);
  const system = readSystem(file, new Map(Object.entries(models)));
  const subject = systemSubject(system);
  const clock = createHostClock(Number(process.hrtime.bigint()));
  const requester = { request: () => undefined };
  const env = { clock, requester, addresses: { n1: { host: "127.0.0.1", port } } };
  const { model } = system;
  const header = { whitewater: 1, run: "bench", seed: 1, subject: name, model } as const;
  const journal = openJournalFile(join(folder, `${name}.jsonl`), header);
  const onFailure = (error: Error): never => {
    throw error;
  };
  const { record } = createRecorder({ clock, originNs: 0, journal, onFailure });

  async function run(operationCount: number) {
    let count = 0;
    const operations = ["read", "write"].map((f) => ({ f, weight: 1 }));
    const interpreter = createInterpreter({
      workload: {
        clients,
        clientsMax: clients,
        durationMs: 600_000,
        timeoutMs: 10_000,
        route: "pinned",
        operations,
      },
      generator: createGenerator(
        {
          keys: { count: 6, choose: "zipf", rotateAfterOps: 300 },
          operations,
        },
        model,
        createRng(1),
      ),
      clock,
      originNs: 0,
      rng: createRng(2),
      openClient: (process, thread, timeoutMs) => {
        const context = { env, nodes: ["n1"], process, thread, timeoutMs, seed: "bench" };
        return subject.openClient(model, { ...context, route: "pinned" });
      },
      record: (line) => {
        record(line);
        if (line.type === "ok") count += 1;
        if (count === operationCount) interpreter.stop();
      },
    });
    const [startMs, startUsage] = [performance.now(), process.cpuUsage()];
    await new Promise<void>((resolve) => interpreter.start(resolve));
    const { user, system } = process.cpuUsage(startUsage);
    const { ok } = interpreter.counts();
    interpreter.close();
    return {
      perSecond: (ok * 1000) / (performance.now() - startMs),
      microseconds: (user + system) / ok,
    };
  }

  const end = (): void => {
    subject.endClients?.(env);
    journal.close();
  };
  return { run, end };
}

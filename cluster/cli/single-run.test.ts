import { join } from "node:path";
import type { Op } from "porcupine-ts";
import t, { type Test } from "tap";
import { runOutcome } from "../../reports/outcome.ts";
import { newLine } from "../../workloads/src/clients/recorder.ts";
import type { Driver } from "../interfaces/control.ts";
import { ClusterError } from "../interfaces/errors.ts";
import { openJournalFile } from "../run/lifecycle/saved/journal-file.ts";
import { executeSingleRun, prepareSingleRun } from "./single-run.ts";

/** A run whose disk fills up after one read with this outcome. */
async function runUntilFull(t: Test, type: Op["type"], outcome: object) {
  const boot: Driver["boot"] = ({ runDir = "", run, seed }) => {
    const header = { whitewater: 1, run, seed, subject: "raft-kv", model: "versioned-kv" } as const;
    const journal = openJournalFile(join(runDir, "history.jsonl"), header);
    const lines = [newLine(0, "invoke", "get", "k"), newLine(0, type, "get", "k", outcome)];
    for (const [index, line] of lines.entries())
      journal.append({ ...line, index, time: index } as Op);
    journal.close();
    return Promise.reject(new ClusterError("E_DISK", "ENOSPC: no space left on device"));
  };
  const flags = { driver: "sim", out: t.testdir() };
  const { signal } = new AbortController();
  const watcher = {
    drainSignal: signal,
    abortSignal: signal,
    onProgress: () => {},
    onNote: () => {},
  };
  const request = await prepareSingleRun("sim-default", flags, watcher);
  const driver: Driver = {
    supports: () => true,
    name: "process",
    capabilities: new Set(),
    boot,
    unavailable: async () => null,
  };
  return (await executeSingleRun({ ...request, driver }, flags)).result;
}

t.test("a violation that was recorded before the disk filled up exits with 1", async (t) => {
  const result = await runUntilFull(t, "ok", { value: { value: "ghost", version: 1 } });
  t.match(result, { verdict: "invalid", environment: [/ENOSPC/] });
  t.equal(runOutcome(result), "invalid");
});

t.test("without a violation, the full disk is the result", async (t) => {
  await t.rejects(runUntilFull(t, "fail", { error: "ErrNoKey" }), { code: "E_DISK" });
});

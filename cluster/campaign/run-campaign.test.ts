import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import type { Op } from "porcupine-ts";
import t from "tap";
import { readRunLog } from "../../reports/campaign/files/run-log.ts";
import { nemesisLine, newLine } from "../../workloads/src/clients/recorder.ts";
import type { Driver } from "../interfaces/control.ts";
import { ClusterError } from "../interfaces/errors.ts";
import type { SimSummary } from "../run/execute/sim-summary.ts";
import { openJournalFile } from "../run/lifecycle/saved/journal-file.ts";
import type { Simulator } from "../run/run-request.ts";
import { openFolder } from "./open-folder.ts";
import { runCampaign } from "./run-campaign.ts";
import {
  campaignOf,
  fake,
  found,
  registries,
  summaryOf,
  unknown,
  valid,
} from "./testing/fake-runs.ts";

t.test("a run is retried once after an environment failure, which is not a finding", async (t) => {
  const gone = (): Promise<never> => Promise.reject(new ClusterError("E_DISK", "no room is left"));
  const executed: number[] = [];
  const drive: Simulator["drive"] = ({ runDir }) => {
    mkdirSync(join(runDir, "logs"), { recursive: true });
    writeFileSync(join(runDir, "logs/n1.log"), `attempt ${executed.length}`);
    return gone();
  };
  const driver: Simulator = {
    ...fake,
    drive,
    // The first seed always fails, after it has written logs.
    simulate: ({ seed }) => {
      executed.push(seed);
      if (seed === 1) return Promise.resolve(unknown);
      return executed.join() === "1,1,2,2" ? Promise.resolve(valid) : gone();
    },
  };
  const folder = t.testdir({ runs: {} });
  const signal = new AbortController().signal;
  const ignore = (): void => undefined;

  const { result } = await runCampaign({
    ...{
      campaign: campaignOf("seeds: [1, 2]"),
      folder,
      before: null,
      notes: {},
      driver,
      registries,
    },
    ...{
      flags: {},
      jobs: 1,
      budgetMs: Number.POSITIVE_INFINITY,
      drainSignal: signal,
      abortSignal: signal,
    },
    ...{ onNote: ignore, onProgress: ignore, onError: ignore },
  });

  t.same(executed, [1, 1, 2, 2]);
  t.match(result.runs, [
    { seed: 1, verdict: "unknown", environment: "no room is left", failedBefore: /no room/ },
    { seed: 2, verdict: /^valid$/, failedBefore: "no room is left" },
  ]);
  t.notOk(result.runs[1]?.environment);
  const [kept = ""] = readdirSync(join(folder, "runs"));
  t.equal(
    readFileSync(join(folder, "runs", kept, "first-attempt-logs/n1.log"), "utf8"),
    "attempt 1",
  );
  t.match(readFileSync(join(folder, "junit.xml"), "utf8"), /failures="0"/);
});

t.test("a run without a folder keeps its claims and the code of its reason", async (t) => {
  const claim = { id: "fault/kill", text: "kill faults", need: "required", source: "" } as const;
  const claims = [{ ...claim, status: "untested", code: "no-effect", reason: "no kill" }] as const;
  const { details } = summaryOf("vacuous");
  const summary = { details: { ...details, judged: { ...details?.judged, claims } } };
  const simulate = () => Promise.resolve(summary as unknown as SimSummary);
  const drive = () => Promise.reject(new ClusterError("E_DISK", "no room is left"));
  const folder = t.testdir({ runs: {} });
  const signal = new AbortController().signal;
  const ignore = (): void => undefined;

  await runCampaign({
    ...{ campaign: campaignOf("seeds: [1, 2]"), folder, before: null, notes: {}, registries },
    ...{ driver: { ...fake, drive, simulate }, flags: {}, jobs: 1 },
    ...{ budgetMs: Number.POSITIVE_INFINITY, drainSignal: signal, abortSignal: signal },
    ...{ onNote: ignore, onProgress: ignore, onError: ignore },
  });

  const ids = { required: ["fault/kill"] };
  const words = { "fault/kill": { text: "kill faults", reason: "no kill" } };
  t.same(
    (await readRunLog(folder)).map((run) => [run.runDir, run.reasonCode, run.claims]),
    [
      [null, "no-effect", { ids, words }],
      [null, "no-effect", { ids }],
    ],
  );
});

t.test("a finding is reported even if the disk is too full for its files", async (t) => {
  const full = new ClusterError("E_DISK", "cannot write: ENOSPC: no space left on device");
  const drive: Simulator["drive"] = ({ runDir }) => {
    writeFileSync(join(runDir, "history.jsonl"), "half of it");
    return Promise.reject(full);
  };
  const simulate = () => Promise.resolve(found);
  const folder = t.testdir({ runs: {} });
  const signal = new AbortController().signal;
  const ignore = (): void => undefined;
  const errors: unknown[] = [];

  const { result } = await runCampaign({
    ...{ campaign: campaignOf("seeds: [1, 2]"), folder, before: null, notes: {}, registries },
    driver: { ...fake, drive, simulate },
    ...{
      flags: {},
      jobs: 1,
      budgetMs: Number.POSITIVE_INFINITY,
      drainSignal: signal,
      abortSignal: signal,
    },
    ...{ onNote: ignore, onProgress: ignore, onError: (error) => errors.push(error) },
  });

  const told = { verdict: "invalid", runDir: null, environment: /ENOSPC/ };
  t.match(result.runs, [told, told]);
  t.match(errors, [full, full]);
  t.same(readdirSync(join(folder, "runs")), [], "the room is for the campaign");
});

for (const jobs of [1, 2])
  t.test(`jobs: ${jobs} reruns a starved run alone, before the next run`, async (t) => {
    const executed: string[] = [];
    let going = 0;
    /** Simulates a node that is starved of CPU while another run is in progress. */
    const drive: Simulator["drive"] = async ({ runDir, seed }) => {
      going++;
      await setImmediate();
      const isDisturbed = executed.length < jobs;
      executed.push(`${seed} ${isDisturbed ? "beside another one" : `alone: ${going === 1}`}`);
      const stall = { ...nemesisLine("stall", { ms: 900 }), index: 0, time: 1 } as never;
      writeFileSync(join(runDir, "history.jsonl"), isDisturbed ? `${JSON.stringify(stall)}\n` : "");
      going--;
      const verdict = isDisturbed ? "unknown" : "valid";
      return {
        load: {
          ...{ records: [], nodes: ["n1"], schedule: "", droppedArrivals: 0, exits: [] },
          ops: isDisturbed ? [stall] : [],
          shortage: { stealPercent: 0, lagMs: 3, stalledPercent: 4 },
          machine: {},
        },
        ...{ provenance: {}, durationMs: 1 },
        checks: [
          { checker: "recovery", verdict, summary: "missed", anomalies: [], stats: {}, tookMs: 1 },
        ],
      };
    };
    const simulate = () => Promise.resolve(unknown);
    const folder = t.testdir({ runs: {} });
    const signal = new AbortController().signal;
    const ignore = (): void => undefined;

    const { result } = await runCampaign({
      ...{ campaign: campaignOf("seeds: 1..3"), folder, before: null, notes: {}, registries },
      driver: { ...fake, drive, simulate },
      ...{
        flags: {},
        jobs,
        budgetMs: Number.POSITIVE_INFINITY,
        drainSignal: signal,
        abortSignal: signal,
      },
      ...{ onNote: ignore, onProgress: ignore, onError: (error) => t.fail(String(error)) },
    });

    t.same(
      executed.slice(jobs, 2 * jobs).sort(),
      ["1 alone: true", "2 alone: true"].slice(0, jobs),
    );
    t.equal(result.runs.length, 3);
    for (const { disturbedBefore, digest, runDir } of result.runs.slice(0, jobs)) {
      t.match(disturbedBefore, /^The machine was overloaded/);
      t.notOk(digest?.hasStalled);
      t.match(readFileSync(join(folder, `${runDir}/first-attempt/history.jsonl`), "utf8"), "stall");
      t.match(readFileSync(join(folder, "report.md"), "utf8"), `${runDir}/first-attempt`);
    }
  });

/** Starts or resumes a campaign in `out` on a fake simulator made of `execute` and `drive`. */
async function resumeIn(
  out: string,
  more: string,
  execute: (seed: number) => SimSummary,
  drive: Simulator["drive"] = () => Promise.reject(new Error("ENOSPC")),
) {
  const simulate: Simulator["simulate"] = async ({ seed }) => execute(seed);
  const driver: Simulator = {
    ...fake,
    drive,
    simulate,
  };
  const { signal } = new AbortController();
  const ignore = (): void => undefined;
  const means = {
    ...{ driver, registries, flags: {}, jobs: 1, budgetMs: Number.POSITIVE_INFINITY, notes: {} },
    ...{
      drainSignal: signal,
      abortSignal: signal,
      onNote: ignore,
      onProgress: ignore,
      onError: ignore,
    },
  };
  return runCampaign({
    ...means,
    ...(await openFolder({ out, resume: true }, campaignOf(more), means)),
  });
}

t.test("an unwritable run log loses no run, and fresh seeds survive a resume", async (t) => {
  const out = join(t.testdir({}), "out");
  const ledger = join(out, "progress.jsonl");
  const seen: number[] = [];
  const first = await resumeIn(out, "seeds: { count: 3 }", (seed) => {
    if (seen.push(seed) === 2) {
      renameSync(ledger, `${ledger}.kept`);
      mkdirSync(ledger);
    }
    return valid;
  });
  t.match(
    first.result.runs,
    seen.map((seed) => ({ seed, verdict: /^valid$/ })),
  );
  t.equal(first.errors.length, 1);
  t.notOk(existsSync(join(out, "junit.xml")), "no outdated report remains");

  rmSync(ledger, { recursive: true });
  renameSync(`${ledger}.kept`, ledger);
  const second = await resumeIn(out, "seeds: { count: 3 }", () => valid);
  t.same(
    second.result.runs.map(({ seed }) => seed),
    seen,
  );
  t.equal(second.ranNow.length, 2);
  t.same(second.errors, []);
});

t.test("--resume simulates a finding again to restore its folder", async (t) => {
  const out = join(t.testdir({}), "out");
  await resumeIn(out, "seeds: [1]", () => found);
  // Earlier versions wrote no header.
  rmSync(join(out, "header.json"));
  writeFileSync(join(out, "campaign.json"), '{ "whitewater": 1, "na');

  const stillFull = await resumeIn(out, "seeds: [1]", () => found);
  t.match(stillFull.result.runs, [{ verdict: "invalid", runDir: null, environment: "ENOSPC" }]);

  const { result, ranNow } = await resumeIn(
    out,
    "seeds: [1]",
    () => found,
    async ({ runDir }) => {
      writeFileSync(join(runDir, "history.jsonl"), "");
      const load = {
        ops: [],
        records: [],
        nodes: ["n1"],
        schedule: "",
        droppedArrivals: 0,
        exits: [],
        machine: {},
      };
      const check = { checker: "recovery", summary: "missed", anomalies: [], stats: {}, tookMs: 1 };
      return { load, provenance: {}, durationMs: 1, checks: [{ ...check, verdict: "invalid" }] };
    },
  );
  t.match(result.runs, [{ verdict: "invalid", environment: undefined }]);
  t.ok(existsSync(join(out, `${result.runs[0]?.runDir}/report.html`)));
  t.same(ranNow, []);
});

t.test("a violation that was recorded before the disk filled up is a finding", async (t) => {
  const folder = t.testdir({ runs: {} });
  // The read returns a value that nobody wrote, and then the history ends.
  const boot: Driver["boot"] = ({ runDir = "", run, seed }) => {
    const header = { whitewater: 1, run, seed, subject: "raft-kv", model: "versioned-kv" } as const;
    const journal = openJournalFile(join(runDir, "history.jsonl"), header);
    const read = { value: { value: "ghost", version: 1 } };
    const lines = [newLine(0, "invoke", "get", "k"), newLine(0, "ok", "get", "k", read)];
    for (const [index, line] of lines.entries())
      journal.append({ ...line, index, time: index } as Op);
    journal.close();
    return Promise.reject(new ClusterError("E_DISK", "ENOSPC: no space left on device"));
  };
  const { signal } = new AbortController();
  const ignore = (): void => undefined;

  const { result } = await runCampaign({
    ...{ campaign: campaignOf("seeds: [1]"), folder, before: null, notes: {}, registries },
    driver: { ...fake, isSimulated: false, name: "process", boot, unavailable: async () => null },
    ...{
      flags: {},
      jobs: 1,
      budgetMs: Number.POSITIVE_INFINITY,
      drainSignal: signal,
      abortSignal: signal,
    },
    ...{ onNote: ignore, onProgress: ignore, onError: ignore },
  });

  const symptoms = [{ checker: "linearizable" }];
  t.match(result.runs, [{ verdict: "invalid", environment: /ENOSPC/, digest: { symptoms } }]);
  t.ok(existsSync(join(folder, `${result.runs[0]?.runDir}/result.json`)));
});

t.test("the error of a removed run has no advice on its files", async (t) => {
  const withoutAdvice = "ENOSPC. The first 0 bytes were saved.";
  const full = () => new ClusterError("E_DISK", `${withoutAdvice} Do not publish them.`);
  const boot = () => Promise.reject(Object.assign(full(), { withoutAdvice }));
  const { signal } = new AbortController();
  const ignore = (): void => undefined;

  const { result } = await runCampaign({
    ...{ campaign: campaignOf("seeds: [1]"), before: null, notes: {}, registries },
    folder: t.testdir({ runs: {} }),
    driver: { ...fake, isSimulated: false, name: "process", boot, unavailable: async () => null },
    ...{ flags: {}, jobs: 1, budgetMs: Infinity, drainSignal: signal, abortSignal: signal },
    ...{ onNote: ignore, onProgress: ignore, onError: ignore },
  });

  t.equal(
    result.runs[0]?.environment,
    `${withoutAdvice} They showed no anomaly, so the campaign removed them.`,
  );
});

t.test("an interruption keeps a known verdict, and fails no run", async (t) => {
  const stopped = (): Promise<never> =>
    Promise.reject(new ClusterError("E_INTERRUPTED", "stopped"));
  const controller = new AbortController();
  const simulate: Simulator["simulate"] = async ({ seed, drainSignal }) => {
    if (seed === 1) return found;
    controller.abort();
    return drainSignal?.aborted ? stopped() : valid;
  };

  const ignore = (): void => undefined;

  const { result } = await runCampaign({
    ...{ campaign: campaignOf("seeds: 1..2"), before: null, notes: {}, registries, flags: {} },
    driver: { ...fake, drive: stopped, simulate },
    ...{ folder: t.testdir({ runs: {} }), jobs: 1, budgetMs: Number.POSITIVE_INFINITY },
    ...{ drainSignal: controller.signal, abortSignal: new AbortController().signal },
    ...{ onNote: ignore, onProgress: ignore, onError: (error) => t.fail(String(error)) },
  });

  t.match(result, { stopped: String, runs: [{ verdict: "invalid" }, { skipped: "interrupted" }] });
});

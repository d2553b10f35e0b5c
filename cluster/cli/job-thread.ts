// A thread that executes one run of a campaign at a time. Systems hold functions, so it reads the campaign's files itself.
import { parentPort, workerData } from "node:worker_threads";
import type { CampaignRun } from "../../reports/campaign/campaign.ts";
import type { RunWatch, StatusFileWriter } from "../../reports/campaign/files/status-file.ts";
import type { CampaignRun as Cell } from "../../workloads/src/reader/expand-matrix.ts";
import { registriesOf } from "../campaign/plan-campaign.ts";
import { type JobRequest, runJob } from "../campaign/run-job.ts";
import { dockerDriver } from "../drivers/docker/docker-driver.ts";
import type { Driver } from "../interfaces/control.ts";
import { maskResult } from "../interfaces/secrets/mask-data.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { readCampaign } from "./read-campaign.ts";
import { type SentError, sent } from "./terminal/errors.ts";

export type ThreadJob = Pick<JobRequest, "folder" | "runDir" | "flags"> & {
  readonly cell: Cell;
  readonly mayStop: boolean;
  readonly missing: Driver["missing"];
  /** The system file, as the campaign read it. */
  readonly text: string | undefined;
};

/** What the thread calls on the campaign's thread. */
export type Calls = RunWatch &
  Pick<JobRequest, "onProgress" | "onNote" | "onStall" | "onCheck" | "onError"> & {
    begin(...args: Parameters<StatusFileWriter["begin"]>): void;
    shouldStop(): void;
    /** `run` is null if the files have changed. */
    done(run: CampaignRun | null, error?: SentError): void;
  };

/** Only this thread knows the secrets that its run has learned. */
function caller<Name extends keyof Calls>(name: Name) {
  return (...args: Parameters<NonNullable<Calls[Name]>>): void =>
    parentPort?.postMessage({ name, args: maskResult(args) });
}

let stops: boolean | "undecided" | undefined;

/** Waiting for the campaign's answer would block the clients, so the run asks again. */
function shouldStop(): boolean | "undecided" {
  if (stops === undefined) caller("shouldStop")();
  stops ??= "undecided";
  return stops;
}

const builtIn = await loadRegistries();
const read = await readCampaign(workerData, builtIn, { overrides: { seeds: [1] } }).catch(
  () => null,
);
const [drain, abort] = [new AbortController(), new AbortController()];
const watch = { progress: caller("progress"), violation: caller("violation"), end: caller("end") };

async function execute({ cell, mayStop, missing, text, ...job }: ThreadJob): Promise<void> {
  const system = read && registriesOf(cell, read.registries).systems.get(cell.workload.subject);
  if (!system || system.source?.text !== text) return caller("done")(null);
  stops = undefined;
  const request: JobRequest = {
    ...job,
    ...{ registries: read.registries, driver: dockerDriver(job.flags, missing) },
    ...{ isSample: true, drainSignal: drain.signal, abortSignal: abort.signal },
    ...{ onProgress: caller("onProgress"), onNote: caller("onNote") },
    ...{ onStall: caller("onStall"), onCheck: caller("onCheck"), ...(mayStop && { shouldStop }) },
    onError: (error) => caller("onError")(sent(error)),
    now: {
      begin(run) {
        caller("begin")(run);
        return watch;
      },
    },
  };
  const { run, error } = await runJob(request, cell);
  caller("done")(run, error === undefined ? undefined : sent(error));
}

parentPort?.on(
  "message",
  (message: ThreadJob | { drain?: boolean; abort?: boolean; stops?: boolean }) => {
    if ("cell" in message) return void execute(message);
    if (stops === "undecided") stops = message.stops ?? stops;
    if (message.drain) drain.abort();
    if (message.abort) abort.abort();
  },
);

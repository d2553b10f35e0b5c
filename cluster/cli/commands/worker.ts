import { availableParallelism } from "node:os";
import type { Command } from "commander";
import { plural } from "../../../reports/wording/describe.ts";
import type { CampaignRunOptions } from "../../campaign/plan-campaign.ts";
import { findPeers, rejectOtherVersions } from "../../campaign/queue/find-peers.ts";
import { openRedis } from "../../campaign/queue/open-redis.ts";
import { takeRuns } from "../../campaign/queue/queue-worker.ts";
import type { QueuedRun } from "../../campaign/queue/queued-run.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { parseLocalJobs } from "../campaign-drivers.ts";
import { chooseDriver, driverFlag, onThisMachine, workerDriverDefault } from "../choose-driver.ts";
import { withSentSystem } from "../send-system.ts";
import { runLine } from "../terminal/campaign-progress.ts";
import { formatError } from "../terminal/errors.ts";
import { exitCodes, exitsWith } from "../terminal/exit-code.ts";
import { parseTime } from "../terminal/inputs.ts";
import { type InterruptWords, onStopSignal, watchInterrupts } from "../terminal/interrupt.ts";
import { createOutput, type OutputFlags, quietFlag } from "../terminal/output.ts";

type WorkerFlags = OutputFlags & {
  readonly queue: string;
  readonly driver: string;
  readonly jobs?: string;
  readonly goneAfter: string;
};

const words: InterruptWords = {
  first: "interrupted: finishing the active runs (press Ctrl-C again to requeue them)",
  second: "interrupted again: cleaning up and requeuing the active runs",
  further: "still cleaning up: removing the runs' containers and processes",
};

export function declareWorker(command: Command): void {
  command
    .requiredOption("--queue <url>", "the Redis server that holds the queue, as redis://HOST:PORT")
    .option(...driverFlag, workerDriverDefault)
    .option(
      "--jobs <count>",
      "the number of parallel runs (default: 1, or one per core in the simulator)",
    )
    .option(
      "--gone-after <time>",
      "reassign this worker's runs to other workers if it is unresponsive for this long",
      "30s",
    )
    .option(...quietFlag)
    .option("--json", "print a summary as JSON when the worker exits")
    .addHelpText(
      "after",
      `
Executes the runs that \`whitewater campaign FILE --queue URL\` adds to the queue. After the first
Ctrl-C, the worker finishes its current run and exits. A second Ctrl-C returns the run to the queue.

Anyone who can write to the Redis server can run any command on this machine.

Example:
  whitewater worker --queue redis://10.0.0.5:6379`,
    )
    .action(exitsWith(workerCommand));
}

async function workerCommand(flags: WorkerFlags): Promise<number> {
  const output = createOutput(flags);
  const driver = await chooseDriver(flags.driver, {}, output.note);
  const jobs =
    parseLocalJobs(flags.jobs, driver.name) ?? (driver.isSimulated ? availableParallelism() : 1);
  // With a lower limit, a brief stall on a busy machine would look like a dead worker.
  const goneAfterMs = Math.max(1000, parseTime("--gone-after", flags.goneAfter, "30s"));
  const registries = await loadRegistries();
  const redis = await openRedis(flags.queue, output.warn);
  let signal = "";
  const forget = onStopSignal((name) => {
    signal = name;
  });
  using interrupt = watchInterrupts(output.warn, words);
  const { drainSignal, abortSignal } = interrupt;
  const meansOf = async (run: QueuedRun, folder: string): Promise<CampaignRunOptions> => {
    const known = withSentSystem(registries, run, folder);
    const chosen = await chooseDriver(driver.name, run.flags, output.note);
    const options = { ...known, signal: drainSignal, onProgress: output.progress };
    const supported = await onThisMachine(chosen, [run.cell.workload], options);
    return { driver: supported, registries: known, flags: run.flags, jobs, budgetMs: Infinity };
  };
  try {
    rejectOtherVersions(redis, await findPeers(redis.client), "campaigns");
    output.note(
      `waiting for runs from ${redis.address.shown} (${driver.name} driver, ${plural(jobs, "job")})`,
    );
    const played = await takeRuns(redis, {
      driver: driver.name,
      jobs,
      goneAfterMs,
      meansOf,
      drainSignal,
      abortSignal,
      onProgress: output.progress,
      onNote: output.note,
      onRun: (run) => output.note(runLine(run)),
      onError: (error) => output.warn(formatError(error)),
    });
    output.say(`${plural(played, "run")} completed`);
    output.json({ driver: driver.name, played });
    return signal === "SIGTERM" ? 0 : exitCodes.interrupted;
  } finally {
    redis.close();
    forget();
  }
}

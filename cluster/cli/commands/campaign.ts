import { join } from "node:path";
import type { Command } from "commander";
import { messageOf } from "porcupine-ts/internal";
import { readEarlierCampaigns } from "../../../reports/campaign/files/read-campaign.ts";
import { hasCampaignReports } from "../../../reports/store/campaign-folder.ts";
import { runsFolder } from "../../../reports/store/runs-folder.ts";
import { formatDuration } from "../../../reports/wording/campaign-format.ts";
import { plural } from "../../../reports/wording/describe.ts";
import { cellsOf } from "../../campaign/campaign-records.ts";
import type { FolderCampaign } from "../../campaign/fresh-seeds.ts";
import { getImages } from "../../campaign/get-images.ts";
import { fillAddresses } from "../../campaign/notify/fill-addresses.ts";
import { sendNotifications } from "../../campaign/notify/send-notifications.ts";
import { openFolder } from "../../campaign/open-folder.ts";
import {
  type CampaignPlan,
  type CampaignRunOptions,
  isOpenEnded,
  planCampaign,
} from "../../campaign/plan-campaign.ts";
import { lacksReports } from "../../campaign/rebuild-reports.ts";
import {
  type CampaignEnd,
  type CampaignRequest,
  runCampaign,
} from "../../campaign/run-campaign.ts";
import { shardOf } from "../../campaign/shards.ts";
import type { ShrinkRun } from "../../campaign/shrink-findings.ts";
import { InputError } from "../../interfaces/errors.ts";
import { hideSecrets } from "../../interfaces/secrets/secrets.ts";
import { loadCustomCode } from "../../run/custom-code/run-custom-checks.ts";
import { readImage } from "../../run/planning/with-image.ts";
import { readNamed } from "../../run/prepare/named-file.ts";
import type { WithSystems } from "../../run/prepare/with-system.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import {
  campaignDrivers,
  checkDrivers,
  chooseJobs,
  hasOwnImages,
  systemsOnKubernetes,
} from "../campaign-drivers.ts";
import { type DriverFlags, driverFlag } from "../choose-driver.ts";
import { jobThreads } from "../job-threads.ts";
import type { CampaignQueue } from "../join-queue.ts";
import { type AccessFlags, addAccessFlags, refuseAccess } from "../kubernetes-access.ts";
import { readCampaign } from "../read-campaign.ts";
import { notesFile, readNotes, strayEntries } from "../read-notes.ts";
import { announceCampaign, troubleOf } from "../terminal/announce-campaign.ts";
import { announceDryRun, driversInWords } from "../terminal/announce-plan.ts";
import { campaignProgress } from "../terminal/campaign-progress.ts";
import { errorExitCode, formatError } from "../terminal/errors.ts";
import { exitCodes, exitsWith, worstExitCode } from "../terminal/exit-code.ts";
import { parseBudget, parseJobs } from "../terminal/inputs.ts";
import { watchInterrupts, wordsOfQueue, wordsOfRun } from "../terminal/interrupt.ts";
import { createOutput, type Output, type OutputFlags, quietFlag } from "../terminal/output.ts";

type CampaignFlags = OutputFlags &
  DriverFlags & {
    readonly seeds?: string;
    readonly shard?: string;
    readonly jobs?: string;
    readonly budget?: string;
    readonly dryRun?: boolean;
    readonly out?: string;
    readonly resume?: boolean;
    readonly queue?: string;
    readonly baseline?: string;
    readonly skipUnsupported?: boolean;
    readonly keepGoing?: boolean;
    readonly allowUnreached?: true;
    readonly notify?: boolean;
  };

type CampaignSetup = Pick<
  CampaignRequest,
  "budgetMs" | "driver" | "existing" | "named" | "jobs" | "pacer" | "runApart"
> & {
  readonly campaign: FolderCampaign;
  readonly registries: WithSystems;
  readonly addresses: ReturnType<typeof fillAddresses>;
  /** Null: this machine executes the runs. */
  readonly queue: CampaignQueue | null;
};

/** The default limit of queued runs. This many run folders may have to wait in Redis. */
const queuedDefault = 200;

export function declareCampaign(command: Command): void {
  command
    .argument("<file>", "a campaign file, a built-in campaign, or a system file to search")
    .option(...driverFlag, "auto")
    .option(
      "--seeds <seeds>",
      "a range such as 1..5 or a list such as 3,7 (default: set by the file)",
    )
    .option(
      "--shard <part>",
      "run one shard of the campaign, such as 1/4; `whitewater merge` combines the shards",
    )
    .option(
      "--jobs <count>",
      "the number of parallel runs (default: as many as the measured CPU and memory use allows; 1 for local processes, Kubernetes or an existing cluster; 200 with a queue)",
    )
    .option(
      "--queue <url>",
      "send the runs to workers through this Redis server, as redis://HOST:PORT; see `whitewater worker`",
    )
    .option(
      "--budget <time>",
      "start no run after this time, such as 8h (default: set by the file)",
    )
    .option("--out <folder>", `the output folder (default: ${runsFolder()}/CAMPAIGN)`)
    .option(
      "--resume",
      "resume the campaign in --out, skipping finished runs; without --out, resume the latest campaign with this name or start a new one",
    )
    .option("--baseline <file>", "fail only for findings that are not in this baseline file")
    .option(
      "--image <name>",
      "run the nodes in this Docker image, unmodified; overrides the image of a system file",
    )
    .option("--base <name>", "the Docker base image on which the nodes' image is built")
    .option("--allow-unreached", "pass even if no run reaches one of the system file's `states`")
    .option("--no-notify", "send no notifications, because `merge --notify` sends them")
    .option("--keep-going", "never stop a default run early, not even for a new finding")
    .option(
      "--skip-unsupported",
      "skip and list the faults that the driver or the system does not support",
    )
    .option("--dry-run", "print the matrix and the estimated time without running anything")
    .option(...quietFlag)
    .option("--json", "print the result as JSON")
    .addHelpText(
      "after",
      `
A campaign writes its findings by name to findings.yaml, with a note for each. You can pass that
file to \`--baseline\`. To show your own notes in later campaigns, copy it to ${notesFile}
next to the folder that holds the campaigns, and edit the notes.

Parallel runs in Docker have separate networks and volumes, but share the CPU. A run that misses a
time limit because it was short of CPU is \`unknown\`. Local processes also share ports, so the
process driver executes one run at a time.

Example:
  whitewater campaign system.yaml --budget 30m
  whitewater campaign smoke --seeds 1..5 --dry-run`,
    )
    .action(exitsWith(campaignCommand));
  addAccessFlags(command);
}

/** Returns the exit code. */
async function campaignCommand(name: string, given: CampaignFlags): Promise<number> {
  const output = createOutput(given);
  const named = await readNamed(name, "workloads/campaigns");
  const overrides = given.seeds === undefined ? {} : { seeds: seedsOf(given.seeds) };
  const builtIn = await loadRegistries();
  const { campaign: whole, registries } = await readCampaign(named, builtIn, {
    onWarning: output.note,
    overrides,
    image: given.image === undefined ? undefined : readImage(given.image),
    shardCount: Number(given.shard?.split("/")[1]) || 1,
  });
  // The runs of a system carry its image, in which built-in nodes could not run.
  const { image: _, ...others } = given;
  const flags: CampaignFlags = hasOwnImages(whole, registries.systems) ? others : given;
  const campaign: FolderCampaign = {
    ...shardOf(whole, flags.shard),
    ...(flags.allowUnreached && { allowsUnreached: true }),
  };
  const givenMs = flags.budget === undefined ? undefined : parseBudget(flags.budget, "8h");
  const budgetMs = givenMs ?? campaign.budgetMs ?? Number.POSITIVE_INFINITY;
  const addresses = fillAddresses(
    flags.notify === false ? {} : campaign.addresses,
    process.env,
    output.warn,
  );
  const setup = { campaign, registries, budgetMs, addresses };
  // A dry run is always planned for this machine.
  if (flags.queue === undefined || flags.dryRun === true) {
    const drivers = await campaignDrivers(campaign, registries, flags, output.note);
    const means = { ...setup, ...drivers, queue: null };
    const { jobs, pacer } = await chooseJobs(flags.jobs, campaign, means);
    const runApart = jobs > 1 || pacer ? jobThreads(named) : undefined;
    return executeCampaign(output, flags, { ...means, jobs, pacer, runApart });
  }
  const [deployed] = systemsOnKubernetes(campaign, registries.systems);
  if (deployed !== undefined) {
    throw new InputError(
      `${deployed} runs on Kubernetes, which workers do not support. Remove --queue, and use --jobs for parallel runs in separate namespaces`,
    );
  }
  const [entry] = cellsOf(campaign).flatMap(({ own }) => (own?.driver ? own.file : []));
  if (entry !== undefined)
    throw new InputError(
      `${entry} has its own \`driver\`, but all workers of a queue have the same. Remove \`driver\` or --queue`,
    );
  refuseAccess(campaign.name, flags);
  const { joinQueue } = await import("../join-queue.ts");
  const queue = await joinQueue(flags.queue, flags, { ...setup, onNote: output.warn });
  try {
    const jobs = parseJobs(flags.jobs) ?? queuedDefault;
    return await executeCampaign(output, flags, { ...setup, driver: queue.driver, jobs, queue });
  } finally {
    queue.close();
  }
}

async function executeCampaign(
  output: Output,
  flags: CampaignFlags,
  { campaign, addresses, queue, ...setup }: CampaignSetup,
): Promise<number> {
  const { budgetMs } = setup;
  const means = { ...setup, flags };
  const known = await readNotes(flags);
  for (const problem of strayEntries(known.baseline, campaign)) output.warn(problem);
  if (flags.dryRun === true) {
    const next = { name: campaign.name, startedAt: new Date().toISOString() };
    const earlier = await readEarlierCampaigns(flags.out ?? join(runsFolder(), "next"), next);
    announceDryRun(output, campaign, means, earlier);
    return exitCodes.valid;
  }
  rejectUnsupported(planCampaign(campaign, means));
  await loadCustomCode([...new Set(campaign.runs.map(({ workload }) => workload))]);
  // Nothing exists yet that an interruption would leave behind.
  const { signal } = new AbortController();
  await getImages(campaign, means, { signal, onProgress: output.progress });
  const opened = await openFolder(flags, campaign, { ...means, onNote: output.note });
  const { folder, finished, before } = opened;
  if (finished !== undefined) {
    const result = { ...finished, ...known };
    const earlier = await readEarlierCampaigns(folder, result);
    output.warn("to start a new campaign, omit --out or choose a new folder");
    return announceCampaign(output, folder, { result, earlier, nothingRan: "finished", codes: [] });
  }
  output.note(`${heading(opened.campaign, means)}\n`);

  const elsewhere = await queue?.open(folder);
  using interrupt = watchInterrupts(output.warn, queue === null ? wordsOfRun : wordsOfQueue);
  const { drainSignal, abortSignal } = interrupt;
  const onError = (error: unknown): void => output.warn(formatError(error));
  const progress = campaignProgress(output, {
    ...opened,
    budgetMs,
    isOpenEnded: isOpenEnded(campaign, means),
  });
  try {
    const played = await runCampaign({
      ...means,
      ...opened,
      ...known,
      ...progress,
      drainSignal,
      abortSignal,
      onError,
      ...(elsewhere !== undefined && { elsewhere }),
      // With a queue, this machine must not start a cluster.
      ...((queue === null || means.driver.isSimulated) && { shrinkRun: shrinker(flags) }),
      ...(await checkDrivers(campaign, means, {
        signal: drainSignal,
        onProgress: output.progress,
      })),
      onNote: output.note,
    }).finally(progress.close);
    const { result, ranNow } = played;
    // A start that was killed while it shrank a finding has sent no notification.
    const hasWorked = ranNow.length > 0 || result.shrinks?.length !== before?.shrinks?.length;
    const isIdle = before !== null && !hasWorked && result.stopped === undefined;
    const nothingRan = opened.isRebuilding ? "rebuilt" : "finished";
    if (lacksAnyReport(folder, result)) output.warn(reportsMissing);
    const codes = errorCodesOf(played, drainSignal.aborted);
    const ended = { ...played, codes, ...(isIdle && ({ nothingRan } as const)) };
    const code = announceCampaign(output, folder, ended);
    const problems = problemsOf(folder, played);
    const outcome = { ...played, folder, problems, trouble: troubleOf(ended) };
    // The start that ran the campaign has already sent its result.
    if (!isIdle)
      await sendNotifications(addresses, outcome, { signal: abortSignal, onWarning: output.warn });
    return drainSignal.aborted ? worstExitCode([code, exitCodes.interrupted]) : code;
  } finally {
    await elsewhere?.close().catch(onError);
  }
}

/** Most campaigns find nothing, and need not load the shrinker. */
function shrinker(flags: AccessFlags): ShrinkRun {
  return async (...args) => (await import("../shrink-finding.ts")).shrinkFinding(...args, flags);
}

/** `nightly · 60 runs · sim driver · 2 jobs · seeds 4..23`. */
function heading(
  campaign: FolderCampaign,
  means: CampaignRunOptions & Pick<CampaignSetup, "pacer">,
): string {
  const [{ name, runs, seeds }, { jobs, pacer, budgetMs }] = [campaign, means];
  const size = isOpenEnded(campaign, means) ? formatDuration(budgetMs) : plural(runs.length, "run");
  const parallel = pacer ? `up to ${pacer.jobs} jobs` : plural(jobs, "job");
  const parts = [name, size, driversInWords(means), parallel];
  return [...parts, ...(seeds === undefined ? [] : [`seeds ${seeds}`])].join(" · ");
}

/** Rejects a matrix in which the driver supports no run, before anything is written. */
function rejectUnsupported({ played, cells }: CampaignPlan): void {
  const reason = cells.find(({ skipped }) => skipped !== undefined)?.skipped;
  if (played === 0 && reason !== undefined) {
    throw new InputError(`the campaign has no run that can start: ${reason}`);
  }
}

/** Converts the flag to a form that campaign files accept. Invalid values are rejected later, naming the flag. */
function seedsOf(text: string): string | number[] {
  return /^\d+(,\d+)*$/.test(text) ? text.split(",").map(Number) : text;
}

const reportsMissing =
  "Some reports could not be written. Fix the cause, then repeat the command with --resume.";

function lacksAnyReport(folder: string, { runs }: CampaignEnd["result"]): boolean {
  const found = runs.filter(({ verdict }) => verdict === "invalid");
  return !hasCampaignReports(folder) || found.some((run) => lacksReports(folder, run));
}

/** What a notification has to say in addition to the result. */
function problemsOf(folder: string, { result, errors }: CampaignEnd): string[] {
  const messages = new Set(errors.map((error) => hideSecrets(`Error: ${messageOf(error)}`)));
  return [...messages, ...(lacksAnyReport(folder, result) ? [reportsMissing] : [])];
}

/** Errors after an interruption are treated as its consequence. */
function errorCodesOf({ runErrors, errors }: CampaignEnd, isInterrupted: boolean): number[] {
  return isInterrupted ? [exitCodes.interrupted] : [...errors, ...runErrors].map(errorExitCode);
}

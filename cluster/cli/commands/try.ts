import { rmdir } from "node:fs/promises";
import { type Command, Option } from "commander";
import { isServed } from "porcupine-ts/internal";
import { driverTraits } from "../../../reports/drivers.ts";
import type { CheckerResult } from "../../../reports/result.ts";
import { createRunDir } from "../../../reports/store/run-folder.ts";
import { runsFolder } from "../../../reports/store/runs-folder.ts";
import type { Row } from "../../../reports/summary/blocks.ts";
import { accessWords } from "../../../reports/wording/access.ts";
import { printable } from "../../../reports/wording/describe.ts";
import { formatVariant } from "../../../reports/wording/variant.ts";
import { customModel } from "../../../workloads/src/workload-model.ts";
import { createTrialChecks } from "../../applications/stages/try-checks.ts";
import { gistOf } from "../../applications/stages/try-responses.ts";
import { dockerDriver } from "../../drivers/docker/docker-driver.ts";
import { processDriver } from "../../drivers/process/process-driver.ts";
import type { Driver } from "../../interfaces/control.ts";
import type { ClientEnv } from "../../interfaces/node-env.ts";
import type { System } from "../../interfaces/system.ts";
import type { Topology } from "../../interfaces/topology.ts";
import { findSavedLogs, withSavedLogs } from "../../run/lifecycle/saved/saved-logs.ts";
import { typedCommand } from "../../run/planning/repeat-command.ts";
import { timestamp } from "../../run/planning/run-id.ts";
import { commandErrors } from "../../run/verdict/checks/check-commands.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import type { RunClients } from "../../systems/clients/run-clients.ts";
import { operationLimitMs } from "../../systems/preflight/run-preflight.ts";
import { readSystem } from "../../systems/read-system.ts";
import { requireLibrary } from "../../systems/statements/connection.ts";
import type { SystemFile } from "../../systems/system-file.ts";
import { checkSystem, systemFromFile } from "../../systems/system-from-file.ts";
import { parseVariant } from "../../systems/variants.ts";
import { driverOfKubernetes, driverOfLocal, driverOfRunning } from "../choose-driver.ts";
import {
  type AccessFlags,
  addAccessFlags,
  parseAccess,
  refuseAccess,
} from "../kubernetes-access.ts";
import { formatError, logsLine } from "../terminal/errors.ts";
import { exitCodes, exitsWith, worstExitCode } from "../terminal/exit-code.ts";
import { variantFlag } from "../terminal/inputs.ts";
import { watchInterrupts } from "../terminal/interrupt.ts";
import { createOutput, type Output, verboseFlag } from "../terminal/output.ts";
import { RequestLog } from "../terminal/request-log.ts";
import { type Booted, bootSystem, type TryContext, whileHealthy } from "./try-cluster.ts";
import { trySuite } from "./try-suite.ts";
import { watchSystem } from "./try-watch.ts";

type TryFlags = AccessFlags & {
  readonly driver?: string;
  readonly out?: string;
  readonly verbose?: boolean;
  readonly variant?: string;
  readonly watch?: boolean;
};

/** The names of the operations that were sent, and the results of the checks. */
type Tried = { readonly sent: ReadonlySet<string>; readonly checks: readonly CheckerResult[] };

export function declareTry(command: Command): void {
  command
    .argument("<system>", "a system file")
    .addOption(
      new Option("--driver <name>", "where the nodes run (default: docker)").choices([
        "docker",
        "process",
      ]),
    )
    .option(...variantFlag)
    .option("--out <folder>", `where the logs are saved (default: ${runsFolder()}/try-TIME)`)
    .option(
      "--watch",
      "keep the system running, and try again whenever its files change, apart from hidden files and logs",
    )
    .option(...verboseFlag)
    .addHelpText(
      "after",
      `
Starts the system, runs each operation of its model, prints the requests and responses, and checks them against
the model. For an application, it also prints the services, the \`eventually\` requests and the invariants. No fault is injected.
The nodes are removed afterwards, and their logs are saved.

Examples:
  whitewater try system.yaml --watch
  whitewater try system.yaml --verbose`,
    )
    .action(exitsWith(tryCommand));
  addAccessFlags(command);
}

async function tryCommand(file: string, { out, ...flags }: TryFlags): Promise<number> {
  const output = createOutput(flags);
  const { models } = await loadRegistries();
  const asked = parseVariant(flags.variant);

  function read(): SystemFile {
    const systemFile = readSystem(file, models, output.note, undefined, asked);
    requireLibrary(systemFile);
    const variant = formatVariant(systemFile.variants?.chosen);
    if (variant !== "") output.note(`trying variant ${variant}`);
    return systemFile;
  }

  function conclude(systemFile: SystemFile, { sent, checks }: Tried): number {
    const code = worstExitCode([
      exitCodes.valid,
      ...checks.map(({ verdict }) => exitCodes[verdict]),
      ...commandErrors(checks, "input").map(() => exitCodes.badInput),
      ...commandErrors(checks, "environment").map(() => exitCodes.environment),
    ]);
    const chosen =
      flags.variant === undefined ? [] : ["--variant", formatVariant(systemFile.variants?.chosen)];
    const hasReads = systemFile.explorable?.reads.some(
      ({ request }) => typeof request === "number",
    );
    const next = typedCommand(
      hasReads || systemFile.deployment.kind === "local" ? "explore" : "run",
      file,
      ...chosen,
      ...accessWords(parseAccess(flags)),
    );
    output.say(
      code === exitCodes.valid
        ? `${describeTrial(systemFile, sent)} Next: ${next}`
        : "A check did not pass. Either it is wrong, or it has found a bug that needs no fault.",
    );
    return code;
  }

  if (flags.watch) {
    return withTrial(out, output, async (trial) => {
      await watchSystem({
        ...trial,
        file,
        read,
        boot: async (systemFile, own) =>
          bootSystem(systemFile, await driverOf(systemFile, flags, output), own),
        async attempt(systemFile, booted, signal) {
          conclude(systemFile, await trySystem(systemFile, booted, { ...trial, signal }));
        },
      });
      return exitCodes.interrupted;
    });
  }
  const systemFile = read();
  const driver = await driverOf(systemFile, flags, output);
  return withTrial(out, output, async (trial) => {
    const booted = await bootSystem(systemFile, driver, trial);
    const tried = await trySystem(systemFile, booted, trial).finally(booted.close);
    const logs = findSavedLogs(trial.runDir);
    if (logs !== null) output.say(logsLine(logs));
    return conclude(systemFile, tried);
  });
}

/** Gives `work` a folder for the logs, and a signal that Ctrl-C aborts. Returns the exit code. */
export async function withTrial(
  out: string | undefined,
  output: Output,
  work: (trial: TryContext) => Promise<number>,
): Promise<number> {
  const run = `try-${timestamp(new Date())}`;
  const runDir = await createRunDir({ run, ...(out !== undefined && { out }) });
  using interrupt = watchInterrupts(output.warn, {
    first: "interrupted: saving the logs and removing the nodes",
    second: "still removing the nodes",
    further: "still removing the nodes",
  });
  try {
    return await work({ run, runDir, output, signal: interrupt.drainSignal });
  } catch (error) {
    if (!interrupt.drainSignal.aborted) throw withSavedLogs(error, runDir);
    output.warn(formatError(withSavedLogs(error, runDir)));
    return exitCodes.interrupted;
  } finally {
    // Only an empty folder is removed, which means that no node was started or the cluster already existed.
    if (out === undefined) await rmdir(runDir).catch(() => undefined);
  }
}

function describeTrial(
  { model, customOperations, commandChecks, effectRoutes, suite }: SystemFile,
  sent: ReadonlySet<string>,
): string {
  if (customOperations.size === 0) return `All operations match the model ${model}.`;
  const hasChecks =
    commandChecks?.invariants[0] ||
    effectRoutes?.[0] ||
    [...sent].some((f) => customOperations.get(f)?.eventually);
  if (suite !== undefined)
    return hasChecks
      ? "All checks passed."
      : "A run also needs an invariant in `check`, or it is vacuous.";
  const unsent = [...customOperations.keys()].filter((f) => !sent.has(f)).join(", ");
  const hasStep = [...customOperations].some(([f, { journey }]) => journey && !sent.has(f));
  const missing = `${hasStep ? "an earlier step was rejected or " : ""}no earlier operation had the values in \`from\``;
  return [
    ...(model === customModel ? [] : [`The operations of the model ${model} match it.`]),
    hasChecks ? "All checks passed." : "The results of custom operations were not checked.",
    ...(unsent === "" ? [] : [`Not sent, because ${missing}: ${unsent}.`]),
  ].join(" ");
}

export async function driverOf(
  { name, deployment }: Pick<System, "name" | "deployment">,
  given: TryFlags,
  output: Output,
): Promise<Driver> {
  const flags = { driver: "auto", ...given };
  if (deployment.kind === "kubernetes") return driverOfKubernetes(name, flags, output.note);
  refuseAccess(name, flags);
  if (deployment.kind === "external") return driverOfRunning(name, deployment, flags);
  if (deployment.kind === "local") return driverOfLocal(name, flags);
  return driverTraits(given.driver ?? "docker").usesDocker ? dockerDriver() : processDriver();
}

/** Sends the requests and runs the checks, with new clients, and prints both. */
async function trySystem(
  systemFile: SystemFile,
  booted: Booted,
  context: TryContext,
): Promise<Tried> {
  const { cluster, env, numbering } = booted;
  const { output } = context;
  const { control, addresses } = cluster;
  const runs = new Map<ClientEnv["addresses"], RunClients>();
  const system = systemFromFile(systemFile, runs);
  const requests = new RequestLog(output.say);
  const sent = new Set<string>();
  const checks: CheckerResult[] = [];
  await whileHealthy(booted, { ...context, system }, async (live) => {
    output.rows(serviceRows(systemFile.topology(control.nodes), systemFile));
    const trial = { systemFile, system, cluster, env, output, signal: live };
    const client = { model: systemFile.model, timeoutMs: operationLimitMs(systemFile) };
    const { afterCall, finish } = createTrialChecks({ ...trial, ...client });
    await checkSystem({
      ...trial,
      system: systemFile,
      nodes: control.nodes,
      // The lookups need the sessions of the calls.
      clients: systemFile.logIn ? runs.get(addresses) : undefined,
      sendsCustomWrites: true,
      numbering,
      onLoginError: (text) => output.say(`  ${printable(text)}`),
      onStep: (question, node, invocation, answered) => {
        const { completion } = answered;
        const error = isServed(completion) ? "" : gistOf(completion.error ?? completion.type);
        sent.add(invocation.f);
        requests.hear(question + error, node, invocation, answered);
        // Only a built-in model may repeat a request that was served, until it has the right result.
        if (invocation.custom || error !== "") requests.end();
        return afterCall(invocation, completion);
      },
    }).finally(() => requests.end());
    checks.push(...(await trySuite(trial)));
    if (checks.every(({ verdict }) => verdict === "valid")) checks.push(...(await finish()));
  });
  output.rows(
    checks.map(({ verdict, checker, summary }) => ({
      mark: verdict,
      label: checker,
      text: summary,
    })),
  );
  return { sent, checks };
}

function serviceRows(
  { application, roles = {}, entry = [] }: Topology,
  { deployment }: SystemFile,
): Row[] {
  const asStore =
    deployment.kind === "local" ? "is a store" : "is not killed without `survives: [kill]`";
  if (application === undefined) return [];
  return Object.entries(roles).map(([service, nodes]) => {
    const facts = [
      nodes.length > 1 ? `${nodes.length} replicas ready` : "ready",
      nodes.some((node) => entry.includes(node)) && "receives the requests",
      application.standIns?.includes(service) && "is a stand-in",
      application.excluded.includes(service)
        ? "gets no faults"
        : application.unkillable.includes(service) && asStore,
    ];
    return { mark: "valid", label: service, text: facts.filter(Boolean).join(", ") };
  });
}

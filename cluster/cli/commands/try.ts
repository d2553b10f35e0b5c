import { rmdir } from "node:fs/promises";
import { join } from "node:path";
import { type Command, Option } from "commander";
import { driverTraits } from "../../../reports/drivers.ts";
import type { CheckerResult } from "../../../reports/result.ts";
import { createRunDir } from "../../../reports/store/run-folder.ts";
import { runsFolder } from "../../../reports/store/runs-folder.ts";
import { accessWords } from "../../../reports/wording/access.ts";
import { formatVariant } from "../../../reports/wording/variant.ts";
import { customModel } from "../../../workloads/workload-model.ts";
import { dockerDriver } from "../../drivers/docker/docker-driver.ts";
import { processDriver } from "../../drivers/process/process-driver.ts";
import type { Driver } from "../../interfaces/control.ts";
import { createHostClock } from "../../interfaces/host-clock.ts";
import type { ClientEnv } from "../../interfaces/node-env.ts";
import type { Subject } from "../../interfaces/subject.ts";
import { nodeNames, type Topology } from "../../interfaces/topology.ts";
import { loadRegistries } from "../../registry/registry.ts";
import { untilHealthy } from "../../run/lifecycle/await-health.ts";
import { whileAllLive } from "../../run/lifecycle/ended-early.ts";
import { findSavedLogs, withSavedLogs } from "../../run/lifecycle/saved-logs.ts";
import { typedCommand } from "../../run/planning/repeat-command.ts";
import { timestamp } from "../../run/planning/run-id.ts";
import { commandErrors } from "../../run/verdict/checks/check-commands.ts";
import type { RunClients } from "../../system-files/clients/run-clients.ts";
import { readSystem } from "../../system-files/read-system.ts";
import type { System } from "../../system-files/system.ts";
import { checkSystem, systemSubject } from "../../system-files/system-subject.ts";
import { parseVariant } from "../../system-files/variants.ts";
import { driverOfKubernetes, driverOfRunning } from "../choose-driver.ts";
import { type AccessFlags, addAccessFlags, refuseAccess } from "../kubernetes-access.ts";
import { formatError, logsLine } from "../terminal/errors.ts";
import { exitCodes, worstExitCode } from "../terminal/exit-code.ts";
import { variantFlag } from "../terminal/inputs.ts";
import { watchInterrupts } from "../terminal/interrupt.ts";
import type { Row } from "../terminal/layout.ts";
import { createOutput, type Output, verboseFlag } from "../terminal/output.ts";
import { RequestLog } from "../terminal/request-log.ts";
import { createTrialChecks } from "./try-checks.ts";
import { trySuite } from "./try-suite.ts";

type TryFlags = AccessFlags & {
  readonly driver?: string;
  readonly out?: string;
  readonly verbose?: boolean;
  readonly variant?: string;
};

type Trial = {
  readonly run: string;
  readonly runDir: string;
  readonly output: Output;
  readonly signal: AbortSignal;
};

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
    .option(...verboseFlag)
    .addHelpText(
      "after",
      `
Starts the system, runs each operation of its model, prints the requests and responses, and checks them against
the model. For an application, it also prints the services, the lookups and the invariants. No fault is injected.
The nodes are removed afterwards, and their logs are saved.

Example:
  whitewater try system.yaml --verbose`,
    )
    .action(async (file: string, flags: TryFlags) => {
      process.exitCode = await tryCommand(file, flags);
    });
  addAccessFlags(command);
}

async function tryCommand(file: string, { out, ...flags }: TryFlags): Promise<number> {
  const output = createOutput({ json: false, verbose: flags.verbose === true, ...process });
  const { models } = await loadRegistries();
  const system = readSystem(file, models, output.note, undefined, parseVariant(flags.variant));
  const variant = formatVariant(system.variants?.chosen);
  if (variant !== "") output.note(`trying variant ${variant}`);
  const driver = await driverOf(system, flags, output);
  const run = `try-${timestamp(new Date())}`;
  const runDir = await createRunDir({ run, ...(out !== undefined && { out }) });
  const interrupt = watchInterrupts(output.warn, {
    first: "interrupted: saving the logs and removing the nodes",
    second: "still removing the nodes",
    further: "still removing the nodes",
  });
  try {
    const trial = { run, runDir, output, signal: interrupt.drainSignal };
    const { sent, checks } = await trySystem(system, driver, trial);
    output.rows(
      checks.map(({ verdict, checker, summary }) => ({
        mark: verdict,
        label: checker,
        text: summary,
      })),
    );
    const logs = findSavedLogs(runDir);
    if (logs !== null) output.say(logsLine(logs));
    const code = worstExitCode([
      exitCodes.valid,
      ...checks.map(({ verdict }) => exitCodes[verdict]),
      ...commandErrors(checks, "input").map(() => exitCodes.badInput),
      ...commandErrors(checks, "environment").map(() => exitCodes.environment),
    ]);
    if (code !== exitCodes.valid) {
      output.say(
        "A check did not pass. Either it is wrong, or it has found a bug that needs no fault.",
      );
      return code;
    }
    const chosen = flags.variant === undefined ? [] : ["--variant", variant];
    chosen.push(...accessWords(driver.access));
    output.say(`${describeTrial(system, sent)} Next: ${typedCommand("run", file, ...chosen)}`);
    return exitCodes.valid;
  } catch (error) {
    if (!interrupt.drainSignal.aborted) throw withSavedLogs(error, runDir);
    output.warn(formatError(withSavedLogs(error, runDir)));
    return exitCodes.interrupted;
  } finally {
    interrupt.dispose();
    // Only an empty folder is removed, which means that no node was started or the cluster already existed.
    if (out === undefined) await rmdir(runDir).catch(() => undefined);
  }
}

function describeTrial(
  { model, customOperations, commandChecks, effectRoutes, suite }: System,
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

async function driverOf(
  { name, deployment }: Pick<Subject, "name" | "deployment">,
  given: TryFlags,
  output: Output,
): Promise<Driver> {
  const flags = { driver: "auto", ...given };
  if (deployment.kind === "kubernetes") return driverOfKubernetes(name, flags, output.note);
  refuseAccess(name, flags);
  if (deployment.kind === "external") return driverOfRunning(name, deployment, flags);
  return driverTraits(given.driver ?? "docker").usesDocker ? dockerDriver() : processDriver();
}

/** Returns the names of the operations that were sent, and the results of the checks. */
async function trySystem(system: System, driver: Driver, trial: Trial) {
  const { run, runDir, output, signal } = trial;
  const { deployment, timeouts, ready } = system;
  const runs = new Map<ClientEnv["addresses"], RunClients>();
  const subject = systemSubject(system, runs);
  const originNs = Number(process.hrtime.bigint());
  const cluster = await driver.boot({
    run,
    runDir,
    originNs,
    signal,
    timeouts,
    deployment,
    ...(ready !== null && { ready }),
    ...(output.detail !== undefined && { onDetail: output.detail }),
    subject: system.name,
    nodes: nodeNames(system.nodesDefault, system),
    needs: new Set(system.effectRoutes?.length ? ["calls"] : []),
    seed: 0,
    onProgress: output.progress,
  });
  const { requester, addresses, clientLauncher, probeProcess, hasLeaderLabels, control } = cluster;
  const logFolder = join(runDir, "logs");
  const clock = createHostClock(originNs);
  const env = {
    clock,
    requester,
    addresses,
    clientLauncher,
    probeProcess,
    hasLeaderLabels,
    logFolder,
  };
  const requests = new RequestLog(output.say);
  const sent = new Set<string>();
  const checks: CheckerResult[] = [];
  try {
    output.progress("waiting for all nodes to respond");
    await untilHealthy({ cluster, subject, env, signal });
    output.rows(serviceRows(system.topology(control.nodes)));
    await whileAllLive(cluster, signal, async (live) => {
      const trial = { system, subject, cluster, env, output, signal: live };
      const { afterCall, finish } = createTrialChecks(trial);
      await checkSystem({
        ...trial,
        nodes: control.nodes,
        // The lookups need the sessions of the calls.
        clients: system.logIn ? runs.get(addresses) : undefined,
        sendsCustomWrites: true,
        onStep: (...step) => {
          const [, , invocation, { completion }] = step;
          sent.add(invocation.f);
          requests.hear(...step);
          if (invocation.custom && completion.type === "ok") requests.end();
          return afterCall(invocation, completion);
        },
      }).finally(() => requests.end());
      checks.push(...(await trySuite(trial)));
      if (checks.every(({ verdict }) => verdict === "valid")) checks.push(...(await finish()));
    });
    return { sent, checks };
  } finally {
    subject.endClients?.(env);
    output.progress("saving the logs and removing the cluster");
    await cluster.collect(runDir);
    await cluster.down();
  }
}

function serviceRows({ application, roles = {}, entry = [] }: Topology): Row[] {
  if (application === undefined) return [];
  return Object.entries(roles).map(([service, nodes]) => {
    const facts = [
      nodes.length > 1 ? `${nodes.length} replicas ready` : "ready",
      nodes.some((node) => entry.includes(node)) && "receives the requests",
      application.standIns?.includes(service) && "is a stand-in",
      application.excluded.includes(service)
        ? "gets no faults"
        : application.unkillable.includes(service) && "is not killed without `survives: [kill]`",
    ];
    return { mark: "valid", label: service, text: facts.filter(Boolean).join(", ") };
  });
}

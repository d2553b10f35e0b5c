import { type ModelName, models } from "../../workloads/src/models/models.ts";
import { openSuite } from "../applications/files/suite/open-suite.ts";
import { InputError } from "../interfaces/errors.ts";
import type { ClientEnv, NodeName } from "../interfaces/node-env.ts";
import { adminCommandsAmong } from "../interfaces/running.ts";
import { learnGuesses, redactText } from "../interfaces/secrets/guess-secrets.ts";
import type { ClientContext, StatusProbe, System } from "../interfaces/system.ts";
import { plainText, quotable } from "../interfaces/utilities/plain-text.ts";
import { keepSystem } from "./archive/archived-system.ts";
import { trustRun } from "./archive/trusted-runs.ts";
import type { ProgramUser } from "./clients/client-programs.ts";
import { parseBody, summaryOf } from "./clients/http-messages.ts";
import { ShardsError } from "./clients/read-shards.ts";
import { type ClientPlace, RunClients } from "./clients/run-clients.ts";
import {
  defaultSchedules,
  defaultWorkload,
  promises,
  shapeOf,
  unpromisedFaults,
} from "./default-workload.ts";
import type { Answered, FirstCheck } from "./preflight/first-check.ts";
import { operationLimitMs, runPreflight } from "./preflight/run-preflight.ts";
import { sendSetup } from "./statements/send-setup.ts";
import { operationsOf, type SystemFile } from "./system-file.ts";
import { environmentOf } from "./used-environment.ts";

/**
 * Makes a `System` of a parsed file. Anything that its nodes do not report stays unknown. `runs` holds the clients of each run,
 * by the addresses that they share.
 */
export function systemFromFile(
  system: SystemFile,
  runs: Map<ClientEnv["addresses"], RunClients> = new Map(),
): System {
  const clientsOf = (env: ClientEnv): RunClients =>
    runs.getOrInsertComputed(env.addresses, () => new RunClients(system, env));
  const { customOperations } = system;
  const leaders = Object.values(system.leaders ?? [system.leader]);
  const mayReportLeader = system.client.kind === "program" && system.nodeNames === undefined;
  return {
    customOperations,
    explorable: system.explorable,
    hasFixedAccounts: (system.logIn?.hasUsers && system.logIn.signUp.length === 0) || undefined,
    commandChecks: system.commandChecks,
    effectRoutes: system.effectRoutes,
    states: system.states,
    valueBytesMax: system.valueBytesMax,
    amount: system.amount,
    takesMode: system.takesMode,
    name: system.name,
    summary: system.summary,
    nodeNames: system.nodeNames,
    nodeCounts: system.nodeCounts,
    nodesDefault: system.nodesDefault,
    models: functionsByModel(system),
    readsWallClock: null,
    checkTraces: null,
    deployment: system.deployment,
    guarantees: {
      unpromisedFaults: unpromisedFaults(system),
      survivesPowerLoss: promises(system, "power-loss"),
      survivesDataLoss: promises(system, "data-loss"),
      ...(system.survives?.includes("corruption") && { survivesCorruption: true }),
      allowsRestartAll: system.allowsRestartAll,
      hasFailover: system.hasFailover,
      ...(system.hasDurableTerms && { hasDurableTerms: true }),
    },
    topology: system.topology,
    source: sourceOf(system),
    adminCommands: adminCommandsOf(system),
    schedules: defaultSchedules(system),
    defaults: () => ({ workload: defaultWorkload(system), shape: shapeOf(system) }),
    timeouts: system.timeouts,
    leaderFrom: leaders.some(Boolean) || mayReportLeader ? "status" : null,
    ...(system.ready !== null && { ready: system.ready }),
    bugs: [],
    options: {},
    findOptionProblem: () => null,
    openClient: (_model, context) => clientsOf(context.env).open(clientPlaceOf(system, context)),
    openSuite: system.suite && ((env) => openSuite(system, env)),
    startClients: async (env, nodes, count, homes = []) => {
      const { entry = nodes } = system.topology(nodes);
      const clients = clientsOf(env);
      await clients.start(
        Array.from({ length: count }, (_, thread) => userOf(system, entry, thread, homes[thread])),
      );
      await clients.logIn(count);
    },
    endClients: (env) => {
      runs.get(env.addresses)?.end();
      runs.delete(env.addresses);
    },
    runPreflight: (env, nodes, signal, afterCall, modes = []) => {
      const onStep: FirstCheck["onStep"] = (_question, _node, invocation, { completion }) =>
        afterCall?.(invocation, completion);
      const writes = afterCall && { sendsCustomWrites: true, onStep };
      return checkSystem({ system, env, nodes, signal, clients: clientsOf(env), modes, ...writes });
    },
    status: (env, node, timeoutMs, done) => {
      clientsOf(env)
        .status(node, timeoutMs)
        .then(done, (error) => done(failedProbe(error)));
    },
    order: null,
  };
}

function clientPlaceOf(system: SystemFile, context: ClientContext): ClientPlace {
  const { env, nodes, thread, home, process, route, timeoutMs, seed, serving } = context;
  return {
    ...userOf(system, nodes, thread, home, serving),
    ...(serving && { nodes: serving }),
    number: process,
    user: thread,
    route,
    timeoutMs,
    seed,
    onExchange: (f, outcome, tookMs, request) => {
      if (outcome.kind === "not-sent") return;
      const { status, text } =
        outcome.kind === "answer"
          ? outcome
          : { status: null, text: `No response: ${outcome.error}` };
      env.onResponse?.({ process, at: env.clock.now() - tookMs * 1e6, f, request, status, text });
    },
  };
}

function functionsByModel(system: SystemFile): System["models"] {
  const functionsOf = (name: string) =>
    operationsOf(system).filter(
      (f) => system.customOperations.has(f) || f in models[name as ModelName].operations,
    );
  return Object.fromEntries(system.models.map((name) => [name, functionsOf(name)]));
}

function failedProbe(error: unknown): StatusProbe {
  return { kind: "silent", ...(error instanceof ShardsError && { unread: error.message }) };
}

function sourceOf(system: SystemFile): System["source"] {
  return {
    text: system.text,
    file: system.file,
    variables: system.variables,
    environment: environmentOf(system),
    path: system.needsFiles ? system.file : "./system.yaml",
    ...(system.variants && { variant: system.variants.chosen }),
    keepFiles: async (runDir, otherImage) => {
      if (system.needsFiles) await keepSystem(system, runDir, otherImage);
      await trustRun(runDir);
    },
  };
}

function adminCommandsOf({ deployment }: SystemFile): readonly string[] {
  if (deployment.kind === "external") return adminCommandsAmong(deployment.commands);
  return deployment.kind === "local" ? [] : Object.keys(deployment.orders ?? {});
}

/** Gives a client thread its first node, and the name that selects its process of the client program. */
function userOf(
  { client }: SystemFile,
  nodes: readonly NodeName[],
  thread: number,
  pinned?: NodeName,
  serving?: readonly NodeName[],
): ProgramUser {
  const program = Math.floor(thread / ((client.kind === "program" && client.outstanding) || 1));
  const isMoved = serving !== undefined && !serving.includes(pinned ?? "");
  const home = isMoved ? serving[program % serving.length] : pinned;
  // The node is in a process's environment, so a client that moves to another node needs another process.
  if (home !== undefined) return { name: `client-${program}-${home}`, number: thread, home };
  return { name: `client-${program}`, number: thread, home: nodes[program % nodes.length] ?? "" };
}

function refuseOnWindows({ client, suite, deployment, placeOf }: SystemFile): void {
  if (process.platform !== "win32") return;
  if (suite) throw new InputError(`${placeOf(["load"])}: load: needs sh. Run Whitewater in WSL 2`);
  const isInContainer = deployment.kind === "containers" && deployment.client !== null;
  if (client.kind !== "program" || isInContainer) return;
  const problem = "client programs cannot run on Windows, which has no sh and no process groups";
  const advice = "Run Whitewater in WSL 2, or set client.image";
  throw new InputError(`${placeOf(["client"])}: client: ${problem}. ${advice}`);
}

type CheckOptions = Omit<FirstCheck, "ask" | "isImpatient"> & {
  readonly env: ClientEnv;
  /** The clients of a run, whose processes stay alive for the load. Absent: the check starts and ends its own. */
  readonly clients?: RunClients | undefined;
  /** Gets each new error of a login that is tried again. */
  readonly onLoginError?: (text: string) => void;
};

/** Runs the preflight check once a system's nodes respond. Each operation uses a new client, unless clients keep consumers. */
export async function checkSystem(options: CheckOptions): Promise<void> {
  const { system, env } = options;
  const nodes = system.topology(options.nodes).entry ?? options.nodes;
  refuseOnWindows(system);
  if (system.suite !== undefined) return;
  const clients = options.clients ?? new RunClients(system, env);
  const userAt = (home: NodeName): ProgramUser => ({
    name: `client-${nodes.indexOf(home)}`,
    number: clients.programs?.reserveNumber() ?? 0,
    home,
  });
  clients.programs?.launch(nodes.map(userAt));
  const startedByMs = performance.now() + system.timeouts.startMs;
  const kept = new Map<NodeName, ProgramUser>();
  const ask: FirstCheck["ask"] = (home, invocation) =>
    new Promise<Answered>((resolve, reject) => {
      let last: Pick<Answered, "said" | "outcome"> = { said: "" };
      let mistake: string | undefined;
      const user = kept.get(home) ?? userAt(home);
      const model = models[system.model as ModelName];
      if (model?.hasConsumers || model?.hasHolders) kept.set(home, user);
      const startMs = clients.programs?.isStarting(user) ? startedByMs - performance.now() : 0;
      const client = clients.open({
        ...user,
        route: "pinned",
        timeoutMs: Math.max(operationLimitMs(system), startMs),
        onMistake: (sentence) => (mistake = redactText(quotable(sentence))),
        onAnswer: (outcome) => {
          // The operation's value may be a secret of the response, without its name.
          if (outcome.kind === "answer") learnGuesses(parseBody(outcome.text));
          const said = outcome.kind === "answer" ? summaryOf(outcome) : outcome.error;
          last = { outcome, said: redactText(said) };
        },
      });
      client.invoke(invocation, ({ error, ...rest }) => {
        if (!kept.has(home) || clients.programs === null) client.close();
        const shown = error !== undefined && { error: quotable(error) };
        const completion = { ...rest, ...shown };
        const { problem } = clients;
        const isTimeout = error?.startsWith("timeout") === true;
        if (rest.session === "refused") reject(new InputError(String(completion.error)));
        else if (problem === null) resolve({ completion, ...last, isTimeout, mistake });
        else reject(new InputError(`${system.placeOf(["client"])}: client: ${plainText(problem)}`));
      });
    });
  const end = (): void => clients.end();
  options.signal.addEventListener("abort", end, { once: true });
  try {
    await sendSetup({ ...options, nodes });
    await clients.logIn(system.logIn?.accounts.length || 1, options.onLoginError);
    for (const model of system.models)
      await runPreflight({ ...options, nodes, system: { ...system, model }, ask });
  } finally {
    options.signal.removeEventListener("abort", end);
    for (const user of kept.values()) clients.programs?.leave(user);
    if (options.clients === undefined) end();
  }
}

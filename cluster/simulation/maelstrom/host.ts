// Runs a user's Maelstrom program in the simulator. It starts a guest (a process of the program) for each node, sends `init`,
// and stops the run at a protocol violation, an exit or a message storm. Lag is a delay that Whitewater itself caused.
import type { Op } from "porcupine-ts";
import { traitsOf } from "../../../nemesis/known-faults.ts";
import { faultKinds } from "../../../nemesis/plan/fault-kinds.ts";
import type { CheckerResult } from "../../../reports/result.ts";
import { TrafficLog } from "../../../reports/traffic/traffic-log.ts";
import { formatCount, truncated } from "../../../reports/wording/describe.ts";
import { parseDurationMs } from "../../../workloads/src/yaml/units.ts";
import type { PreparedProgram } from "../../interfaces/deployment.ts";
import { ClusterError } from "../../interfaces/errors.ts";
import { processExit } from "../../interfaces/exits.ts";
import type { NodeEnv, NodeName } from "../../interfaces/node-env.ts";
import type { ProgramSystem } from "../../interfaces/system.ts";
import { nodeNames } from "../../interfaces/topology.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
import { exitsResult } from "../../run/verdict/checks/node-exits.ts";
import { classifyExit } from "../../run/verdict/exits/classify-exit.ts";
import { DataDirectory, filesBytesMax } from "../guests/data-directory.ts";
import type { Ending, Guests } from "../guests/guest.ts";
import { load } from "../guests/load.ts";
import type { CheckHistory, HostedRequest, HostedRun, ProgramHost } from "../simulator/hosted.ts";
import { type BackgroundFaults, calm } from "../simulator/world/background-faults.ts";
import { createClients, problemOf } from "./client.ts";
import type { Config, PreparedSystem } from "./config.ts";
import { createGenerator, type MaelstromGenerator } from "./generator.ts";
import { type Body, excerpt } from "./protocol.ts";
import { Router } from "./router.ts";
import { programSystem } from "./system.ts";
import { neighboursOf } from "./topologies.ts";
import { finding, outcome } from "./verdict/evidence.ts";
import { judge } from "./verdict/judge.ts";
import { excuseLag, lagCauses } from "./verdict/lag.ts";

/** Maelstrom's limit, and longer ones for real processes on a busy machine and for a restart among other faults. */
const setupSeconds = { virtual: 10, real: 25, restart: 50 };
/** A program whose messages multiply would otherwise fill the memory. */
const messagesPerSecondMax = 300_000;
const messagesPerProgress = 50_000;
const lastLinesMax = 200;

/** Loads a program into this thread. */
export function openHost(prepared: PreparedProgram): {
  readonly system: ProgramSystem;
  readonly host: ProgramHost;
  readonly systemFiles: ReadonlyMap<string, string>;
} {
  const program = prepared as PreparedSystem;
  const { config, isRealTime } = program;
  const openGuests = load(program.program);
  const open = (request: HostedRequest) => new MaelstromRun(program, openGuests(), request);
  return {
    system: programSystem(config, async () => program),
    host: { isRealTime, background: backgroundOf(config), open },
    systemFiles: new Map([[program.file, config.system]]),
  };
}

/** Several times the messages per second that flooding every link would need. Only real CPUs slow down an endless exchange. */
function stormOf({ nodes, ratePerSecond = Infinity }: HostedRequest["workload"]): number {
  return Math.min(messagesPerSecondMax, 30_000 + ratePerSecond * (100 + 4 * nodes * nodes));
}

function backgroundOf({ workload, latency, latencyDistribution }: Config): BackgroundFaults {
  // Programs take no virtual time, so messages must take some, or requests would never overlap.
  // A final poll may read ten thousand messages from a service, one by one, and has 5 s for that.
  const delayMinUs = workload === "kafka" ? 100 : 500;
  const meanUs = parseDurationMs(latency) * 1000;
  const constantUs = Math.max(delayMinUs, meanUs);
  const delays = {
    constant: { delayMinUs: constantUs, delayMaxUs: constantUs },
    uniform: { delayMinUs, delayMaxUs: 2 * constantUs - delayMinUs },
    exponential: { delayMinUs, delayMaxUs: delayMinUs, tailMeanUs: meanUs },
  }[latencyDistribution];
  return {
    ...calm,
    network: { ...calm.network, ...delays },
    clients: { delayMinUs: 50, delayMaxUs: 250 },
  };
}

/** Starts and watches the processes of one run. */
class MaelstromRun implements HostedRun {
  readonly program = { rules: null, start: (env: NodeEnv) => this.#start(env) };
  readonly pace: Guests["pace"];
  readonly openClient: HostedRun["openClient"];
  readonly generator: MaelstromGenerator;
  readonly #system: PreparedSystem;
  readonly #guests: Guests;
  readonly #nodes: readonly NodeName[];
  readonly #nowNs: () => number;
  readonly #request: HostedRequest;
  readonly #log: TrafficLog | undefined;
  readonly #router: Router;
  readonly #data = new Map<NodeName, DataDirectory>();
  #second = { endNs: 0, messages: 0 };
  #lines = 0;
  #stop: CheckerResult | null = null;
  #error: ClusterError | null = null;

  constructor(program: PreparedSystem, guests: Guests, request: HostedRequest) {
    const { workload, seed, world, traffic } = request;
    const { config } = program;
    const rng = createRng(seed).fork("maelstrom");
    const { network } = backgroundOf(config);
    this.#system = program;
    this.#guests = guests;
    this.#request = request;
    this.#nodes = nodeNames(workload.nodes, config);
    this.#nowNs = () => world().now();
    this.#log = traffic && new TrafficLog(traffic, this.#nowNs);
    this.#router = new Router({ nodes: this.#nodes, world, network, rng, log: this.#log });
    this.generator = createGenerator(config.workload, workload, rng.fork("load"), this.#nowNs);
    this.openClient = createClients(config.workload);
    this.pace = guests.pace;
  }

  stoppedBy(): CheckerResult | null {
    return this.#stop;
  }

  judge(ops: readonly Op[], checkHistory: CheckHistory): CheckerResult[] {
    const { counts: messages, stray } = this.#router;
    return judge({
      ...this.#system,
      ops,
      checkHistory,
      messages,
      stray,
      isInterrupted: this.#request.isInterrupted?.() === true,
      lag: this.#lag(),
      finalNs: this.generator.finalNs(),
    });
  }

  close(): void {
    this.#guests.close();
    if (this.#error !== null) throw this.#error;
  }

  #start(env: NodeEnv): void {
    if (this.#stop !== null) {
      this.#admit(env);
      return;
    }
    const { node, clock } = env;
    const isRestart = this.#data.has(node);
    const data = this.#data.get(node) ?? new DataDirectory(filesBytesMax / this.#nodes.length);
    this.#data.set(node, data);
    const lastLines: string[] = [];
    const stderr = (line: string): void => {
      if (lastLines.push(line) > 2 * lastLinesMax) lastLines.splice(0, lastLinesMax);
      this.#log?.printed(node, line);
      env.log(line);
    };
    const guest = this.#guests.start({
      args: this.#system.config.args ?? [],
      // Once the run is stopped, no other node gets the chance to enter the same endless loop.
      clock: { ...clock, setTimer: (ms, run) => clock.setTimer(ms, () => this.#stop ?? run()) },
      seed: env.randomSeed(),
      data,
      stdout: (line) => this.#onOutput(env, line),
      stderr,
      ended: (ending) => {
        if (ending.kind === "crash") ending.reason.split("\n").forEach(stderr);
        this.#stop ??= excuseLag(this.#resultOf(node, ending, lastLines.join("\n")), this.#lag());
      },
    });
    env.onSignal?.((signal) =>
      signal === "kill" ? guest.kill() : guest.setPaused?.(signal === "pause"),
    );
    this.#router.connect(env, (line) => this.#stop ?? guest.input(line));
    const { workload, topology } = this.#system.config;
    const requests: Body[] = [{ type: "init", node_id: node, node_ids: this.#nodes }];
    if (workload === "broadcast")
      requests.push({ type: "topology", topology: neighboursOf(topology, this.#nodes) });
    this.#setUp(env, requests, isRestart);
  }

  /** Sends the requests in turn, and then admits clients. */
  #setUp(env: NodeEnv, pending: Body[], isRestart: boolean): void {
    const { node, clock } = env;
    const sendNext = (): void => {
      const [request] = pending;
      if (request === undefined) {
        this.#admit(env);
        return;
      }
      const { type } = request;
      this.#router.request("c0", node, request, (response) => {
        // Maelstrom has no schema for init_ok.
        const checked = type === "init" ? { type: response["type"] } : response;
        const problem = problemOf(checked, `${type}_ok`);
        if (problem === null) {
          pending.shift();
          clock.setTimer(0, sendNext);
        } else {
          const what = `responded to ${type} with ${excerpt(response)}: ${problem}`;
          this.#stop ??= this.#violation(node, what);
        }
      });
    };
    const firstLimit = this.#system.isRealTime ? setupSeconds.real : setupSeconds.virtual;
    const limit = isRestart ? setupSeconds.restart : firstLimit;
    // Counting single seconds leaves out the time in which the node is paused.
    const watch = (seconds: number): void => {
      if (pending[0] === undefined) return;
      if (seconds === limit) {
        const what = `did not respond to ${pending[0]["type"]} within ${limit} s`;
        this.#stop ??= excuseLag(this.#silence(node, what, isRestart), this.#lag());
      }
      if (this.#stop === null) clock.setTimer(1000, () => watch(seconds + 1));
      else if (isRestart) this.#admit(env);
    };
    watch(0);
    sendNext();
  }

  /** A stopped run needs this too, or the nemesis would wait for the node and then blame the environment. */
  #admit({ node, clock, server }: NodeEnv): void {
    this.#router.release(node);
    server.serve(({ path, body }, respond) => {
      if (body === undefined) respond({ status: 200, body: clock.wallMs() });
      else this.#router.request(path, node, body as Body, (body) => respond({ status: 200, body }));
    });
  }

  #silence(node: NodeName, what: string, isRestart: boolean): CheckerResult {
    const hint = this.#router.stray ?? "End each message with a line break, and flush the output";
    if (!isRestart) return this.#violation(node, `${what}. ${hint}`);
    if (faultKinds(this.#request.workload.nemesis).every((kind) => traitsOf(kind).onlyRestarts))
      return this.#violation(node, `${what} of its restart`);
    const doubt = "Another fault may have delayed it, so test with kills alone";
    return outcome("protocol", "unknown", `${node} ${what} of its restart. ${doubt}`);
  }

  #onOutput(env: NodeEnv, line: string): void {
    if (this.#stop !== null) return;
    const problem = this.#router.send(env, line);
    if (problem !== null)
      this.#stop = this.#violation(
        env.node,
        `printed the line \`${truncated(line, 200)}\`, which ${problem}`,
      );
    if (++this.#lines % messagesPerProgress === 0) {
      const time = (this.#nowNs() / 1e9).toFixed(1);
      this.#request.onProgress?.(
        `[${time}s] the nodes have sent ${formatCount(this.#lines)} messages`,
      );
    }
    if (this.#nowNs() >= this.#second.endNs)
      this.#second = { endNs: this.#nowNs() + 1e9, messages: 0 };
    const limit = this.#system.isRealTime ? messagesPerSecondMax : stormOf(this.#request.workload);
    if (++this.#second.messages <= limit) return;
    const summary = `the nodes sent more than ${formatCount(limit)} messages in one second, such as ${truncated(line, 200)}. Check that they do not forward messages for ever`;
    this.#stop ??= this.#system.isRealTime
      ? outcome("messages", "unknown", summary)
      : this.#needsProcesses(summary);
  }

  #needsProcesses(why: string): CheckerResult {
    const advice = "To use real processes, set `realTime: true` in the system file.";
    this.#error = new ClusterError("E_UNSUPPORTED", `${why}.\n${advice}`);
    return outcome("program", "unknown", why);
  }

  #lag(): string | undefined {
    if (!this.#guests.hasLagged?.()) return undefined;
    return this.#system.isRealTime ? lagCauses.real : lagCauses.virtual;
  }

  #violation(node: NodeName, what: string): CheckerResult {
    const place = { time: this.#nowNs(), nodes: [node] };
    return finding("protocol", { ...place, class: "broken-protocol", reason: `${node} ${what}` });
  }

  #resultOf(node: NodeName, ending: Ending, log: string): CheckerResult {
    if (ending.kind === "unsupported" && ending.isDiskFull) {
      const summary = `${node} stored ${ending.call}, its share of the ${filesBytesMax / 2 ** 20} MiB that the simulator keeps in memory, so the run was stopped. Write less, or pass --real-time to use your disk`;
      return outcome("files", "unknown", summary, { isRunaway: true });
    }
    if (ending.kind === "unsupported") {
      const summary = `${node} used ${ending.call}, which the simulator does not support`;
      return this.#needsProcesses(summary);
    }
    if (ending.kind === "watchdog") {
      const summary = `${node} computed for ${Math.round(ending.afterMs / 1000)} s without waiting for a message or a timer, so the run was stopped. Look for an endless loop. A program that waits in a busy loop needs --real-time`;
      return outcome("watchdog", "unknown", summary, { isRunaway: true });
    }
    const code = ending.kind === "exit" ? ending.code : null;
    const signal = (ending.kind === "crash" && ending.signal) || null;
    const exit = processExit({ node, atNs: this.#nowNs(), ending: { code, signal }, log });
    const reason = ending.kind === "crash" ? ending.reason : exit.reason;
    if (this.#system.isRealTime && classifyExit(exit).blame === "host") {
      const message = `this machine could not run ${node}, or killed it: ${reason}`;
      this.#error = new ClusterError("E_NODE_EXITED", [message, ...exit.lastLines].join("\n  "));
    }
    return exitsResult([{ ...exit, reason, isFatal: false }]);
  }
}

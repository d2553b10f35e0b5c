import { readFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { gunzip } from "node:zlib";
import type { ClockSetting } from "../../../interfaces/control.ts";
import { ClusterError } from "../../../interfaces/errors.ts";
import {
  crashDespite,
  crashDespiteDisk,
  endingOf,
  hitBug,
  type ProcessExit,
  processExit,
} from "../../../interfaces/exits.ts";
import { type NodeFile, nodeFiles } from "../../../interfaces/node-launch.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { podFiles } from "../../agent/agent-protocol.ts";
import type { ClockSkew } from "../../agent/clock-file.ts";
import { createTurns } from "../../in-turn.ts";
import type { Creation } from "../../real-cluster.ts";
import { type RealNode, terminateWithinMs } from "../../real-node.ts";
import { readContainerLog } from "../engine/container-log.ts";
import { engineError, reasonOf, statusOf } from "../engine/engine-error.ts";
import { pauseBetweenCommands } from "../engine/exec-turns.ts";
import { runScript } from "../engine/run-script.ts";
import { followContainer } from "./follow-container.ts";
import { freezeContainer } from "./freeze-container.ts";
import type { Pod } from "./pod.ts";
import { processState } from "./process-state.ts";
import { readLogFiles, readPodLogs } from "./read-logs.ts";
import { nextRestart, noRestarts, type Restarts } from "./restart-policy.ts";
import { createHealthCheck } from "./service-health.ts";

const readWithinMs = scaled(120_000);
const restartPauseMs = 500;
/** A process may notice a fault only after its heal. A later exit is a finding again. */
const exitGraceMs = 10_000;
/** A node outside its cluster may exit, but a crash is still a bug. */
export const outside = "outside";
/** A node whose disk fails may exit, but some crashes are still bugs. */
export const failingDisk = "disk fault";

/** One execution of a node's process, from start to exit. */
type Life = {
  readonly startedMs: number;
  /** The wall-clock time before which the container's log is that of earlier processes. */
  sinceMs: number;
  /** How Whitewater is ending the process. */
  end?: "kill" | "stop";
  /** Until then, a fault gives the process a reason to exit. */
  mayExitUntilMs: number;
  /** The same without `failingDisk`: until then, every exit is excused. */
  mayCrashUntilMs: number;
  hasCrashed?: boolean;
  ended: Promise<void>;
};

export type NodeContainer = RealNode & {
  /**
   * While a cause such as `full disk` is allowed, an exit is not reported, except a crash of a node that is `outside`. That also holds for 10 s afterwards, unless the node
   * restarts or `hasGrace` is false. That is the default under a restart policy, because nothing else would restart the service.
   */
  allowExit(cause: string, isAllowed: boolean, hasGrace?: boolean): void;
  /** Whether the latest process exited unexpectedly and is not restarted. */
  hasCrashed(): boolean;
  /** Leaves the container as it is and stops watching it. Returns how the user can reach the node. */
  leave(): Promise<{ readonly isUp: boolean; readonly look: string }>;
};

type Options = Pick<Creation, "onExit" | "onStart" | "watchOutput"> & {
  /** Whether the node is restarted when it exits on its own. */
  readonly isRestarted: boolean;
};

/** A node in its container. Calls are serialized. */
export function createNodeContainer(
  pod: Pod,
  { onExit, onStart, isRestarted, watchOutput }: Options,
): NodeContainer {
  const clock = createContainerClock(pod);
  const inTurn = createTurns();
  let life: Life | null = null;
  let pid: number | null = null;
  let unfollow: (() => void) | null = null;
  const left = new AbortController();
  const exitCauses = new Set<string>();

  async function watch(watched: Life, restarts: Restarts): Promise<void> {
    const ended = await untilExit(pod, watched, left.signal);
    if (ended === null || (exitCauses.has(outside) && !ended.lost && !hitBug(ended))) return;
    const { status, ...exit } = ended;
    const ranMs = performance.now() - watched.startedMs;
    const next =
      pod.service && status !== undefined
        ? nextRestart(pod.service, restarts, { status, ranMs })
        : isRestarted && { count: 0, pauseMs: restartPauseMs };
    if (typeof next === "object") return void startAgain(watched, exit, next);
    watched.hasCrashed = true;
    onExit(next === false ? exit : { ...exit, reason: `${exit.reason}. ${next}` });
  }

  async function startAgain(ended: Life, exit: ProcessExit, next: Restarts): Promise<void> {
    onExit({ ...exit, isRestarted: true });
    await sleep(next.pauseMs, undefined, { ref: false });
    await inTurn(async () => {
      // Restart it, unless a fault keeps it down or has already started it.
      if (life === ended && !left.signal.aborted) await start(next);
    }).catch((error: Error) => onExit(notRestarted(exit, error)));
  }

  async function stop({ isGraceful }: { readonly isGraceful: boolean }): Promise<void> {
    if (life === null) return;
    life.end = isGraceful ? "stop" : "kill";
    if (isGraceful) await askToStop(pod, life.ended);
    pid = null;
    const call = pod.container.kill({ signal: "SIGKILL" });
    await reach(pod, { aim: (state) => !state.Running, what: "killed", call });
    await life.ended;
    unfollow?.();
    life = null;
  }

  async function start(restarts = noRestarts): Promise<void> {
    const { container } = pod;
    await pod.beforeStart?.();
    await clock.beforeStart();
    if (watchOutput !== null && !(await container.inspect()).State.Running) {
      unfollow?.();
      unfollow = await followContainer(container, watchOutput(pod.node));
    }
    const [calledMs, call] = [Date.now(), container.start()];
    const isNew = await reach(pod, { aim: (state) => state.Running, what: "started", call });
    if (isNew) {
      life = newLife(exitCauses, calledMs);
      life.ended = watch(life, restarts);
      onStart(pod.node);
    }
    await clock.afterStart();
    pid = await findPid(pod, life);
  }

  return {
    kill: () => inTurn(() => stop({ isGraceful: false })),
    terminate: () => inTurn(() => stop({ isGraceful: true })),
    start: () => inTurn(() => start()),
    pause: () => inTurn(() => pause(pod)),
    resume: () => inTurn(() => resume(pod)),
    setClock: (setting) => inTurn(() => clock.set(setting)),
    ...(pod.turnsClocks && { readClock: () => pod.agent.ask("wall", {}) }),
    state: () => processState(pod.container, pid),
    ...(pod.service && { whyUnhealthy: createHealthCheck(pod) }),
    pid: () => pid,
    hasCrashed: () => life?.hasCrashed === true,
    allowExit(cause, isAllowed, hasGrace = (pod.service?.restarts ?? "never") === "never") {
      exitCauses[isAllowed ? "add" : "delete"](cause);
      if (life) Object.assign(life, deadlinesOf(exitCauses, hasGrace ? life : undefined));
    },
    leave: () =>
      inTurn(async () => {
        left.abort();
        unfollow?.();
        return howToReach(pod);
      }),
    read: (file, bytesMax) => readNodeFile(pod, file, bytesMax),
  };
}

function notRestarted(exit: ProcessExit, { message }: Error): ProcessExit {
  return { ...exit, lost: "node", reason: `${exit.reason}. It could not be restarted: ${message}` };
}

function newLife(exitCauses: ReadonlySet<string>, sinceMs: number): Life {
  return {
    startedMs: performance.now(),
    sinceMs,
    ...deadlinesOf(exitCauses),
    ended: Promise.resolve(),
  };
}

type Deadlines = Pick<Life, "mayExitUntilMs" | "mayCrashUntilMs">;

function deadlinesOf(causes: ReadonlySet<string>, before?: Deadlines): Deadlines {
  const others = causes.difference(new Set([failingDisk]));
  return {
    mayExitUntilMs: exitDeadline(causes, before?.mayExitUntilMs ?? 0),
    mayCrashUntilMs: exitDeadline(others, before?.mayCrashUntilMs ?? 0),
  };
}

export function exitDeadline(
  causes: ReadonlySet<string>,
  untilMs: number,
  nowMs: number = performance.now(),
): number {
  const hasCause = [...causes].some((cause) => cause !== outside);
  return hasCause ? Number.POSITIVE_INFINITY : Math.min(untilMs, nowMs + exitGraceMs);
}

/** Sends the stop signal, and waits for `ended` during the grace period. A container's first process ignores a signal that it does not handle. */
async function askToStop(pod: Pod, ended: Promise<void>): Promise<void> {
  const { container, service } = pod;
  const config = (await container.inspect()).Config as { StopSignal?: string };
  const call = container.kill({ signal: config.StopSignal || "SIGTERM" });
  await reach(pod, { aim: (state) => !state.Running, what: "terminated", call });
  const graceMs = service?.stopWithinMs ?? terminateWithinMs;
  await Promise.race([ended, sleep(graceMs, undefined, { ref: false })]);
}

async function pause(pod: Pod): Promise<void> {
  const call = freezeContainer(() => pauseBetweenCommands(pod.engine, pod.container));
  await reach(pod, { aim: (state) => state.Paused, what: "paused", call });
}

async function resume(pod: Pod): Promise<void> {
  const call = pod.container.unpause();
  await reach(pod, { aim: (state) => !state.Paused, what: "resumed", call });
}

async function howToReach({ container }: Pod): ReturnType<NodeContainer["leave"]> {
  const { Name: name, State: state } = await container.inspect();
  const hasShell = state.Running && (await runScript(container, ":")).code === 0;
  const look = hasShell ? `docker exec -it ${name.slice(1)} sh` : `docker logs ${name.slice(1)}`;
  return { isUp: state.Running, look };
}

async function readNodeFile(pod: Pod, file: NodeFile, bytesMax: number): Promise<Buffer> {
  // Docker limits the log's size, and the caller clips it when saving.
  if (file === "log") return readPodLogs(pod);
  // Read through the agent, which runs while its node is down. A long trace takes a while on a busy machine.
  const path = nodeFiles(podFiles.node)[file];
  const packed = await pod.agent.ask("read", { file: path, bytesMax }, readWithinMs);
  // Measure the clock offset now, so that the estimate covers the last line.
  await pod.clock.ask();
  return pod.clock.correct(await promisify(gunzip)(Buffer.from(packed, "base64")));
}

/** The pid that the engine reports, if that process exists on this machine and belongs to the container. */
async function findPid({ container }: Pod, life: Life | null): Promise<number | null> {
  try {
    const { Pid, StartedAt } = (await container.inspect()).State;
    // The clock of an engine in a virtual machine may be behind.
    if (life) life.sinceMs = Math.min(life.sinceMs, Date.parse(StartedAt));
    const cgroup = await readFile(`/proc/${Pid}/cgroup`, "utf8");
    return cgroup.includes(container.id) ? Pid : null;
  } catch {
    return null; // it has ended already, or the engine runs on another machine
  }
}

type State = Awaited<ReturnType<Pod["container"]["inspect"]>>["State"];

/**
 * True if the call changed the state, false if the state was already reached. The engine rejects a redundant call with a
 * status that varies by version, so the container's state decides.
 */
async function reach(
  { node, container }: Pod,
  {
    aim,
    what,
    call,
  }: {
    readonly aim: (state: State) => boolean;
    readonly what: string;
    readonly call: Promise<unknown>;
  },
): Promise<boolean> {
  try {
    await call;
    return true;
  } catch (error) {
    // The state was reached at the time of the call. A process that was about to exit may have done so since.
    if (statusOf(error) === 304) return false;
    const isRefusal = [409, 500].includes(statusOf(error) ?? 0);
    if (isRefusal && aim((await container.inspect()).State)) return false;
    const details = { node, container: container.id };
    throw engineError(`${node} could not be ${what}`, error, { details });
  }
}

/** A crash prints its cause before the stack traces of all threads. */
const linesRead = 10_000;
/** How long a process may need to print its crash report. */
const reportMs = 3000;

/** Waits until a node's process exits, and returns how. Null if the exit was expected by then, or `signal` is aborted. */
async function untilExit(
  { node, container, logs, originNs, version }: Pod,
  life: Life,
  signal: AbortSignal,
): Promise<(ProcessExit & { readonly status?: number }) | null> {
  const now = (): number => Number(process.hrtime.bigint()) - originNs;
  try {
    const { StatusCode } = (await container.wait({ abortSignal: signal })) as {
      readonly StatusCode: number;
    };
    const atNs = now();
    if (performance.now() < life.mayCrashUntilMs) return null;
    const mayExit = performance.now() < life.mayExitUntilMs;
    const [{ end, sinceMs }, ending] = [life, endingOf(StatusCode)];
    const isKilled = end !== undefined && ending.signal === "SIGKILL";
    const since = Math.max(sinceMs, isKilled ? Date.now() - reportMs : 0) / 1000;
    const printed = String(await readContainerLog(container, { tail: linesRead, since }));
    const isOutOfMemory = end === undefined && (await container.inspect()).State.OOMKilled;
    const exitIn = (log: string) => processExit({ node, atNs, ending, isOutOfMemory, log });
    // A file that cannot be read must not turn an excused exit into a lost node.
    const files = mayExit ? await readLogFiles(container, logs).catch(() => []) : [];
    const seen = mayExit ? crashDespiteDisk([printed, ...files], exitIn) : exitIn(printed);
    if (seen === null) return null;
    const exit = end ? crashDespite(end, seen) : seen;
    // No restart policy applies to a process that Whitewater has killed.
    if (exit === null || exit.signal !== seen.signal) return exit;
    if (version === undefined) return { ...exit, status: StatusCode };
    return { ...exit, reason: `${exit.reason}, after its restart into the version ${version}` };
  } catch (error) {
    if (signal.aborted) return null;
    const reason = `Whitewater lost track of its container: ${reasonOf(error)}`;
    // An engine that responds with an error is still reachable for the other nodes.
    const lost = statusOf(error) === null ? "runtime" : "node";
    return { node, reason, atNs: now(), isFatal: false, lost, lastLines: [] };
  }
}

/** The skew of one node's wall clock, preserved across restarts. */
type ContainerClock = {
  set(setting: ClockSetting): Promise<void>;
  /** Call the start hooks before and after each start, because a rate counts from the start of the process. */
  beforeStart(): Promise<void>;
  afterStart(): Promise<void>;
};

function createContainerClock(pod: Pod): ContainerClock {
  const { agent, wantsClock, turnsClocks } = pod;
  let skew: ClockSkew | null = null;

  async function startedAtMs(): Promise<number | null> {
    const { State: state } = await pod.container.inspect();
    return state.Running ? Date.parse(state.StartedAt) : null;
  }

  return {
    async set(setting) {
      if (!wantsClock && (setting.offsetMs !== 0 || setting.rate !== 1)) {
        const message = 'the cluster was started without the "clock" capability';
        throw new ClusterError("E_DOCKER", message);
      }
      if (turnsClocks) {
        // The agent finds the new programs after each start.
        await agent.ask("turn", setting);
        return;
      }
      const args = { ...setting, sinceMs: null, startedAtMs: await startedAtMs() };
      const { sinceMs } = await agent.ask("clock", args);
      skew = { ...setting, sinceMs };
    },
    async beforeStart() {
      if (skew === null || skew.rate === 1 || (await startedAtMs()) !== null) return;
      // The process starts soon, so its clock is nearly right from the first reading.
      await agent.ask("clock", { ...skew, startedAtMs: null });
    },
    async afterStart() {
      if (skew === null || skew.rate === 1) return;
      await agent.ask("clock", { ...skew, startedAtMs: await startedAtMs() });
    },
  };
}

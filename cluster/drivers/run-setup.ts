import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { SetupStep } from "../interfaces/container.ts";
import type { BootOptions } from "../interfaces/control.ts";
import { ClusterError } from "../interfaces/errors.ts";
import type { Address, NodeName } from "../interfaces/node-env.ts";
import { durationText, raiseTimeout } from "../interfaces/timeouts.ts";
import { outputSummary } from "../interfaces/utilities/output-summary.ts";
import { quotable } from "../interfaces/utilities/plain-text.ts";
import { scaled } from "../interfaces/utilities/timeout-scale.ts";
import { noShell, type ScriptEnd, type Shell } from "./shell.ts";

/** The pause between two attempts of a `setup` command of the system file, and between two checks of a port. */
const pauseMs = 250;
const connectWithinMs = scaled(1000);
const linesQuoted = 5;

export type SetupOptions = Pick<BootOptions, "signal" | "onProgress" | "onDetail"> & {
  /** `timeouts.start`. */
  readonly startMs: number;
  readonly clients: Readonly<Record<NodeName, Address>>;
  /** Whether a node has exited and will not be restarted. */
  readonly hasNodeEnded: () => boolean;
};

/** The nodes whose port is still closed, and when the last port opened. */
type Ports = { readonly closed: Set<NodeName>; openedMs: number };

/**
 * Runs each step until it succeeds, because it may come before the nodes have found each other. False when a node has
 * exited for good.
 *
 * The steps do not wait for the ports, which some systems open only after their setup. But while a port is closed the
 * system counts as starting, so a slow start uses up `timeouts.start` and not `timeouts.setup`.
 */
export async function runSetup(
  shell: Shell,
  steps: readonly SetupStep[],
  options: SetupOptions,
): Promise<boolean> {
  if (steps.length === 0) return true;
  const over = new AbortController();
  const ports = watchPorts(options.clients, over.signal);
  const startEndMs = performance.now() + options.startMs;
  try {
    for (const step of steps) {
      const beganMs = performance.now();
      const endMs = (): number =>
        ports.closed.size > 0
          ? Math.max(startEndMs, beganMs + step.withinMs)
          : Math.max(ports.openedMs, beganMs) + step.withinMs;
      const end = await repeat(shell, step, endMs, options);
      if (end === null) return false;
      if (end.code !== 0) throw await timedOut(shell, step, end, ports, options.startMs);
    }
    return true;
  } finally {
    over.abort();
  }
}

/** The end of the last attempt; null when a node has exited for good. */
async function repeat(
  { run, errorOf }: Shell,
  { script, withinMs }: SetupStep,
  endMs: () => number,
  { signal, onProgress, onDetail, hasNodeEnded }: SetupOptions,
): Promise<ScriptEnd | null> {
  onProgress(`running setup: ${script.trim()}`);
  for (let attempt = 1; ; attempt += 1) {
    const end = await run(script, { withinMs, signal });
    signal.throwIfAborted();
    for (const line of end.said === "" ? [] : quotable(end.said).split("\n"))
      onDetail?.(`setup | ${line}`);
    onDetail?.(`setup attempt ${attempt} ${outcomeOf(end)}`);
    if (end.code === 0) return end;
    if (hasNodeEnded()) return null;
    if (end.said.includes(noShell)) throw errorOf(`setup: \`${script.trim()}\``, end.said);
    if (performance.now() > endMs()) return end;
    await sleep(pauseMs);
  }
}

function outcomeOf({ code, isStopped }: ScriptEnd): string {
  if (isStopped) return "did not finish and was stopped";
  return code === null ? "could not be run" : `exited with code ${code}`;
}

async function timedOut(
  { node, lastLines }: Shell,
  { place, script, withinMs }: SetupStep,
  end: ScriptEnd,
  { closed }: Ports,
  startMs: number,
): Promise<ClusterError> {
  const log = await lastLines(linesQuoted);
  const output = outputSummary(end.said);
  const waitedMs = closed.size > 0 ? Math.max(startMs, withinMs) : withinMs;
  const lines = [
    `${place}: setup: \`${script.trim()}\` did not succeed in ${node} within ${durationText(waitedMs)}`,
    `The last attempt ${outcomeOf(end)}${output === "" ? "." : `: ${output}`}`,
    ...(log === "" ? [] : [`The log of ${node} ends with:`]),
    ...(log === "" ? [] : log.split("\n").map((line) => `  ${line}`)),
    end.isStopped
      ? `If the command needs longer, ${raiseTimeout("setup", withinMs)}.`
      : `Fix the command. If it only fails because the system is not ready yet, ${raiseTimeout("setup", withinMs)}.`,
  ];
  if (closed.size > 0) {
    const advice = `If the system needs longer to start, ${raiseTimeout("start", startMs)}.`;
    lines.push(`The port of ${[...closed].join(", ")} is still closed. ${advice}`);
  }
  return new ClusterError("E_NODE_UNHEALTHY", lines.join("\n  "), { node, waitedMs });
}

function watchPorts(clients: SetupOptions["clients"], over: AbortSignal): Ports {
  const ports: Ports = { closed: new Set(Object.keys(clients)), openedMs: 0 };
  const watch = async (node: NodeName, address: Address): Promise<void> => {
    while (!(await accepts(address))) {
      await sleep(pauseMs, undefined, { ref: false });
      if (over.aborted) return;
    }
    ports.closed.delete(node);
    ports.openedMs = performance.now();
  };
  for (const [node, address] of Object.entries(clients)) void watch(node, address);
  return ports;
}

function accepts({ host, port }: Address): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: connectWithinMs });
    const settle = (isOpen: boolean): void => {
      socket.destroy();
      resolve(isOpen);
    };
    socket.on("connect", () => settle(true));
    for (const event of ["timeout", "error"]) socket.on(event, () => settle(false));
  });
}

import { createInterface } from "node:readline";
import { parseJsonOr } from "porcupine-ts/internal";
import { ClusterError } from "../../../interfaces/errors.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { bundleModule } from "../../bundle-program.ts";
import { type Answer, createRpcClient } from "../../rpc.ts";
import { awaitPod } from "../api/await-pod.ts";
import type { Kubectl } from "../api/kubectl.ts";
import { runProgram } from "../api/run-program.ts";
import { createPatiently } from "../create-objects.ts";
import { agentPod } from "./agent-pod.ts";
import { keepLease } from "./keep-lease.ts";
import type { MachineCalls, MachineCommand, NetworkFound } from "./machine-protocol.ts";

/** The host's connection to the agent of one machine. */
export type Machine = {
  ask<Kind extends keyof MachineCalls>(
    kind: Kind,
    args: Parameters<MachineCalls[Kind]>[0],
    withinMs?: number,
  ): ReturnType<MachineCalls[Kind]>;
  /** Undoes the machine's faults. A lost agent's pod does that without being asked. */
  close(): Promise<void>;
};

export type MachineOptions = {
  readonly kubectl: Kubectl;
  readonly image: string;
  /** The name of the agent's pod. */
  readonly name: string;
  readonly machine: string;
  /** Aborts only the start. */
  readonly signal: AbortSignal;
  readonly onNetwork: (found: NetworkFound) => void;
  readonly onLost: (error: Error) => void;
};

/** Includes the installation of iptables. */
const startWithinMs = scaled(180_000);

export async function openMachine(options: MachineOptions): Promise<Machine> {
  const { kubectl, image, name, machine, signal, onNetwork, onLost } = options;
  const [podAgent, undo] = await Promise.all([
    codeOf("./agent/agent-main"),
    codeOf("./kubernetes/agents/machine/undo-main"),
    createPatiently(kubectl, agentPod(image, { name, machine }), {
      signal,
      withinMs: startWithinMs,
    }),
  ]);
  await awaitPod(kubectl, name, signal);
  const stream = await runProgram(kubectl, name, "./kubernetes/agents/machine/machine-main");
  const errorOf = (what: string): Error =>
    new ClusterError("E_AGENT", `the agent on the Kubernetes node ${machine} ${what}`);
  const rpc = createRpcClient<MachineCommand>(
    (request) => stream.stdin.write(`${JSON.stringify(request)}\n`),
    errorOf,
  );
  const ask: Machine["ask"] = (kind, args, withinMs) =>
    rpc.ask({ kind, args }, withinMs) as ReturnType<MachineCalls[typeof kind]>;
  let isOpen = true;
  const end = (reason: string): void => {
    isOpen = false;
    stopRenewing();
    rpc.onGone(reason);
    stream.close();
  };
  const lose = (reason: string): void => {
    if (!isOpen) return;
    end(reason);
    onLost(errorOf(reason));
  };
  const renew = (leaseMs: number) => ask("renew", { leaseMs }, leaseMs);
  const stopRenewing = keepLease(kubectl, { pod: name, renew, onLost: lose });
  void stream.ended.then((errors) => lose(`was lost: ${errors || "its stream closed"}`));
  createInterface({ input: stream.stdout }).on("line", (line) => {
    // The stream may end within a line.
    const message = parseJsonOr(line, null) as Answer | NetworkFound | null;
    if (message === null) lose("was lost: its stream broke off");
    else if ("id" in message) rpc.onAnswer(message);
    else onNetwork(message);
  });

  const stop = (): void => end("was closed");
  signal.addEventListener("abort", stop);
  try {
    signal.throwIfAborted();
    await ask("start", { podAgent, undo }, startWithinMs);
  } catch (error) {
    stop();
    throw error;
  } finally {
    signal.removeEventListener("abort", stop);
  }
  return {
    ask,
    async close() {
      if (isOpen) await ask("close", {}).finally(stop);
    },
  };
}

async function codeOf(module: string): Promise<string> {
  return Buffer.from((await bundleModule(module)).code).toString();
}

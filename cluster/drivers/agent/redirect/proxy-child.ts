import { spawn } from "node:child_process";
import { once } from "node:events";
import { createRpcClient, type RpcClient } from "../../rpc.ts";
import type { AgentCalls, ProxyCalls, ProxyCommand } from "../agent-protocol.ts";

// Starts the call proxy, which reads a service's calls to other services and can fail one. The proxy has its own process, so
// that a busy agent delays no call, and a crash of the proxy can be reported.

let client: RpcClient<ProxyCommand> | undefined;

export const runProxy: AgentCalls["runProxy"] = async ({ code, caller, node }) => {
  // Its error output could quote a call, with its values.
  const child = spawn(process.execPath, ["-", caller, node], {
    stdio: ["pipe", "ignore", "ignore", "ipc"],
  });
  const ignore = (): void => undefined; // the exit reports a failed write
  client = createRpcClient(
    (request) => child.send(request, ignore),
    (what) => new Error(`the call proxy ${what}`),
  );
  child.on("message", client.onAnswer);
  child.stdin?.on("error", ignore).end(code);
  const ending = await once(child, "exit").then(
    ([status, signal]) => `exited with ${signal ?? `code ${status}`}`,
    (error: Error) => `did not start: ${error.message}`,
  );
  client.onGone(ending);
  return ending;
};

export function askProxy<Kind extends keyof ProxyCalls>(
  kind: Kind,
  withinMs?: number,
): ProxyCalls[Kind] {
  const ask = async (args: unknown): Promise<unknown> => {
    if (client === undefined) throw new Error("the call proxy is not running");
    return client.ask({ kind, args }, withinMs);
  };
  return ask as ProxyCalls[Kind];
}

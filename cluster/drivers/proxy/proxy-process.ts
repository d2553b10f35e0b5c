import { spawn } from "node:child_process";
import { once } from "node:events";
import { ClusterError } from "../../interfaces/errors.ts";
import type { Address } from "../../interfaces/node-env.ts";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";
import { bundleModule } from "../bundle-program.ts";
import { type Answer, createRpcClient, type RpcClient } from "../rpc.ts";

/** A proxy that runs in a separate process. */
export type ProxyProcess<Command> = Pick<RpcClient<Command>, "ask"> & {
  /** Its listening addresses, keyed by the names in its first command. */
  readonly addresses: Readonly<Record<string, Address>>;
  /** Ends the process; idempotent. */
  close(): Promise<void>;
  /** Detaches from the process, which then decides when to exit. */
  leave(): void;
};

/** Runs the module at `path` as a proxy, and sends it its first command. */
export type StartProxy = <Command extends { readonly kind: string }>(
  path: string,
  start: Command,
) => Promise<Omit<ProxyProcess<Command>, "leave">>;

const exitWithinMs = scaled(1000);

/**
 * Starts a module as a separate process. It is bundled, so that it starts quickly and the same way from sources and from a
 * build. It runs outside the terminal's process group, so that it survives Ctrl-C until the run is torn down. It exits with
 * its parent, however the parent exits.
 */
export async function startProxyProcess<Command extends { readonly kind: string }>(
  path: string,
  start: Command,
): Promise<ProxyProcess<Command>> {
  const { code } = await bundleModule(path);
  const child = spawn(process.execPath, ["-", path], {
    detached: true,
    env: {},
    // Do not inherit standard error, because its reader would wait for a proxy that outlives this process.
    stdio: ["pipe", "ignore", "pipe", "ipc"],
  });
  child.stderr?.pipe(process.stderr, { end: false });
  // If the process dies before reading its input, its exit reports that.
  child.stdin?.on("error", () => undefined);
  child.stdin?.end(code);
  const exited = once(child, "exit").catch(() => undefined);
  const { ask, onAnswer, onGone } = createRpcClient<Command>(
    (request) => child.send(request),
    (what) => new ClusterError("E_PROXY", `the proxy process ${what}`),
  );
  child.on("error", (error) => onGone(`failed: ${error.message}`));
  child.on("exit", (status, signal) => onGone(`ended (${signal ?? status})`));
  child.on("message", (answer) => onAnswer(answer as Answer));

  async function close(): Promise<void> {
    if (child.connected) child.disconnect();
    const timer = setTimeout(() => child.kill("SIGKILL"), exitWithinMs);
    await exited;
    clearTimeout(timer);
  }

  function leave(): void {
    child.disconnect();
    child.stderr?.destroy();
    child.unref();
  }

  try {
    const addresses = (await ask(start)) as ProxyProcess<Command>["addresses"];
    return { ask, close, leave, addresses };
  } catch (error) {
    await close();
    throw error;
  }
}

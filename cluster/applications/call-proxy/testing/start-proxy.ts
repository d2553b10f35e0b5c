import { connect, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { Test } from "tap";
import type { CallFault } from "../../../interfaces/named-calls.ts";
import { ProxyCore } from "../proxy-core.ts";

export type StartedProxy = {
  readonly core: ProxyCore;
  readonly port: number;
  /** Returns the function that disarms. */
  arm(name: string, fault: CallFault, occurrence?: number): () => void;
  awaitHit(): Promise<void>;
};

/** Starts a proxy for a server on loopback. */
export async function startProxy(
  t: Test,
  serverPort: number,
  watch?: (upstream: Socket) => void,
): Promise<StartedProxy> {
  const core = new ProxyCore({
    caller: "app",
    node: "app",
    connect({ host, port }, isProbe) {
      const socket = connect(port, host);
      if (!isProbe) watch?.(socket);
      return socket;
    },
  });
  t.teardown(() => core.close());
  return {
    core,
    port: await core.listen({ callee: "db", host: "127.0.0.1", port: serverPort }),
    arm(name, fault, occurrence = 1) {
      const aim = { caller: "app", callee: "db", name, fault, occurrence };
      core.setAim(aim, true);
      return () => core.setAim(aim, false);
    },
    async awaitHit() {
      while (!core.takeLog().calls.some(({ hit }) => hit)) await sleep(2);
    },
  };
}

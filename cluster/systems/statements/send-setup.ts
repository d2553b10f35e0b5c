import { setTimeout as sleep } from "node:timers/promises";
import { ClusterError, InputError } from "../../interfaces/errors.ts";
import type { ClientEnv } from "../../interfaces/node-env.ts";
import { redactText } from "../../interfaces/secrets/guess-secrets.ts";
import { raiseTimeout } from "../../interfaces/timeouts.ts";
import { quotable } from "../../interfaces/utilities/plain-text.ts";
import type { FirstCheck } from "../preflight/first-check.ts";
import { Links } from "./links.ts";

const retryMs = 200;

type Options = Pick<FirstCheck, "system" | "nodes" | "signal"> & { readonly env: ClientEnv };

/** Sends each statement of `connection.setup` to the nodes in turn, until one accepts it. */
export async function sendSetup({ system, env, nodes, signal }: Options): Promise<void> {
  const { connection, tls, timeouts, placeOf } = system;
  if (connection === undefined) return;
  const links = new Links(connection, tls);
  const close = (): void => links.close();
  signal.addEventListener("abort", close);
  try {
    for (const [at, statement] of connection.setup().entries()) {
      const untilMs = performance.now() + timeouts.setupMs;
      for (let turn = 0; !signal.aborted; turn++) {
        const node = nodes[turn % nodes.length] ?? "";
        const address = env.addresses?.[node];
        if (address === undefined) throw new RangeError(`${node} has no address`);
        const outcome = await links.exchange(node, address, { statement }, timeouts.setupMs);
        const error = outcome.kind === "answer" ? outcome.reply?.error : outcome;
        if (error === undefined) break;
        const said = quotable(redactText(outcome.kind === "answer" ? outcome.text : outcome.error));
        const problem = `${placeOf(["connection", "setup", at])}: setup: failed on ${node}: ${said}`;
        if (error.isMistake || error.kind === "mistake") throw new InputError(problem);
        if (performance.now() > untilMs) {
          const advice = `If the system needs longer, ${raiseTimeout("setup", timeouts.setupMs)}`;
          throw new ClusterError("E_NODE_UNHEALTHY", `${problem}\n  ${advice}.`);
        }
        await sleep(retryMs);
      }
    }
  } finally {
    signal.removeEventListener("abort", close);
    close();
  }
}

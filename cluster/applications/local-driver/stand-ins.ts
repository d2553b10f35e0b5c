import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { Creation } from "../../drivers/real-cluster.ts";
import type { LocalApplication } from "../../interfaces/local-application.ts";
import type { Address, NodeName } from "../../interfaces/node-env.ts";
import { type Ledger, standInServer } from "../../interfaces/stand-ins.ts";

export type ServedStandIn = Address & { ledger(): Ledger };

const logLinesMax = 10_000;

/** Serves the stand-ins from this process, on 127.0.0.1. */
export async function serveStandIns(
  { standIns }: LocalApplication,
  { cleanUps, sources }: Creation,
): Promise<Record<NodeName, ServedStandIn>> {
  const served: Record<NodeName, ServedStandIn> = {};
  for (const [name, create] of Object.entries(standIns)) {
    const lines: string[] = [];
    const { serve, ledger } = create((line) => {
      if (lines.push(`${line}\n`) > logLinesMax) lines.shift();
    });
    sources.set(name, { read: async (file) => Buffer.from(file === "log" ? lines.join("") : "") });
    const server = createServer(standInServer, serve).listen(0, "127.0.0.1");
    cleanUps.push(() => server.close().closeAllConnections());
    await once(server, "listening");
    served[name] = { host: "127.0.0.1", port: (server.address() as AddressInfo).port, ledger };
  }
  return served;
}

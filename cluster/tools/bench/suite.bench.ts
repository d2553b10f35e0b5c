import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { HistoryHeader } from "porcupine-ts";
import { median } from "../../../reports/median.ts";
import { SuiteRequests } from "../../../workloads/src/clients/application/suite-requests.ts";
import { newTally } from "../../../workloads/src/clients/application/suite-round.ts";
import { createRecorder } from "../../../workloads/src/clients/recorder.ts";
import { RecordingProxy } from "../../applications/files/suite/recording-proxy.ts";
import { createHostClock } from "../../interfaces/utilities/host-clock.ts";
import { openJournalFile } from "../../run/lifecycle/saved/journal-file.ts";
import { Connections } from "../../systems/clients/connections.ts";
import { check } from "./soak/requirements.ts";

// Sends the same request to a server directly, and through the proxy that writes it to a history file.

const pairs = 3000;
const [host, node, timeoutMs] = ["127.0.0.1", "api", 5000];
const request = { method: "POST", path: "/carts/7/seats", headers: {}, body: "x".repeat(1000) };

const server = createServer((sent, response) => sent.pipe(response));
await once(server.listen(0, host), "listening");
const { port } = server.address() as AddressInfo;
const folder = mkdtempSync(join(tmpdir(), "whitewater-suite-"));
const journal = openJournalFile(join(folder, "history.jsonl"), {} as HistoryHeader);
const clock = createHostClock(0);
const recorder = createRecorder({ clock, originNs: 0, journal, onFailure: assert.ifError });
const requests = new SuiteRequests(clock, recorder.record);
const tally = newTally();
const [proxy, connections] = [new RecordingProxy(null), new Connections()];
try {
  const proxyPort = Number(new URL(await proxy.listen()).port);
  const address = { host, port };
  proxy.aimAt({ node, address, timeoutMs, onRequest: (one) => requests.begin(one, tally) });
  const [direct, recorded]: [number[], number[]] = [[], []];
  for (let pair = 0; pair < pairs; pair++) {
    direct.push(await time(port));
    recorded.push(await time(proxyPort));
  }
  const [off, on] = [median(direct), median(recorded)];
  check(
    `recording adds under 2 ms: ${on.toFixed(2)} ms with it, ${off.toFixed(2)} ms without (medians of ${tally.writes})`,
    on - off < 2 && tally.writes === pairs,
  );
} finally {
  for (const one of [connections, proxy, server, journal]) one.close();
  rmSync(folder, { recursive: true });
}

async function time(to: number): Promise<number> {
  const startMs = performance.now();
  await connections.exchange(node, { host, port: to }, request, timeoutMs);
  return performance.now() - startMs;
}

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { setTimeout } from "node:timers/promises";
import t, { type Test } from "tap";
import type { CheckerResult } from "../../reports/result.ts";
import {
  type ConsistencyLevel,
  type ModelName,
  models,
} from "../../workloads/src/models/models.ts";
import {
  type Behavior,
  behaviors,
  expectationsOf,
} from "../../workloads/src/testing/matrix/behaviors.ts";
import {
  ReplicatedStore,
  type Request,
} from "../../workloads/src/testing/matrix/replicated-store.ts";
import { callCli } from "../cli/testing/call-cli.ts";

// A few cells of workloads/src/matrix.sim.e2e.test.ts as system files. The store runs in this process, and each node forwards to it.

const forwarder = `
import { connect, createServer } from "node:net";
const [host, port] = process.argv[2].split(":");
createServer({ noDelay: true }, (client) => {
  const store = connect({ host: "127.0.0.1", port: Number(process.argv[3]), noDelay: true });
  client.on("error", () => store.destroy()).pipe(store);
  store.on("error", () => client.destroy()).pipe(client);
}).listen(Number(port), host);
`;

function systemFile(model: ModelName, consistency: ConsistencyLevel, port: number): string {
  const operations = Object.keys(models[model].operations).map((f) =>
    f === "read"
      ? `read: { http: POST /, body: { f: read, node: "\${node}", key: "\${key}" }, value: "\${body.value}" }`
      : `${f}: { http: POST /, body: { f: ${f}, node: "\${node}", key: "\${key}", value: "\${value}" } }`,
  );
  return `
system: matrix
image: { packages: [nodejs] }
local: node forwarder.mjs \${address} ${port}
nodes: 3
port: 7000
model: ${model}
consistency: ${consistency}
timeouts: { recovery: 4s }
# This turns off the measurement of the rate, whose unrecorded reads could receive the one wrong response.
check: [{ checker: stats, rateAtLeast: 1/s }]
operations:
  ${operations.join("\n  ")}
`;
}

const cells: readonly [name: string, ModelName, ConsistencyLevel, failing: string[]][] = [
  ["merges", "append-list", "causal", []],
  ["lags", "register", "causal", ["causal", "session-guarantees"]],
  ["garbles", "register", "eventual", ["convergence"]],
  ["frozen", "set", "eventual", ["convergence"]],
];

async function run(t: Test, behavior: Behavior, model: ModelName, consistency: ConsistencyLevel) {
  const store = new ReplicatedStore(model, behavior.switches);
  // The store's clock counts requests, so that its lag does not depend on the speed of the machine.
  let nowMs = 0;
  const server = createServer(async (request, response) => {
    const given = (await json(request)) as Request;
    // More operations would only slow down the test.
    if (nowMs > 1000) await setTimeout(20);
    response.end(JSON.stringify(store.serve({ ...given, process: 0, nowMs: nowMs++ })));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => void server.close());
  const folder = t.testdir({
    "forwarder.mjs": forwarder,
    "system.yaml": systemFile(model, consistency, (server.address() as AddressInfo).port),
  });
  const flags = "--driver process --nemesis none --duration 4s --seed 1".split(" ");
  const end = await callCli("run", `${folder}/system.yaml`, ...flags, "--out", `${folder}/out`);
  return { ...end, folder };
}

for (const [name, model, consistency, failing] of cells) {
  const behavior = behaviors[name] as Behavior;
  t.test(`${model}, ${consistency}: a live store that ${behavior.does}`, async (t) => {
    let end = await run(t, behavior, model, consistency);
    // A stall of the machine rightly makes a run `unknown` or `vacuous`.
    if (end.code === 2 || end.code === 3) end = await run(t, behavior, model, consistency);

    const isDetected = expectationsOf(behavior, model).get(consistency) === "detected";
    t.equal(end.code, isDetected ? 1 : 0, end.stdout + end.stderr);
    const checks: CheckerResult[] = JSON.parse(
      readFileSync(`${end.folder}/out/result.json`, "utf8"),
    ).checks;
    t.same(
      checks.filter(({ verdict }) => verdict === "invalid").map(({ checker }) => checker),
      failing,
    );
  });
}

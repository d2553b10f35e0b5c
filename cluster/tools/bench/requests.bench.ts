import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Test } from "tap";
import {
  password,
  startMysql,
  startPostgres,
} from "../../applications/call-proxy/testing/real-servers.ts";
import type { ClientContext, Completion, Invocation } from "../../interfaces/system.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { createRng, type Rng } from "../../interfaces/utilities/rng.ts";
import { RecentResponses } from "../../run/verdict/explain/kept-responses.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { readSystem } from "../../systems/read-system.ts";
import { systemFromFile } from "../../systems/system-from-file.ts";
import { startRedis } from "../testing/redis-server.ts";

// Successful operations per CPU second of the clients: the requests of the examples, next to the Python programs that they
// replaced. The CPU time is that of this process and of the programs. It needs Linux, the servers on the PATH, and a python3
// with psycopg2 and pymysql. `npm run bench -- requests mysql` measures one example.
// The program for Redis sends ROLE before each command.

/** The last commit with the programs. */
const commit = "bffdfec7";
const [clientCount, rounds, roundMs] = [5, 3, 2000];
const login = { user: "app", password, database: "app" };
const ofPostgres = {
  server: "initdb",
  start: startPostgres,
  pythonLogin: ['user="postgres"', `user="app", password="${password}", sslmode="disable"`],
};
const examples = {
  redis: { file: "everysec.yaml", server: "redis-server", start: startRedis },
  postgres: { ...ofPostgres, table: "lists (key text PRIMARY KEY, val text[])" },
  "postgres-isolation": { ...ofPostgres, table: "items (key text PRIMARY KEY, val jsonb)" },
  mysql: {
    server: "mysqld",
    start: startMysql,
    pythonLogin: [
      'user="own", database="own"',
      `user="app", password="${password}", database="app", ssl_disabled=True`,
    ],
    table: "lists (name varchar(200) PRIMARY KEY, items json NOT NULL)",
  },
};
type Example = { start: (t: Test) => Promise<number>; pythonLogin?: string[] } & Partial<
  Record<"file" | "table", string>
>;

const { models } = await loadRegistries();
const folder = mkdtempSync(join(tmpdir(), "whitewater-requests-"));
let sent = 0;

/** Each client has its own keys, so that no conflict makes it wait. A key lasts for about 60 operations. */
function draw(rng: Rng, client: number, isTransaction: boolean): Invocation {
  const key = `k${client}-${Math.floor(++sent / (60 * clientCount))}`;
  const step = (at: number) =>
    rng.chance(1, 2) ? ["r", key, null] : ["append", key, `v${sent}-${at}`];
  if (isTransaction)
    return { f: "txn", value: Array.from({ length: rng.int(1, 4) }, (_, at) => step(at)) };
  return rng.chance(1, 2) ? { f: "read", key } : { f: "append", key, value: `v${sent}` };
}

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  const pids = readFileSync(join(folder, "pids"), "utf8").split("\n").filter(Boolean);
  const nanoseconds = pids.map((pid) =>
    Number.parseInt(readFileSync(`/proc/${pid}/schedstat`, "utf8"), 10),
  );
  return (user + system) / 1e6 + nanoseconds.reduce((sum, one) => sum + one, 0) / 1e9;
}

/** Opens the clients of a system file. `measure` gives the operations per CPU second of one round. */
async function openClients(keys: object, port: number) {
  writeFileSync(join(folder, "system.yaml"), JSON.stringify(keys));
  const systemFile = readSystem(join(folder, "system.yaml"), models);
  const system = systemFromFile(systemFile);
  const env = {
    addresses: { n1: { host: "127.0.0.1", port } },
    clock: { now: () => performance.now() * 1e6 },
    onResponse: new RecentResponses().add,
  } as unknown as ClientContext["env"];
  await system.startClients?.(env, ["n1"], clientCount);
  const place = { env, nodes: ["n1"], route: "pinned", seed: "1", timeoutMs: 10_000 } as const;
  const clients = Array.from({ length: clientCount }, (_, thread) =>
    system.openClient(systemFile.model, { ...place, thread, process: thread }),
  );
  const rng = createRng(1);
  async function measure(count = clientCount): Promise<number> {
    const [before, untilMs] = [cpuSeconds(), performance.now() + roundMs];
    let succeeded = 0;
    const loops = clients.slice(0, count).map(async (client, at) => {
      while (performance.now() < untilMs) {
        const call = draw(rng, at, systemFile.model === "list-append");
        const { type } = await new Promise<Completion>((done) => client.invoke(call, done));
        if (type === "ok") succeeded += 1;
      }
    });
    await Promise.all(loops);
    return succeeded / (cpuSeconds() - before);
  }
  function close(): void {
    for (const client of clients) client.close();
    system.endClients?.(env);
  }
  return { measure, close };
}

async function compare(name: string, example: Example, t: Test): Promise<string> {
  const { file = "system.yaml", table, pythonLogin: [from = "", to = ""] = [] } = example;
  const port = await example.start(t);
  const source = execFileSync("git", ["show", `${commit}:workloads/systems/${name}/client.py`]);
  writeFileSync(join(folder, "client.py"), source.toString().replace(from, to));
  writeFileSync(join(folder, "pids"), "");
  const base = { extends: join(projectRoot, "workloads/systems", name, file) };
  const connection = table && { ...login, init: [`CREATE TABLE IF NOT EXISTS ${table}`] };
  const requests = await openClients({ ...base, connection }, port);
  t.teardown(requests.close);
  await requests.measure(1); // One client creates the table.
  const operations = /mysql|isolation/.test(name) ? ["txn"] : ["append", "read"];
  const client = "echo $$ >> pids; exec python3 client.py";
  const program = await openClients({ ...base, operations, client }, port);
  t.teardown(program.close);
  const results: [number, number][] = [];
  for (let round = 0; round <= rounds; round++)
    results.push([await requests.measure(), await program.measure()]);
  // The first round is a warm-up.
  const sorted = results.slice(1).sort(([a, b], [c, d]) => a / b - c / d);
  const [ofRequests = 0, ofProgram = 0] = sorted[Math.floor(rounds / 2)] ?? [];
  const ratio = (ofRequests / ofProgram).toFixed(1);
  return `${Math.round(ofRequests)} operations per CPU second, Python ${Math.round(ofProgram)}: ${ratio} times as many, target 2`;
}

const chosen = process.argv.slice(2);
for (const [name, example] of Object.entries(examples)) {
  if (chosen.length > 0 && !chosen.includes(name)) continue;
  await using cleanUps = new AsyncDisposableStack();
  const t = { teardown: (step: () => void) => cleanUps.defer(step) } as unknown as Test;
  const isMissing = spawnSync(example.server, ["--version"]).error !== undefined;
  const result = isMissing ? `needs ${example.server}` : await compare(name, example, t);
  console.log(`${name}: ${result}`);
}
rmSync(folder, { recursive: true });

import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { models } from "porcupine-ts";
import t, { type Test } from "tap";
import type { Completion, Invocation } from "../../interfaces/system.ts";
import { createHostClock } from "../../interfaces/utilities/host-clock.ts";
import { readSystem } from "../read-system.ts";
import { systemFromFile } from "../system-from-file.ts";

const patientMs = 30_000;

/**
 * A store of registers. It does not start while the file `hold` exists, and it appends its pid to `started` and each
 * request to `requests`. The key of a request can make it block, exit or name a node.
 */
const program = (onStatus: string, onClose: string): string => `
  const { appendFileSync, existsSync, readFileSync, writeFileSync } = require("node:fs");
  const nap = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
  appendFileSync("started", process.pid + "\\n");
  while (existsSync("hold")) nap(20);
  require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
    const { id, f, key, value, client } = JSON.parse(line);
    const say = (fields) => console.log(JSON.stringify({ id, type: "ok", ...fields }));
    appendFileSync("requests", JSON.stringify({ pid: process.pid, f, key, client }) + "\\n");
    if (f === "status") { ${onStatus} }
    else if (f === "close") { ${onClose} }
    else if (key === "block") return;
    else if (key === "freeze") nap(Infinity);
    else if (key === "slow") { while (!existsSync("resume")) nap(20); say({}); }
    else if (key === "exit") process.exit(1);
    else if (key === "pid") say({ value: process.pid });
    else if (key.startsWith("node=")) say({ node: key.slice(5), value: { value: null, version: 0 } });
    else if (f === "write") say({ value: writeFileSync(key, value) });
    else say({ value: existsSync(key) ? readFileSync(key, "utf8") : null });
  });`;

type Request = { pid: number; f: string; key?: string; client?: number };

function setUp(
  t: Test,
  { shared = false, onStatus = "say({})", onClose = "", model = "register", start = "60s" } = {},
) {
  const operations = model === "register" ? "read, write" : "get, put";
  const folder = t.testdir({
    "client.cjs": program(onStatus, onClose),
    "s.yaml": [
      ...["system: s", "image: s", "port: 1", `model: ${model}`, `operations: [${operations}]`],
      `client: { command: exec node client.cjs, shared: ${shared} }`,
      `timeouts: { start: ${start} }`,
    ].join("\n"),
  });
  const system = systemFromFile(
    readSystem(join(folder, "s.yaml"), new Map(Object.entries(models))),
  );
  const env = {
    clock: createHostClock(0),
    requester: { request: () => t.fail("a program sends its own requests") },
    addresses: { n1: { host: "127.0.0.1", port: 1 } },
    logFolder: join(folder, "logs"),
  };
  const nodes = ["n1"];
  t.teardown(() => system.endClients?.(env));
  const lines = (name: string) => readFileSync(join(folder, name), "utf8").trim().split("\n");
  let number = 0;
  const invoke = (invocation: Invocation, { thread = 0, timeoutMs = patientMs } = {}) => {
    const context = { env, nodes, thread, timeoutMs, seed: "", route: "pinned" } as const;
    const client = system.openClient(model, { ...context, process: number++ });
    return new Promise<Completion>((done) => client.invoke(invocation, done)).finally(client.close);
  };
  const read = (key: string, options = {}) => invoke({ f: "read", key }, options);
  return {
    invoke,
    read,
    lines,
    firstCheck: async () => system.runPreflight?.(env, nodes, new AbortController().signal),
    start: async (count: number) => system.startClients?.(env, nodes, count),
    hold: () => writeFileSync(join(folder, "hold"), ""),
    resume: () => writeFileSync(join(folder, "resume"), ""),
    release: () => rmSync(join(folder, "hold")),
    requests: (): Request[] => lines("requests").map((line) => JSON.parse(line)),
    /** Waits for a replacement, if one is starting. */
    pid: async (thread = 0): Promise<unknown> => {
      for (;;) {
        const { type, value } = await read("pid", { thread });
        if (type === "ok") return value;
      }
    },
  };
}

/** Moves `performance.now` ahead, so that no test has to wait for a limit. */
function skipTime(t: Test, ms: number): void {
  const now = performance.now.bind(performance);
  t.capture(performance, "now", () => now() + ms);
}

t.test(
  "a warm spare replaces a process, and nothing is sent to one that is starting",
  async (t) => {
    const { start, read, hold, release, pid, requests, lines } = setUp(t);
    await start(1);
    t.equal(lines("started").length, 3, "the client, the process for status, and a spare");
    const first = await pid();
    hold();

    t.match(await read("block", { timeoutMs: 20 }), { type: "info", error: "timeout" });
    const spare = await read("pid");
    t.equal(spare.type, "ok");
    t.not(spare.value, first);

    await read("exit");
    const threads = Array.from({ length: 20 }, (_, thread) => thread);
    const unsent = await Promise.all(threads.map((thread) => read("unsent", { thread })));
    const error = "not sent: the client program is still starting";
    t.same(
      unsent,
      threads.map(() => ({ type: "fail", error })),
    );
    t.ok(lines("started").length <= 3 + 4, "an open loop starts at most four processes at once");
    release();
    t.not(await pid(19), await pid(0));
    t.notOk(requests().some(({ key }) => key === "unsent"));
  },
);

t.test("a blocked process stays in use if it responds before a replacement is ready", async (t) => {
  const { start, read, hold, resume, pid, requests } = setUp(t);
  await start(1);
  hold();
  await read("exit");
  const last = await pid();

  t.match(await read("slow", { timeoutMs: 20 }), { type: "info" });
  t.match(await read("unsent"), { type: "fail", error: /^not sent/ });
  resume();
  t.equal(await pid(), last);
  t.notOk(requests().some(({ key }) => key === "unsent"));
});

t.test("a program that does not start within timeouts.start is an error", async (t) => {
  const { start, hold } = setUp(t, { start: "50ms" });
  hold();
  await t.rejects(start(1), {
    name: "ClusterError",
    message: /^2 of 2 client processes did not respond within .* timeouts\.start/,
  });
});

t.test("a program that exits on status is used without a warm-up", async (t) => {
  const { firstCheck, start, read } = setUp(t, { onStatus: "process.exit(1)" });
  await firstCheck();
  await start(1);
  await read("exit");
  t.match(await read("pid"), { type: "ok" });
});

t.test(
  "a shared process serves the preflight check and the load, with distinct numbers",
  async (t) => {
    const { firstCheck, start, read, pid, requests, lines } = setUp(t, { shared: true });
    await firstCheck();
    await start(3);
    await pid();
    const numbers = requests().flatMap(({ f, client }) => (f === "close" ? [] : [client]));
    t.equal(new Set(numbers).size, numbers.length);

    const probes = () => requests().filter(({ f }) => f === "status").length;
    const before = probes();
    t.match(await read("block", { timeoutMs: 20 }), { type: "info", error: "timeout" });
    while (probes() === before) await sleep(10);
    await pid();
    skipTime(t, 60_000);
    await read("block", { timeoutMs: 20 });
    await pid();
    t.equal(lines("started").length, 1, "blocked operations do not replace it");
  },
);

t.test("a shared process that responds to nothing is replaced", async (t) => {
  const { start, read, pid } = setUp(t, { shared: true });
  await start(1);
  const first = await pid();
  await read("freeze", { timeoutMs: 20 });
  skipTime(t, 10_000);
  await read("pid", { timeoutMs: 20 });
  t.not(await pid(), first);
});

t.test("any reply to close is harmless", async (t) => {
  const replies = ["{ id, type: 'ok' }", "{ type: 'ok' }", "{ id: null, client }", "{ id }"];
  const onClose = `console.log(JSON.stringify([${replies}][client % 4]))`;
  await t.resolves(setUp(t, { shared: true, onClose }).firstCheck());
});

t.test("a response may name its node, by name or by address", async (t) => {
  const { invoke, lines } = setUp(t, { model: "versioned-kv" });
  const put = { value: "v", version: 0 };
  for (const named of ["n1", "127.0.0.1:1", "n1:5672"]) {
    t.match(await invoke({ f: "get", key: `node=${named}` }), { type: "ok", node: "n1" });
    t.match(await invoke({ f: "put", key: `node=${named}`, value: put }), { node: "n1" });
  }
  for (const key of ["node=n9", "node=127.0.0.1:2", "unnamed"]) {
    t.notOk("node" in (await invoke({ f: "get", key })), key);
  }
  t.match(lines("logs/client-0.log"), [/ignores the unknown node "n9" .* Use one of n1, or/]);
});

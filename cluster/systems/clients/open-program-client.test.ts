import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { join } from "node:path";
import { models } from "porcupine-ts";
import t, { type Test } from "tap";
import type { Completion } from "../../interfaces/system.ts";
import { createHostClock } from "../../interfaces/utilities/host-clock.ts";
import { readSystem } from "../read-system.ts";
import { checkSystem, systemFromFile } from "../system-from-file.ts";
import { RunClients } from "./run-clients.ts";

/** Long enough for a busy machine to start Node.js in. */
const patientMs = 30_000;

/** A program that runs `answer` for every input line, with `call` in scope. */
const answering = (answer: string): string => `
  import { createInterface } from "node:readline";
  for await (const line of createInterface({ input: process.stdin })) {
    const call = JSON.parse(line);
    ${answer}
  }`;
const say = (answer: string): string => `console.log(JSON.stringify({ id: call.id, ${answer} }));`;

type Program = {
  readonly code: string;
  readonly model?: string;
  readonly operations?: string;
  readonly isShared?: boolean;
  readonly command?: string;
  readonly sendTimeout?: true | undefined;
};

function systemOf(
  t: Test,
  {
    code,
    model = "append-list",
    operations = "append, read",
    isShared = false,
    command = "node client.mjs",
    sendTimeout,
  }: Program,
) {
  const folder = t.testdir({
    "client.mjs": code,
    "s.yaml": [
      ...["system: s", "image: s", "port: 1", `model: ${model}`, `operations: [${operations}]`],
      `client: { command: ${command}, shared: ${isShared}${sendTimeout ? ", sendTimeout: true" : ""} }`,
    ].join("\n"),
  });
  return { folder, system: readSystem(join(folder, "s.yaml"), new Map(Object.entries(models))) };
}

function open(t: Test, program: Program) {
  const { folder, system } = systemOf(t, program);
  const clients = new RunClients(system, {
    clock: createHostClock(0),
    requester: { request: () => t.fail("nothing of ours is asked") },
    addresses: { n1: { host: "127.0.0.1", port: 1 }, n2: { host: "127.0.0.1", port: 2 } },
    logFolder: join(folder, "logs"),
  });
  t.teardown(() => clients.end());
  let number = 0;
  /** Each operation uses a new client, which succeeds the previous client of the same name. */
  const ask = (f: string, value?: unknown, { name = "client-0", timeoutMs = patientMs } = {}) => {
    number += 1;
    const client = clients.open({ name, number, home: "n2", route: "follow", timeoutMs });
    const invocation = { f, key: "k", ...(value === undefined ? {} : { value }) };
    return new Promise<Completion>((resolve) => {
      client.invoke(invocation, (completion) => {
        client.close();
        resolve(completion);
      });
    });
  };
  return { folder, ask, clients };
}

async function untilGone(pid: number): Promise<void> {
  for (;;) {
    try {
      process.kill(pid, 0);
      // A zombie counts as gone, although it has not been reaped yet.
      if (/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, "utf8"))) return;
    } catch {
      return;
    }
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

t.test(
  "a program receives the nodes' addresses, and its responses are used unchanged",
  async (t) => {
    const code = answering(`
    const { NODE, ADDRESS, ADDRESSES } = process.env;
    if (call.f === "read") ${say("type: 'ok', value: [NODE, ADDRESS, ADDRESSES, process.pid]")}
    else if (call.value === "v1") ${say("type: 'ok'")}
    else ${say("type: 'fail', error: 'READONLY ' + call.key")}
    console.error("did " + call.f);`);
    const { ask, folder } = open(t, { code });

    const read = await ask("read");
    t.match(read, { type: "ok", value: ["n2", "127.0.0.1:2", "127.0.0.1:1,127.0.0.1:2"] });
    t.match(await ask("append", "v1"), { type: "ok", value: "v1" });
    t.match(await ask("append", "v2"), { type: "fail", error: "READONLY k" });
    t.same((await ask("read")).value, read.value, "the same process goes on");
    // Standard error is a separate pipe, so its lines may arrive after the responses.
    const file = join(folder, "logs", "client-0.log");
    const log = () => (existsSync(file) ? readFileSync(file, "utf8") : "");
    while (log().split("\n").length < 5) await new Promise((resolve) => setTimeout(resolve, 20));
    t.equal(log(), "did read\ndid append\ndid append\ndid read\n");
  },
);

t.test("programs are up before the load begins", async (t) => {
  const { ask, clients } = open(t, {
    code: `let calls = 0;${answering(`calls += 1; ${say("type: 'ok', value: [calls]")}`)}`,
  });

  await clients.start([
    { name: "client-0", number: 0, home: "n1" },
    { name: "client-1", number: 1, home: "n2" },
  ]);
  for (const name of ["client-0", "client-1"]) {
    t.match(await ask("read", undefined, { name }), { value: [2] }, "it was asked before");
  }
});

t.test(
  "versions are numbered as for HTTP clients, and the program receives the store's own tokens",
  async (t) => {
    const code = `let [value, version] = [null, 100];${answering(`
    if (call.f === "get") ${say("type: 'ok', value: { value, version: value && version }")}
    else if (call.version !== (value === null ? 0 : version)) ${say("type: 'fail', error: 'ErrVersion'")}
    else { value = call.value; version += 7; ${say("type: 'ok'")} }`)}`;
    const { ask } = open(t, { code, model: "versioned-kv", operations: "get, put" });

    t.match(await ask("put", { value: "v1", version: 0 }), { type: "ok" });
    t.match(await ask("put", { value: "v2", version: 1 }), { type: "ok" });
    t.match(await ask("get"), { type: "ok", value: { value: "v2", version: 2 } });
    t.match(await ask("put", { value: "v3", version: 1 }), { type: "fail", error: "ErrVersion" });
  },
);

t.test("a program that hangs is killed with its child processes, and replaced", async (t) => {
  const code = `
    import { spawn } from "node:child_process";
    const child = spawn("sleep", ["1000"], { stdio: "inherit" });
    ${answering(`if (call.f === "read") ${say("type: 'ok', value: [process.pid, child.pid]")}`)}`;
  const { ask, clients } = open(t, { code });

  const [pid, forked] = (await ask("read")).value as number[];
  t.match(await ask("append", "v1", { timeoutMs: 50 }), { type: "info", error: "timeout" });
  await Promise.all([untilGone(pid as number), untilGone(forked as number)]);
  const started = await ask("append", "v2", { timeoutMs: 1 });
  t.match(started, {
    type: "info",
    error: "timeout; `node client.mjs` has not responded to any request yet",
  });
  const [next, last] = (await ask("read")).value as number[];
  t.not(next, pid);
  clients.end();
  await Promise.all([untilGone(next as number), untilGone(last as number)]);
});

t.test("a program exits with the run, even if the run is killed", async (t) => {
  const module = new URL("./program-process.ts", import.meta.url).href;
  const folder = t.testdir({
    "run.ts": `
      import { ProgramProcess } from ${JSON.stringify(module)};
      const command = "echo $$ >&2; sleep 1000; true";
      const hear = (text: string) => console.log(text.trim());
      new ProgramProcess({ command, folder: ".", env: {}, log: hear, onStray: hear });`,
  });
  const run = spawn(process.execPath, [...process.execArgv, join(folder, "run.ts")], {
    stdio: ["ignore", "pipe", "inherit"],
  });

  const [pid] = await once(run.stdout, "data");
  process.kill(Number(pid), 0);
  run.kill("SIGKILL");
  await untilGone(Number(pid));
});

t.test("a program that exits leaves its operation unknown, and is restarted", async (t) => {
  const code = answering(`
    if (call.f === "read") ${say("type: 'ok', value: []")}
    else { console.error("no module named x"); process.exit(3); }`);
  const { ask } = open(t, { code });

  t.match(await ask("append", "v1"), {
    type: "info",
    error: "`node client.mjs` exited with code 3: no module named x",
  });
  t.match(await ask("read"), { type: "ok" });
});

t.test("a program that floods its output is killed, whatever it writes", async (t) => {
  for (const flood of ["Buffer.alloc(65536, 255)", "'text\\n'.repeat(9999)"]) {
    const code = `const write = () => process.stdout.write(${flood}, write); write();`;
    const { ask } = open(t, { code });
    t.match(await ask("read"), { type: "info", error: /wrote .* without a response/ });
  }
});

t.test("stray text between responses is reported once, and does not affect them", async (t) => {
  const code = `console.log("connected to n1");${answering(say("type: 'ok', value: []"))}`;
  const { ask, clients, folder } = open(t, { code });

  t.match(await ask("read"), { type: "ok" });
  const told = /^`node client.mjs` wrote "connected to n1", which is not a response/;
  t.match(clients.problem, told);
  t.match(readFileSync(join(folder, "logs", "client-0.log"), "utf8"), told);
});

t.test("a shared process serves all clients, in any order", async (t) => {
  const code = `let first = null; let closed = 0;${answering(`
    if (call.f === "close") closed += 1;
    else if (first === null) first = call;
    else {
      ${say("type: 'ok', value: [process.pid, call.client, closed]")}
      console.log(JSON.stringify({ id: first.id, type: "ok", value: [process.pid, first.client, closed] }));
      first = null;
    }`)}`;
  const { ask, folder } = open(t, { code, isShared: true });
  const both = () => Promise.all([ask("read"), ask("read", undefined, { name: "client-1" })]);

  const [one = [], other = []] = (await both()).map(({ value }) => value as number[]);
  t.equal(one[0], other[0], "the same process");
  t.same([one[1], other[1]], [1, 2]);
  t.match((await both())[0], { value: [one[0], 3, 2] }, "both were closed");
  t.notOk(existsSync(join(folder, "logs", "client-0.log")));
});

t.test("the preflight check reports what is wrong with a program", async (t) => {
  const mistakes: readonly (readonly [string, RegExp, string?])[] = [
    [
      "node client.mjs",
      /client: .* exited with code 1: .*@corp\/driver.*; install it with `npm install @corp\/driver`$/,
      'import "@corp/driver";',
    ],
    ["echo hello; exec node client.mjs", /s\.yaml:6:1: client: .* wrote "hello"/],
    ["exit 1", /client: .* exited with code 1; 10 other processes also exited/],
  ];
  for (const [command, message, code = answering(say("type: 'ok'"))] of mistakes) {
    const { system } = systemOf(t, { code, command });
    const checking = checkSystem({
      system,
      env: {
        clock: createHostClock(0),
        requester: { request: () => t.fail("nothing of ours is asked") },
        addresses: { n1: { host: "127.0.0.1", port: 1 } },
      },
      nodes: ["n1"],
      signal: new AbortController().signal,
    });
    await t.rejects(checking, { name: "InputError", message });
  }
});

t.test("a program that resent a write may report a rejection as ErrMaybe", async (t) => {
  const code = answering(`
    if (call.f === "close") continue;
    globalThis.store ??= new Map();
    const held = store.get(call.key) ?? { value: null, version: 0 };
    if (call.f === "get") ${say("type: 'ok', value: held")}
    else if (call.version !== held.version) ${say("type: 'info', error: 'ErrMaybe'")}
    else {
      store.set(call.key, { value: call.value, version: held.version + 1 });
      ${say("type: 'ok'")}
    }`);
  const kind = { model: "versioned-kv", operations: "get, put", isShared: true };
  await checkSystem({
    system: systemOf(t, { code, ...kind }).system,
    env: {
      clock: createHostClock(0),
      requester: { request: () => t.fail("nothing of ours is asked") },
      addresses: { n1: { host: "127.0.0.1", port: 1 } },
    },
    nodes: ["n1"],
    signal: new AbortController().signal,
  });
});

t.test("a node is silent while it accepts connections but does not handle them", async (t) => {
  const code = answering(say("type: 'ok', value: { leader: true, term: 3 }"));
  const { system } = systemOf(t, { code });
  let isFrozen = false;
  const sockets: Socket[] = [];
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.push(socket);
    socket.on("error", () => undefined);
    if (!isFrozen) socket.resume().on("end", () => socket.end());
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as { port: number };
  const clients = new RunClients(system, {
    clock: createHostClock(0),
    requester: { request: () => t.fail("nothing of ours is asked") },
    addresses: { n1: { host: "127.0.0.1", port } },
  });
  t.teardown(() => clients.end());

  t.same(await clients.status("n1", patientMs), {
    kind: "answers",
    status: { role: "leader", term: 3 },
  });
  isFrozen = true;
  t.same(await clients.status("n1", 200), { kind: "silent" });
  for (const socket of sockets) socket.destroy();
  await new Promise((resolve) => server.close(resolve));
  t.same(await clients.status("n1", patientMs), { kind: "refused" });
});

t.test(
  "clients of one process have concurrent requests, and an event arrives with the next response",
  async (t) => {
    const code = answering(`
    if (call.id === 1) continue;
    for (const line of [{ id: 1, type: "ok" }, { event: "changed" }, { id: 2, type: "ok" }]) console.log(JSON.stringify(line));`);
    const system = systemFromFile(
      systemOf(t, { code, command: "node client.mjs, outstanding: 2" }).system,
    );
    const addresses = { n1: { host: "127.0.0.1", port: 1 } };
    const env = {
      clock: createHostClock(0),
      requester: { request: () => t.fail("asked") },
      addresses,
    };
    t.teardown(() => system.endClients?.(env));
    const answers = [0, 1].map((thread) => {
      const context = {
        env,
        nodes: ["n1"],
        process: thread,
        thread,
        route: "pinned",
        seed: "",
        timeoutMs: patientMs,
      } as const;
      return new Promise<Completion>((done) =>
        system.openClient("append-list", context).invoke({ f: "read", key: "k" }, done),
      );
    });
    t.same(
      (await Promise.all(answers)).map(({ type, events }) => [type, events]),
      [
        ["ok", undefined],
        ["ok", ["changed"]],
      ],
    );
  },
);

t.test("only a program that asks for it gets the timeout of each call", async (t) => {
  const code = answering(say("type: 'ok', value: Math.round(call.timeoutMs / 10_000)"));
  for (const sendTimeout of [true, undefined] as const) {
    const { ask, clients } = open(t, { code, sendTimeout });
    t.equal((await ask("read")).value, sendTimeout ? 3 : null);
    const client = clients.open({
      name: "c",
      number: 9,
      home: "n1",
      route: "follow",
      timeoutMs: 1,
    });
    const end = await new Promise<Completion>((done) =>
      client.invoke({ f: "read", patientMs: 90_000 }, done),
    );
    t.equal(end.value, sendTimeout ? 9 : null);
  }
});

t.test(
  "an impossible response has an unknown outcome, and a program knows all nodes",
  async (t) => {
    const code = answering(say('type: "ok", impossible: true, error: process.env.NODE_ADDRESSES'));
    const error = "n1=127.0.0.1:1,n2=127.0.0.1:2";
    t.match(await open(t, { code }).ask("read"), { type: "info", malformed: true, error });
  },
);

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { models } from "porcupine-ts";
import t, { type Test } from "tap";
import type { Completion, Invocation } from "../../interfaces/system.ts";
import { createHostClock } from "../../interfaces/utilities/host-clock.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { readSystem } from "../read-system.ts";
import { checkSystem } from "../system-from-file.ts";
import { type Answer, etagOperations, etagStore, listen } from "../testing/etag-store.ts";
import { runPreflight } from "./run-preflight.ts";

const head = "system: s\nimage: s\nport: 1\nmodel: versioned-kv\n";

/** Checks a store with two nodes that respond identically. */
async function check(
  t: Test,
  operations: string,
  answer: Answer = etagStore(),
  begin: string = head,
  files: Record<string, string> = {},
): Promise<readonly string[]> {
  const file = join(t.testdir({ ...files, "system.yaml": `${begin}${operations}` }), "system.yaml");
  const system = readSystem(file, new Map(Object.entries(models)));
  const address = { host: "127.0.0.1", port: await listen(t, answer) };
  const env = {
    clock: createHostClock(0),
    requester: { request: () => t.fail("nothing of ours is asked") },
    addresses: { n1: address, n2: address },
  };
  const steps: string[] = [];
  await checkSystem({
    system,
    env,
    nodes: ["n1", "n2"],
    signal: new AbortController().signal,
    onStep: (_question, node, { f, key }, { completion: { type } }) =>
      steps.push(`${f} ${key} ${node} ${type}`),
  });
  return steps;
}

t.test(
  "every operation runs on two keys, including rejections, and is read back through each node",
  async (t) => {
    const steps = await check(t, etagOperations);
    for (const key of ["first-a1", "first-b1"]) {
      const own = steps
        .filter((step) => step.includes(key))
        .map((step) => step.replace(` ${key}`, ""));
      t.same(
        own.map((step) => step.replace(/ n\d/, "")),
        [
          "get ok",
          "put ok",
          "get ok",
          "put fail",
          "put ok",
          "put fail",
          "get ok",
          "get ok",
          "get ok",
        ],
      );
      t.same(own.slice(-2), ["get n1 ok", "get n2 ok"]);
    }
  },
);

t.test(
  "the system file that `init system --from http` writes fits a store with ETags",
  async (t) => {
    const written = readFileSync(join(projectRoot, "workloads/systems/http/system.yaml"), "utf8");
    const steps = await check(t, written.slice(written.indexOf("\noperations:") + 1));
    t.equal(steps.filter((step) => step.startsWith("put")).length, 8);
  },
);

t.test("a wrong mapping is reported with its location and the actual response", async (t) => {
  const mistakes: readonly (readonly [string | RegExp, string, RegExp])[] = [
    [
      "404 ? null : body",
      "404 ? null : 'x' + body",
      /system\.yaml:6:3: get: after `put .*"a1-1".*`, it returned .*"xa1-1".*, expected .*"a1-1".* The response was 200 a1-1\n {2}If the system file and the client are right, this is a bug of the store. The requests were:\n {4}n1: get first-a1 -> ok/,
    ],
    [
      / {4}rejected: .*\n/,
      "",
      /:10:3: put: after .*must be rejected \(model versioned-kv\)\. The response was 412$/m,
    ],
    [
      / {4}headers: .*\n/,
      "",
      /:10:3: put: after `put .*` was rejected with ErrVersion .*The response was 412/,
    ],
  ];
  // A wrong read is retried for 5 s, in case the node lags. Each retry moves the clock that far ahead.
  const now = performance.now.bind(performance);
  let skippedMs = 0;
  t.capture(performance, "now", () => now() + skippedMs);
  for (const [from, to, message] of mistakes) {
    const store = etagStore();
    let last = "";
    const answer: Answer = (request, ...rest) => {
      const line = `${request.method} ${request.url}`;
      if (line === last) skippedMs += 5_000;
      last = line;
      store(request, ...rest);
    };
    await t.rejects(
      check(t, etagOperations.replace(from, to), answer),
      { name: "InputError", message },
      to,
    );
  }
});

t.test("an unwritten register reads as null, or is rejected as absent", async (t) => {
  const register = `system: s
image: s
port: 1
model: register
operations:
  write: { http: "PUT /\${key}", body: "\${value}" }
`;
  const values = new Map<string, string>();
  const store: Answer = ({ method, url = "" }, response, body) => {
    if (method === "PUT") values.set(url, body);
    response.end(JSON.stringify({ value: values.get(url) }));
  };
  const reads = [
    '  read: { http: "GET /${key}", value: "${body.value}" }\n',
    `  read: { http: "GET /\${key}", value: "\${body.value}", rejected: "\${body.value ? null : 'ErrNoKey'}" }\n`,
  ];
  for (const read of reads) {
    values.clear();
    const steps = await check(t, read, store, register);
    t.match(steps.at(-1), /read .* ok/, read);
  }
});

t.test("a system that serves nothing in time names the limits to raise", async (t) => {
  const limits = `${head}timeouts: { start: 1ms, operation: 3s }\n`;
  const file = join(t.testdir({ "system.yaml": limits + etagOperations }), "system.yaml");
  const system = readSystem(file, new Map(Object.entries(models)));
  const completion = { type: "info", error: "timeout" } as const;
  const ask = async () => ({ completion, said: "", isTimeout: true });
  await t.rejects(
    runPreflight({ system, nodes: ["n1"], ask, signal: new AbortController().signal }),
    {
      code: "E_NODE_UNHEALTHY",
      message: /raise timeouts.start \(now 1ms\).\n.*more than 3s, raise timeouts.operation/,
    },
  );
});

t.test("Windows refuses a local client program", async (t) => {
  t.intercept(process, "platform", { value: "win32" });
  await t.rejects(check(t, "operations: [get, put]\nclient: python3 client.py\n"), {
    name: "InputError",
    message: /WSL 2/,
  });
});

t.test("under a weak guarantee, replicas may lag and a queue may reorder", async (t) => {
  const known = new Map(Object.entries(models));
  for (const [model, operations] of [
    ["append-list", "append, read"],
    ["queue", "enqueue, dequeue"],
  ]) {
    const text = `system: s\nimage: s\nport: 1\nmodel: ${model}\nconsistency: eventual\nclient: sh\noperations: [${operations}]\n`;
    const system = readSystem(join(t.testdir({ "system.yaml": text }), "system.yaml"), known);
    const lists: Record<string, unknown[]> = {};
    let dequeues = 0;
    const complete = (node: string, { f, key, value }: Invocation): Completion => {
      lists[node + key] ??= [];
      const list = lists[node + key] ?? [];
      if (value !== undefined) list.push(value);
      if (f !== "dequeue") return { type: "ok", value: list };
      return dequeues++ === 0 || list.length === 0
        ? { type: "fail", error: "empty" }
        : { type: "ok", value: list.pop() };
    };
    const ask = async (node: string, invocation: Invocation) => ({
      said: "",
      completion: complete(node, invocation),
    });

    await t.resolves(
      runPreflight({ system, nodes: ["n1", "n2"], ask, signal: new AbortController().signal }),
      String(model),
    );
  }
});

t.test("a list that a template creates equals the expected list", async (t) => {
  const operations = `operations:
  read: { http: "GET /\${key}", ok: "\${true}", value: "\${[]}" }
  append: { http: "GET /\${key}/\${value}", ok: "\${true}" }
`;
  const begin = head.replace("versioned-kv", "append-list");
  // The first read is right, and only the read after an append is wrong.
  await t.rejects(check(t, operations, etagStore(), begin), /returned \[\], expected \[[^\]]/);
});

t.test("a write that takes effect without an acknowledgement is not a wrong mapping", async (t) => {
  const losing = (count: number): Answer => {
    const store = etagStore();
    let lost = 0;
    return (request, response, body) => {
      const writeHead = (status: number, headers?: Record<string, string>) =>
        response.writeHead(status === 204 && ++lost <= count ? 500 : status, headers);
      store(request, { writeHead } as typeof response, body);
    };
  };
  t.ok((await check(t, etagOperations, losing(1))).includes("get first-a2 n2 ok"));
  const late = `${head}timeouts: { start: 1ms }\n`;
  await t.resolves(check(t, etagOperations, losing(1), late), "even after the time to start");
  await t.rejects(check(t, etagOperations, losing(Infinity)), /a3-1.* was rejected/);
});

for (const model of ["mutex", "fenced-lock"]) {
  for (const isShared of [false, true]) {
    t.test(`${model}, shared: ${isShared}: the holder releases its own lock`, async (t) => {
      const code = `const held = new Map();
require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const { id, f, key, value, client } = JSON.parse(line);
  const lock = held.get(client);
  const isOwn = lock?.key === key && (${model === "mutex"} || lock?.id === value?.token);
  held.set(client, f === "acquire" ? { key, id } : undefined);
  const end = f === "release" && !isOwn ? { type: "fail", error: "not-held" } : { type: "ok", value: { token: id } };
  console.log(JSON.stringify({ id, ...end }));
});`;
      const operations = `operations: [acquire, release]\nclient: { command: node lock.cjs, shared: ${isShared} }\n`;
      const begin = head.replace("versioned-kv", model);
      const steps = await check(t, operations, etagStore(), begin, { "lock.cjs": code });
      t.same(steps.slice(0, 2), ["acquire first-a1 n1 ok", "release first-a1 n1 ok"]);
      t.same(steps.slice(-2), ["acquire first-b1 n2 ok", "release first-b1 n2 ok"]);
    });
  }
}

t.test("wrong data is a finding only if the requests are known to work elsewhere", async (t) => {
  const text = `system: s\nimage: s\nport: 1\nmodel: append-list\nclient: sh\noperations: [append, read]\n`;
  const known = new Map(Object.entries(models));
  const plain = readSystem(join(t.testdir({ "system.yaml": text }), "system.yaml"), known);
  let nowMs = 0;
  t.capture(performance, "now", () => nowMs);
  /** The `wrong` nodes apply each write twice. */
  async function findingOf(
    wrong: readonly string[],
    chosen = "off",
    outcome: "ok" | "info" = "ok",
    wrongKeys = /./,
  ) {
    const lists = new Map<unknown, unknown[]>();
    const ask = async (node: string, { f, key, value }: Invocation) => {
      nowMs += 6000;
      const isWrong = wrong.includes(node) && wrongKeys.test(String(key));
      const copies = f === "read" ? [] : isWrong ? [value, value] : [value];
      lists.set(key, [...(lists.get(key) ?? []), ...copies]);
      const type = copies.length > 1 ? outcome : "ok";
      return { said: "", completion: { type, value: lists.get(key) } };
    };
    const variants = { dimensions: { proxy: ["off", "on"] }, chosen: { proxy: chosen } };
    const { signal } = new AbortController();
    const system = { ...plain, variants };
    const error = await runPreflight({ system, nodes: ["n1", "n2"], ask, signal }).catch((e) => e);
    t.equal(error.name, "InputError");
    return error.finding;
  }

  const finding = await findingOf(["n1"]);
  t.match(finding.problem, /possible bug of the store, because .* through n2 alone/);
  t.match(finding.requests.join(), /n1: append first-.1 ".1-1" -> ok/);
  t.equal(await findingOf(["n1", "n2"]), undefined, "the client may be wrong");
  t.equal(await findingOf(["n1", "n2"], "on"), undefined, "also in another variant");
  t.equal(await findingOf(["n1"], "off", "ok", /1$/), undefined, "it did not happen again");
  t.equal(await findingOf(["n1"], "on", "info"), undefined, "the check itself resent the write");
});

t.test("a request that is wrong only in one mode is an input error", async (t) => {
  const keys = `model: register\noperations: { write: { http: PUT /a }, read: { http: GET /a, value: "\${body}" } }`;
  const file = join(t.testdir({ "s.yaml": `system: s\nimage: s\nport: 1\n${keys}` }), "s.yaml");
  const system = readSystem(file, new Map(Object.entries(models)));
  const values = new Map<unknown, unknown>();
  const ask = async (_: string, { f, key, value, mode }: Invocation) => {
    if (f === "write") values.set(key, value);
    const read = mode === "broken" ? null : (values.get(key) ?? null);
    return { completion: { type: "ok", value: read } as Completion, said: "" };
  };
  const signal = new AbortController().signal;
  const options = { system, nodes: ["n1"], ask, signal, numbering: { rounds: 0, values: 0 } };
  const check = (mode: string) => runPreflight({ ...options, isImpatient: true, modes: [mode] });

  await t.resolves(check("stale"));
  await t.rejects(check("broken"), { name: "InputError", message: /had the mode broken/ });
});

import { join } from "node:path";
import { checkers, type Op } from "porcupine-ts";
import { isReadOnly, isServed, skipCustom } from "porcupine-ts/internal";
import t, { type Test } from "tap";
import { stringify } from "yaml";
import { createGenerator } from "../../workloads/src/clients/generator.ts";
import { formatWorkload } from "../../workloads/src/reader/convert-workload.ts";
import { loadWorkload } from "../../workloads/src/reader/load-workload.ts";
import { registries } from "../../workloads/src/testing/small-workload.ts";
import { modelOf } from "../../workloads/src/workload-model.ts";
import type { ClientEnv } from "../interfaces/node-env.ts";
import type { Completion, Invocation } from "../interfaces/system.ts";
import { createHostClock } from "../interfaces/utilities/host-clock.ts";
import { createRng } from "../interfaces/utilities/rng.ts";
import { defaultWorkload } from "./default-workload.ts";
import { readSystem } from "./read-system.ts";
import { checkSystem, systemFromFile } from "./system-from-file.ts";
import { listen } from "./testing/etag-store.ts";

const head = "system: s\nimage: s\nport: 1\n";
const orders = `client: sh client.sh
operations:
  place: { args: { id: unique, item: [book, lamp], count: -1..1, owner: process, gift: true } }
  find: { final: true, args: { id: { from: place.id }, shelf: { from: place.result.shelf } } }
  total: { final: true, weight: 0 }
`;
const caller = { process: 7, thread: 0 };

function open(t: Test, text: string) {
  const folder = t.testdir({ "s.yaml": head + text, "model.mjs": "", "check.py": "" });
  const system = readSystem(join(folder, "s.yaml"), registries.models);
  const systems = new Map([["s", systemFromFile(system)]]);
  const load = (text = stringify(defaultWorkload(system))) =>
    loadWorkload({ file: join(folder, "w.yaml"), text, registries: { ...registries, systems } });
  const generator = () =>
    createGenerator(load(), system.model, createRng(1), system.customOperations);
  return { folder, system, load, generator };
}

t.test("a request that does not use the key gets none", async (t) => {
  const text = "operations: { generate: { http: POST /next } }\ncheck: [{ checker: unique-ids }]";

  t.equal(open(t, text).generator().next(caller).key, undefined);
});

t.test("arguments follow their declaration", async (t) => {
  const { next } = open(t, orders).generator();
  const mix = [{ f: "place", weight: 1 }];
  const calls = Array.from({ length: 60 }, () => next(caller, mix));
  const seen = (name: string) => new Set(calls.map(({ value }) => Object(value)[name]));
  t.equal(seen("id").size, 60);
  t.strictSame(
    ["item", "count", "owner", "gift"].map((name) => [...seen(name)].sort()),
    [["book", "lamp"], [-1, 0, 1], [7], [true]],
  );
  t.match(calls[0], { key: /^k\d$/, custom: "write" });
});

t.test("`from` uses the latest acknowledged calls that have the value", async (t) => {
  const { next, observe, finalReads } = open(t, orders).generator();
  const mix = [{ f: "find", weight: 1 }];
  const place = next(caller, mix);
  observe(caller, place, { type: "info", value: { shelf: 1 } });
  observe(caller, place, { type: "ok", value: { shelf: null } });
  t.same([place.f, next(caller, mix).f], ["place", "place"], "the source runs instead");

  for (let id = 0; id < 1500; id++) {
    const call = { f: "place", key: `of-${id}`, value: { id } };
    observe(caller, call, { type: "ok", value: { shelf: -id } });
  }
  const find = next(caller, mix);
  const { id } = Object(find.value);
  t.strictSame(find, { f: "find", key: `of-${id}`, value: { id, shelf: -id }, custom: "read" });
  const ids = finalReads().flatMap(({ f, value }) => (f === "find" ? Object(value).id : []));
  t.same([new Set(ids).size, Math.min(...ids)], [1500, 0], "the final reads cover all");
  t.match(finalReads().at(-1), { f: "total", key: /^k\d$/, custom: "read" });
});

t.test("the default run has the file's checks, and loads again from its stored form", async (t) => {
  const checks = "check: [{ program: python3 check.py }, { checker: stats, okAtLeast: 5 }]\n";
  const { folder, system, load } = open(t, `model: ./model.mjs\n${orders}${checks}`);
  const workload = load();
  t.equal(modelOf(workload), "custom");
  t.same(
    workload.operations.map(({ f }) => f),
    ["place", "find"],
  );
  t.ok(workload.after.readEveryKey);
  t.same(workload.check, [
    { checker: "linearizable", options: { model: join(folder, "model.mjs") } },
    { checker: "program", options: { program: "python3 check.py", cwd: folder } },
    { checker: "stats", options: { okAtLeast: 5 } },
    { checker: "recovery", options: { withinMs: 30_000 } },
  ]);
  t.ok(system.sources.includes(join(folder, "model.mjs")), "a run stores the file");
  t.same(load(formatWorkload(workload, registries)), workload);
});

t.test("next to a model, a custom operation is rare and may use the model's values", async (t) => {
  const text = "operations: { read, write, trim: { args: { to: { from: write.value } } } }";
  const { load, generator } = open(t, `client: c\nmodel: register\n${text}`);
  t.same(
    load().operations.map(({ f, weight }) => `${f} ${weight}`),
    ["read 50", "write 50", "trim 1"],
  );
  const { next, observe } = generator();
  const mix = [{ f: "trim", weight: 1 }];
  const write = next(caller, mix);
  t.strictSame(write, { f: "write", key: write.key, value: "v1" });
  observe(caller, write, { type: "ok" });
  t.strictSame(next(caller, mix), {
    f: "trim",
    key: write.key,
    value: { to: "v1" },
    custom: "write",
  });
});

t.test("a mistake is reported at its line and column", async (t) => {
  const program = "client: c\noperations:\n";
  const withModel = `model: register\n${program}`;
  for (const [text, says] of [
    [`${program}  a: { args: { n: 9..1 } }`, /:6:19: n: expected a range with the smaller/],
    [`${program}  a: { args: { n: uniqe } }`, /:6:19: .*expected a range such as 1..100/],
    [
      `${program}  a: { args: { n: { from: b.n } } }`,
      /:6:19: n: expected one of the operations a,/,
    ],
    [
      `${program}  a: { args: { id: 1, n: { from: a.di } } }`,
      /:6:26: n: a has id, n, result, got di/,
    ],
    [
      `${program}  a: { args: { n: { from: b.n } } }\n  b: { args: { n: { from: a.n } } }`,
      /:7:19: n: b could never run/,
    ],
    [`${program}  a: { args: { result: 1 } }`, /:6:16: args: `result` is the name/],
    [`${program}  a: { final: true, readOnly: false }`, /:6:31: readOnly: expected true/],
    [`${program}  a: { weight: 0 }`, /:5:1: operations: expected at least one/],
    [`${program}  status: { readOnly: true }`, /:6:3: operations: Whitewater uses the name/],
    [`${program}  a,b: { readOnly: false }\nexplore: {}`, /:6:3: .*rename a,b/],
    [`${program}  a@b: { readOnly: false }\nexplore: {}`, /:6:3: .*rename a@b/],
    [`${program}  - read`, /:1:1: missing key model/],
    [`${withModel}  reed:`, /:7:3: .*got reed; did you mean read/],
    [`${withModel}  compact:`, /:7:3: .*write compact: { readOnly: true }/],
    [`${withModel}  cas: { readOnly: false }`, /:7:3: .*a name that no built-in model uses/],
    [`${withModel}  read: { final: true }`, /:7:11: final: applies only to custom/],
    [`${orders}model: ./gone.mjs`, /:9:8: model: cannot find the file/],
    [`${orders}check: [{ checker: ./gone.mjs }]`, /:9:20: checker: cannot find the file/],
    [`${orders}check: [{ checker: stat }]`, /:9:20: .*did you mean stats/],
    [`${orders}consistency: session`, /:9:1: consistency: applies only to a built-in model/],
  ] as const) {
    t.throws(() => open(t, text), says);
  }
  const workload = "name: w\nsystem: s\noperations: [{ f: plac }]\ncheck: [{ checker: stats }]";
  t.throws(() => open(t, orders).load(workload), /:3:19: .*\(system s\).*did you mean place/);
});

function envOf(port: number): ClientEnv {
  const addresses = { n1: { host: "127.0.0.1", port } };
  return { clock: createHostClock(0), requester: { request: () => undefined }, addresses };
}

t.test("`try` sends every operation after its source, and a run only the reads", async (t) => {
  const { system } = open(
    t,
    `operations:
  cancel: { args: { id: { from: place.result.id } }, http: "DELETE /\${value.id}", rejected: late }
  place: { args: { count: 2 }, http: POST /, body: "\${value}", value: "\${body}" }
  total: { readOnly: true, key: false, http: GET /total }`,
  );
  const requests: string[] = [];
  const port = await listen(t, ({ method, url }, response, body) => {
    requests.push(`${method} ${url} ${body}`.trim());
    response.end('{"id":41}');
  });
  const check = { system, env: envOf(port), nodes: ["n1"], signal: new AbortController().signal };
  await checkSystem({ ...check, sendsCustomWrites: true });
  t.same(requests.splice(0), ['POST / {"count":2}', "DELETE /41", "GET /total"]);
  await checkSystem(check);
  t.same(requests, ["GET /total"]);
});

t.test("only a custom operation can have a rejection of its own", async (t) => {
  const text = `operations:
  get: { http: GET /, rejected: busy }
  trim: { readOnly: true, http: POST /, rejected: busy }`;
  const system = systemFromFile(open(t, `model: versioned-kv\n${text}`).system);
  const env = envOf(await listen(t, (_request, response) => response.end()));
  const place = { nodes: ["n1"], process: 0, thread: 0, seed: "", timeoutMs: 60_000 };
  const client = system.openClient("versioned-kv", { env, route: "pinned", ...place });
  t.teardown(() => client.close());
  const send = (call: Invocation) => new Promise<Completion>((done) => client.invoke(call, done));
  const trim = await send({ f: "trim", key: "k", custom: "read" });
  t.same([trim.error, isServed(trim), isReadOnly({ ...trim, f: "trim" })], ["busy", true, true]);
  t.notOk(isServed(await send({ f: "get", key: "k" })));
});

t.test("built-in checkers skip custom operations, and `stats` counts them", async (t) => {
  const ops = [
    { f: "write", value: 1 },
    { f: "trim", custom: "write" as const },
    { f: "size", custom: "read" as const },
    { f: "read", value: 1 },
  ].flatMap((call, at): Op[] => [
    { ...call, index: 2 * at, time: at, process: 0, key: "k", type: "invoke" },
    { ...call, index: 2 * at + 1, time: at, process: 0, key: "k", type: "ok" },
  ]);
  const budget = { stepsMax: 1000, configurationsMax: 1000, shouldStop: () => false };
  const seen = skipCustom(ops, ["read", "write"]);
  t.match(checkers["linearizable"]?.check(seen, { model: "register" }, budget), {
    verdict: /^valid$/,
  });
  t.match(checkers["stats"]?.check(ops, {}, budget), { stats: { okMutations: 2 } });
});

import { join } from "node:path";
import t, { type Test } from "tap";
import { partitionedLog } from "../../workloads/src/models/log-model.ts";
import { logStore, type Tamper } from "../../workloads/src/testing/log-store.ts";
import type { Client } from "../interfaces/system.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { withKeyPrefix } from "./clients/key-prefix.ts";
import { defaultWorkload } from "./default-workload.ts";
import { runPreflight } from "./preflight/run-preflight.ts";
import { readSystem } from "./read-system.ts";

const { models } = await loadRegistries();
const all = Object.keys(partitionedLog.operations);

function read(t: Test, keys: object = {}) {
  const usual = { system: "s", image: "s", port: 1, model: "partitioned-log", client: "./client" };
  const text = JSON.stringify({ ...usual, operations: all, ...keys });
  return readSystem(join(t.testdir({ "s.yaml": text }), "s.yaml"), models);
}

/** Runs the preflight check as on an existing cluster. */
function preflight(t: Test, tamper: Tamper): Promise<void> {
  const serve = logStore(tamper);
  const store: Client = { invoke: (one, done) => done(serve(one, 0)), close: () => undefined };
  const client = withKeyPrefix(store, "ours-");
  return runPreflight({
    system: read(t),
    nodes: ["n1"],
    signal: new AbortController().signal,
    ask: (_, one) =>
      new Promise((done) => client.invoke(one, (completion) => done({ completion, said: "" }))),
  });
}

t.test("the default run has the file's operations and guarantees", async (t) => {
  const options = {
    delivery: "at-least-once",
    isolation: "read-uncommitted",
    groups: "shared",
    retention: true,
    compaction: true,
    processing: "exactly-once",
    compareReplicas: true,
  };
  const { operations, check } = defaultWorkload(
    read(t, { operations: all.slice(0, 4), ...options }),
  );
  t.same(
    (operations as { f: string }[]).map(({ f }) => f),
    ["send", "poll", "assign", "offsets"],
  );
  t.same((check as object[])[0], { checker: "partitioned-log", ...options });
});

t.test("keys that do not fit the model are refused", async (t) => {
  for (const [keys, message] of [
    [{ operations: ["send", "poll"] }, /Add assign, offsets/],
    [{ client: { command: "x", outstanding: 2 } }, /without `outstanding`/],
    [{ order: "any" }, /order: applies only to the model queue or change-feed/],
    [{ consistency: "serializable" }, /an isolation level applies only/],
    [{ model: "set", operations: ["add"], groups: "shared" }, /only to the model partitioned-log/],
  ] as const)
    t.throws(() => read(t, keys), message);
});

t.test("a custom operation with the name of a log's read is a write", async (t) => {
  const system = read(t, { model: undefined, operations: { subscribe: { weight: 1 } } });
  t.equal(system.customOperations.get("subscribe")?.isReadOnly, false);
});

t.test("the preflight check sends every operation, with prefixed keys and groups", async (t) => {
  const sent: { f: string }[] = [];
  await preflight(t, (invocation) => {
    sent.push(invocation);
    return false;
  });
  t.same(new Set(sent.map(({ f }) => f)), new Set(all));
  t.notMatch(JSON.stringify(sent), /"first-/);
});

t.test("the preflight check blames the file for a wrong response", async (t) => {
  for (const [wrong, value] of [
    ["send", 0],
    ["poll", ["m0"]],
    ["offsets", 3],
    ["committed", {}],
  ]) {
    const message = new RegExp(`s.yaml:.* The last response, to ${wrong}, was`);
    await t.rejects(
      preflight(t, ({ f }) => f === wrong && { value }),
      message,
    );
  }
});

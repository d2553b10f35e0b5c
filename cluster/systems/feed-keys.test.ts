import { join } from "node:path";
import t, { type Test } from "tap";
import { changeFeed } from "../../workloads/src/models/feed-model.ts";
import { ReplicatedStore } from "../../workloads/src/testing/matrix/replicated-store.ts";
import type { Client, Completion, Invocation } from "../interfaces/system.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { withKeyPrefix } from "./clients/key-prefix.ts";
import { defaultWorkload } from "./default-workload.ts";
import { runPreflight } from "./preflight/run-preflight.ts";
import { readSystem } from "./read-system.ts";

const { models } = await loadRegistries();

function read(t: Test, keys: object = {}) {
  const usual = { system: "s", image: "s", port: 1, model: "change-feed", client: "./client" };
  const text = JSON.stringify({
    ...usual,
    operations: Object.keys(changeFeed.operations),
    ...keys,
  });
  return readSystem(join(t.testdir({ "s.yaml": text }), "s.yaml"), models);
}

/** Runs the preflight check as on an existing cluster. `tamper` changes the events of each poll. */
async function preflight(
  t: Test,
  tamper: (events: object[]) => object[],
  refuses = false,
): Promise<string[]> {
  const store = new ReplicatedStore("change-feed", {});
  const sent: string[] = [];
  const serve = (one: Invocation): Completion => {
    sent.push(one.f);
    if (refuses && Object(one.value).after) return { type: "fail", error: "history-gone" };
    const end = store.serve({ ...one, process: 0, node: "n1", nowMs: 0 });
    return one.f === "poll" ? { ...end, value: tamper(end.value as object[]) } : end;
  };
  const own: Client = { invoke: (one, done) => done(serve(one)), close: () => undefined };
  const client = withKeyPrefix(own, "ours-");
  await runPreflight({
    system: read(t),
    nodes: ["n1"],
    signal: new AbortController().signal,
    ask: (_, one) =>
      new Promise((done) => client.invoke(one, (completion) => done({ completion, said: "" }))),
  });
  return sent;
}

t.test("the default run has the file's operations and promises", async (t) => {
  const options = {
    order: "per-key",
    delivery: "at-least-once",
    changes: "latest",
    consistency: "session",
  };
  const { operations, check } = defaultWorkload(
    read(t, { operations: ["put", "get", "watch", "poll"], ...options }),
  );

  t.same(
    (operations as { f: string }[]).map(({ f }) => f),
    ["put", "get", "watch", "poll"],
  );
  t.same((check as object[])[0], { checker: "change-feed", ...options });
});

t.test("keys that do not fit the model are refused", async (t) => {
  for (const [keys, message] of [
    [{ operations: ["put", "get"] }, /Add watch, poll/],
    [{ order: "fifo" }, /expected total or per-key with model change-feed/],
    [{ model: "queue", operations: ["enqueue"], order: "total" }, /fifo or any with model queue/],
    [{ model: "set", operations: ["add"], changes: "all" }, /only to the model change-feed/],
  ] as const)
    t.throws(() => read(t, keys), message);
});

t.test("a custom operation with the name `compact` is still a write", async (t) => {
  const system = read(t, { model: "set", operations: { add: {}, compact: { weight: 1 } } });

  t.equal(system.customOperations.get("compact")?.isReadOnly, false);
});

t.test("the preflight check runs every operation, and ignores other people's keys", async (t) => {
  const sent = await preflight(t, (events) => [...events, { key: "first-1a", value: "theirs" }]);

  t.same([...new Set(sent)].sort(), Object.keys(changeFeed.operations).sort());
});

t.test("the preflight check blames the client for events that are malformed", async (t) => {
  const withRevision = (revision: unknown) => (events: object[]) =>
    events.map((one) => ({ ...one, revision }));

  await t.rejects(preflight(t, withRevision("2")), {
    name: "InputError",
    message: /an integer as "revision"/,
  });
  await t.rejects(preflight(t, withRevision(null)), {
    name: "InputError",
    message: /"revision" or a "token"/,
  });
});

t.test("the preflight check refuses a feed that cannot resume", async (t) => {
  await t.rejects(
    preflight(t, (events) => events, true),
    { name: "InputError", message: /a feed that can resume/ },
  );
});

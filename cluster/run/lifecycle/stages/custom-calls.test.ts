import type { Op } from "porcupine-ts";
import { pairOperations } from "porcupine-ts/internal";
import t from "tap";
import { createVirtualClock } from "../../../../nemesis/testing/virtual-clock.ts";
import { createInterpreter } from "../../../../workloads/src/clients/interpreter.ts";
import { type JournalLine, newLine } from "../../../../workloads/src/clients/recorder.ts";
import type { Workload } from "../../../../workloads/src/workload.ts";
import type { CustomOperation } from "../../../interfaces/custom-operations.ts";
import type { ClientEnv } from "../../../interfaces/node-env.ts";
import type { Completion, Invocation, System } from "../../../interfaces/system.ts";
import { createRng } from "../../../interfaces/utilities/rng.ts";
import { createCustomCalls } from "./custom-calls.ts";

const write = { args: { id: { kind: "unique" } }, hasKey: true, isReadOnly: false };
const faultCount = 20;

/** A minute of load, with a fault in the second of every three seconds. `serve` gets the number of the active fault. */
function run(
  declared: Record<string, Partial<CustomOperation>>,
  serve: (invocation: Invocation, fault: number | null) => Completion["type"],
  topology: object = { application: {} },
): Op[] {
  const clock = createVirtualClock();
  const customOperations = new Map(
    Object.entries(declared).map(([f, one]) => [f, { ...write, ...one }]),
  );
  const system = { customOperations, topology: () => topology } as unknown as System;
  const workload = {
    ...{
      after: {},
      nodes: 1,
      clients: 5,
      clientsMax: 50,
      ratePerSecond: 40,
      durationMs: 65_000,
      timeoutMs: 1000,
    },
    keys: { count: 5, choose: "uniform" },
    operations: Object.keys(declared).map((f) => ({ f, weight: 1 })),
  } as unknown as Workload;
  const ops: Op[] = [];
  const record = (line: JournalLine): void => {
    ops.push({ ...line, index: ops.length, time: clock.now() } as Op);
    push(ops.at(-1) as Op);
  };
  const env = { clock } as unknown as ClientEnv;
  const { generator, push } = createCustomCalls(
    { workload, system, model: "custom", seed: 1, terms: { topology: system.topology([], {}) } },
    { env },
    [],
    record,
  );
  let fault: number | null = null;
  for (let id = 0; id < faultCount; id++) {
    for (const [f, ms] of Object.entries({ inject: 1000, heal: 1990, healed: 2000 })) {
      clock.setTimer(id * 3000 + ms, () => {
        fault = f === "inject" ? id : null;
        record(newLine("nemesis", "info", f, undefined, { value: { id } }));
      });
    }
  }
  createInterpreter({
    ...{ workload, generator, clock, record, originNs: 0, rng: createRng(1) },
    openClient: () => ({
      close: () => undefined,
      invoke: (invocation, done) =>
        clock.setTimer(5, () => done({ type: serve(invocation, fault) })),
    }),
  }).start(() => undefined);
  clock.run(70_000);
  return ops;
}

/** How many faults leave a stale entry, if each loses all invalidations. */
function countStale(
  declared: Parameters<typeof run>[0],
  nameOf: (call: Invocation) => unknown,
  topology?: object,
) {
  const cache = new Map<unknown, number | "fresh">();
  run(
    declared,
    (call, fault) => {
      const name = nameOf(call);
      if (call.f === "show" && !cache.has(name)) cache.set(name, "fresh");
      if (call.f === "set" && fault === null) cache.delete(name);
      if (call.f === "set" && fault !== null && cache.has(name)) cache.set(name, fault);
      return "ok";
    },
    topology,
  );
  return new Set([...cache.values()].filter((one) => one !== "fresh")).size;
}

t.test("a stale key survives most faults, but only in an application", async (t) => {
  const declared = { set: {}, show: { isReadOnly: true }, book: { ignoresKey: true } };
  const count = countStale(declared, ({ key }) => key);
  t.ok(count >= 0.8 * faultCount, `${count} faults`);
  t.equal(
    countStale(declared, ({ key }) => key, {}),
    0,
  );
});

t.test("most objects from `from` get no write after their fault", async (t) => {
  const set = {
    ignoresKey: true,
    args: { id: { kind: "earlier", f: "book", path: ["id"] } },
  } as const;
  const [hit, repaired] = [new Set(), new Set()];
  run({ book: { ignoresKey: true }, set }, ({ f, value }, fault) => {
    const { id } = Object(value);
    if (f === "set" && fault !== null && fault < 5) hit.add(id);
    if (f === "set" && fault === null && hit.has(id)) repaired.add(id);
    return "ok";
  });
  t.ok(repaired.size < hit.size / 3, `${repaired.size} of ${hit.size}`);
});

t.test(
  "only idempotent calls are repeated: after an unknown outcome, and twice at once",
  async (t) => {
    const ops = run({ pay: { isIdempotent: true }, book: {} }, (_, fault) =>
      fault === null ? "ok" : "info",
    );
    const all = pairOperations(ops);
    const copiesOf = (f: string) => {
      const own = all.filter((one) => one.f === f);
      return [...new Set(own.map(({ input }) => input))].map((input) =>
        own.filter((one) => one.input === input),
      );
    };
    const pays = copiesOf("pay");

    t.ok(copiesOf("book").every(({ length }) => length === 1));
    const unknown = pays.filter(([first]) => first?.outcome === "open");
    t.ok(
      unknown.length > 50 &&
        unknown.every((copies) => copies.some(({ call }) => call > Number(copies[0]?.call) + 1)),
    );
    t.ok(pays.some(([a, b]) => a?.outcome === "ok" && b !== undefined && b.call < a.return));
    t.equal(new Set(ops.flatMap(({ callId }) => callId ?? [])).size, pays.length);
  },
);

t.test("lookups go to the replicas of the service that acknowledged the operation", async (t) => {
  const asked = new Set<string>();
  const system = {
    customOperations: new Map([["book", { ...write, eventually: { requestOf: () => "GET /" } }]]),
    topology: () => ({ application: {}, roles: { web: ["web"], api: ["api-1", "api-2"] } }),
    openClient: (_: string, { nodes }: { nodes: string[] }) => ({
      invoke: () => asked.add(nodes.join()),
    }),
  } as unknown as System;
  const workload = {
    nodes: 3,
    keys: { count: 1 },
    operations: [{ f: "book" }],
    after: {},
  } as unknown as Workload;
  const context = {
    workload,
    system,
    model: "custom",
    seed: 1,
    terms: { topology: system.topology([], {}) },
  };
  const { push, lookups } = createCustomCalls(
    context,
    { env: {} as ClientEnv },
    ["web", "api-1", "api-2"],
    () => undefined,
  );
  push({ index: 0, time: 0, process: 0, type: "invoke", f: "book" });
  push({ index: 1, time: 0, process: 0, type: "ok", f: "book", node: "api-2" });

  lookups?.poll({ all: true }, () => undefined);

  t.same([...asked], ["api-1,api-2"]);
});

import * as fc from "fast-check";
import t from "tap";
import type { Completion, Invocation } from "../../../cluster/interfaces/system.ts";
import { createRng } from "../../../cluster/interfaces/utilities/rng.ts";
import { models } from "../models/models.ts";
import type { KeysSpec, OperationSpec } from "../operation-spec.ts";
import type { Workload } from "../workload.ts";
import { createGenerator, type Generator } from "./generator.ts";

const operationsByModel: Readonly<Record<string, readonly OperationSpec[]>> = {
  set: models.set.load.operations,
  counter: models.counter.load.operations,
  queue: models.queue.load.operations,
  "versioned-kv": [
    { f: "get", weight: 4 },
    { f: "put", weight: 5, value: "unique", version: "last-seen" },
    { f: "put", weight: 1, value: "unique", version: "random" },
  ],
  register: [
    { f: "read", weight: 1 },
    { f: "write", weight: 1 },
  ],
  "cas-register": [
    { f: "read", weight: 1 },
    { f: "write", weight: 1 },
    { f: "cas", weight: 2 },
  ],
  "append-list": [
    { f: "append", weight: 1 },
    { f: "read", weight: 1 },
  ],
  mutex: [
    { f: "acquire", weight: 1 },
    { f: "release", weight: 1 },
  ],
};

type Setting = {
  readonly model: string;
  readonly seed: number;
  readonly keys: Workload["keys"];
};

const setting: fc.Arbitrary<Setting> = fc.record({
  model: fc.constantFrom(...Object.keys(operationsByModel)),
  seed: fc.nat(),
  keys: fc.record({
    count: fc.integer({ min: 1, max: 9 }),
    choose: fc.constantFrom<KeysSpec["choose"]>("uniform", "zipf", "sequential"),
    rotateAfterOps: fc.integer({ min: 1, max: 20 }),
  }),
});

type Step = { readonly process: number; readonly invocation: Invocation };

function create({ model, seed, keys }: Setting): Generator {
  const operations = operationsByModel[model] ?? [];
  return createGenerator({ keys, operations }, model, createRng(seed));
}

/** Runs three threads in rotation. Each operation's outcome is random, as on an unreliable network. */
function play(setting: Setting, count: number): { steps: Step[]; generator: Generator } {
  const generator = create(setting);
  const rng = createRng(`${setting.seed}/answers`);
  const processes = [0, 1, 2];
  let processCount = 3;
  const steps: Step[] = [];
  for (let turn = 0; turn < count; turn++) {
    const thread = turn % 3;
    const process = processes[thread] ?? 0;
    const invocation = generator.next({ process, thread });
    steps.push({ process, invocation });
    const type = rng.pick(["ok", "ok", "ok", "fail", "info"] as const);
    generator.observe({ process, thread }, invocation, answer(type, invocation));
    if (type === "info") processes[thread] = processCount++;
  }
  return { steps, generator };
}

function answer(type: Completion["type"], { f }: Invocation): Completion {
  return type === "ok" && f === "get" ? { type, value: { value: "x", version: 7 } } : { type };
}

t.test("the same seed and responses give the same operations", async (t) => {
  await fc.assert(
    fc.property(setting, (setting) => {
      t.same(play(setting, 60), play(setting, 60));
    }),
    { numRuns: 30, seed: 1 },
  );
});

t.test("another seed gives other operations", async (t) => {
  const keys = { count: 5, choose: "uniform" } as const;
  const one = play({ model: "versioned-kv", seed: 1, keys }, 60);
  const other = play({ model: "versioned-kv", seed: 2, keys }, 60);

  t.notSame(one.steps, other.steps);
});

t.test("no value is ever written twice", async () => {
  await fc.assert(
    fc.property(setting, (setting) => {
      if (setting.model === "counter") return true; // It adds amounts.
      const written = play(setting, 120).steps.flatMap(({ invocation: { value } }) => {
        if (value === undefined) return [];
        if (Array.isArray(value)) return [value[1]];
        return [typeof value === "object" ? (value as { value: string }).value : value];
      });
      return new Set(written).size === written.length;
    }),
    { seed: 1 },
  );
});

t.test("a key is used for rotateAfterOps operations, then never again", async () => {
  await fc.assert(
    fc.property(setting, (setting) => {
      const { model, keys } = setting;
      if (model === "mutex") return true; // Owed releases are not drawn.
      const counts = new Map<string, number>();
      const lastSlotKey = new Map<string, string>();
      const retired = new Set<string>();
      for (const { invocation } of play(setting, 200).steps) {
        const key = invocation.key ?? "";
        const slot = key.split("-")[0] ?? "";
        const before = lastSlotKey.get(slot);
        if (before !== undefined && before !== key) retired.add(before);
        lastSlotKey.set(slot, key);
        counts.set(key, (counts.get(key) ?? 0) + 1);
        if (retired.has(key)) return false;
      }
      return (
        lastSlotKey.size <= keys.count &&
        [...retired].every((key) => counts.get(key) === keys.rotateAfterOps)
      );
    }),
    { seed: 1 },
  );
});

t.test("a process releases exactly the lock it acquired, and only then", async () => {
  await fc.assert(
    fc.property(setting, (setting) => {
      const generator = create({ ...setting, model: "mutex" });
      const rng = createRng(setting.seed);
      let held: string | undefined;
      for (let turn = 0; turn < 60; turn++) {
        const invocation = generator.next({ process: 0, thread: 0 });
        const expected = held === undefined ? "acquire" : "release";
        if (invocation.f !== expected || (held !== undefined && invocation.key !== held)) {
          return false;
        }
        const type = rng.pick(["ok", "fail"] as const);
        generator.observe({ process: 0, thread: 0 }, invocation, { type });
        if (type === "ok") held = held === undefined ? invocation.key : undefined;
      }
      return true;
    }),
    { seed: 1 },
  );
});

t.test("a lock that is lost is not released again", async (t) => {
  const keys = { count: 1, choose: "uniform" } as const;
  const generator = create({ model: "mutex", seed: 1, keys });
  const caller = { process: 0, thread: 0 };
  generator.observe(caller, generator.next(caller), { type: "ok" });
  const release = generator.next(caller);
  generator.observe(caller, release, { type: "fail", error: "not-held" });

  t.equal(release.f, "release");
  t.equal(generator.next(caller).f, "acquire");
});

t.test(
  "a holder writes with its token and then releases, but a fenced holder does neither",
  async (t) => {
    const keys = { count: 1, choose: "uniform" } as const;
    const operations = [{ f: "acquire", weight: 1 }];
    const generator = createGenerator({ keys, operations }, "fenced-lock", createRng(5));
    const caller = { process: 0, thread: 0 };
    const take = (token: number): void => {
      const value = { token };
      generator.observe(caller, generator.next(caller), { type: "ok", value });
    };

    take(7);
    let step = generator.next(caller);
    for (; step.f === "write"; step = generator.next(caller)) {
      t.match(step, { key: "k0", value: { value: /^v/, token: 7 } });
      generator.observe(caller, step, { type: "ok" });
    }
    t.same(step, { f: "release", key: "k0", value: { token: 7 } });
    generator.observe(caller, step, { type: "ok" });
    take(9);
    const late = generator.next(caller);
    t.match(late, { f: "write", value: { token: 9 } });
    generator.observe(caller, late, { type: "fail", error: "fenced" });
    t.equal(generator.next(caller).f, "acquire");
  },
);

t.test("last-seen puts take the version that the same thread saw last", async (t) => {
  const operations: OperationSpec[] = [
    { f: "put", weight: 1, value: "unique", version: "last-seen" },
  ];
  const keys = { count: 1, choose: "uniform" } as const;
  const generator = createGenerator({ keys, operations }, "versioned-kv", createRng(3));
  const one = { process: 0, thread: 0 };
  const other = { process: 1, thread: 1 };
  const first = generator.next(one);
  const get = { f: "get", key: "k0" };

  t.same(first.value, { value: "v1", version: 0 }, "a key never seen is created");
  generator.observe(one, first, { type: "ok" });
  t.match(generator.next(one).value, { version: 1 }, "an acknowledged put raises it by one");
  generator.observe(one, get, { type: "ok", value: { value: "x", version: 9 } });
  t.match(generator.next(one).value, { version: 9 }, "a get tells it");
  t.match(generator.next(other).value, { version: 0 }, "another thread saw nothing");
});

t.test("latest puts take the version that any thread saw last", async (t) => {
  const operations: OperationSpec[] = [{ f: "put", weight: 1, version: "latest" }];
  const keys = { count: 1, choose: "uniform" } as const;
  const generator = createGenerator({ keys, operations }, "versioned-kv", createRng(3));
  const one = { process: 0, thread: 0 };
  const other = { process: 1, thread: 1 };

  generator.observe(one, generator.next(one), { type: "ok" });
  t.match(generator.next(other).value, { version: 1 });
});

t.test("random versions are within two of the last one seen and are never negative", async (t) => {
  const operations: OperationSpec[] = [{ f: "put", weight: 1, version: "random" }];
  const keys = { count: 1, choose: "uniform" } as const;
  const generator = createGenerator({ keys, operations }, "versioned-kv", createRng(4));
  const caller = { process: 0, thread: 0 };
  const draw = (): Set<number> =>
    new Set(
      Array.from({ length: 200 }, () => {
        return (generator.next(caller).value as { version: number }).version;
      }),
    );

  t.same([...draw()].sort(), [0, 1, 2]);
  const value = { value: "x", version: 9 };
  generator.observe(caller, { f: "get", key: "k0" }, { type: "ok", value });
  t.same(
    [...draw()].sort((a, b) => a - b),
    [7, 8, 9, 10, 11],
  );
});

t.test("compare-and-set starts from the value the thread saw last", async (t) => {
  const operations: OperationSpec[] = [{ f: "cas", weight: 1 }];
  const keys = { count: 1, choose: "uniform" } as const;
  const generator = createGenerator({ keys, operations }, "cas-register", createRng(5));
  const caller = { process: 0, thread: 0 };
  const first = generator.next(caller);

  t.same(first.value, [null, "v1"]);
  generator.observe(caller, first, { type: "ok" });
  t.same(generator.next(caller).value, ["v1", "v2"]);
});

t.test(
  "operations are chosen in proportion to their weights, and zipf keys in proportion to 1/rank",
  async (t) => {
    const operations: OperationSpec[] = [
      { f: "get", weight: 3 },
      { f: "put", weight: 1 },
    ];
    const keys = { count: 3, choose: "zipf" } as const;
    const generator = createGenerator({ keys, operations }, "versioned-kv", createRng(6));
    const drawn = Array.from({ length: 11_000 }, () => generator.next({ process: 0, thread: 0 }));
    const share = (isCounted: (invocation: Invocation) => boolean): number =>
      drawn.filter(isCounted).length / drawn.length;
    const isNear = (got: number, expected: number): boolean => Math.abs(got - expected) < 0.02;

    t.ok(
      isNear(
        share(({ f }) => f === "get"),
        3 / 4,
      ),
    );
    t.ok(
      isNear(
        share(({ key }) => key === "k0"),
        6 / 11,
      ),
    );
    t.ok(
      isNear(
        share(({ key }) => key === "k1"),
        3 / 11,
      ),
    );
    t.ok(
      isNear(
        share(({ key }) => key === "k2"),
        2 / 11,
      ),
    );
  },
);

t.test("sequential keys are used in rotation", async (t) => {
  const keys = { count: 3, choose: "sequential" } as const;
  const { steps } = play({ model: "register", seed: 1, keys }, 6);

  t.same(
    steps.map(({ invocation }) => invocation.key),
    ["k0", "k1", "k2", "k0", "k1", "k2"],
  );
});

t.test("final reads cover each used key once, and a lock has none", async (t) => {
  await fc.assert(
    fc.property(setting, (setting) => {
      const { steps, generator } = play(setting, 120);
      const touched = [...new Set(steps.map(({ invocation }) => invocation.key))];
      const reads = generator.finalReads().map(({ key }) => key);
      t.same(reads.toSorted(), setting.model === "mutex" ? [] : touched.toSorted());
    }),
    { numRuns: 50, seed: 1 },
  );
});

t.test("counter operations are reads and additions of small integers", async (t) => {
  const keys = { count: 1, choose: "uniform" } as const;
  const { steps } = play({ model: "counter", seed: 1, keys }, 200);
  const amounts = steps.flatMap(({ invocation: { f, value } }) => (f === "add" ? [value] : []));

  t.same([...new Set(amounts)].sort(), [1, 2, 3, 4, 5]);
  t.ok(steps.every(({ invocation: { f, value } }) => f === "add" || value === undefined));
});

t.test("a queue is drained at the end, and a dequeue names no element", async (t) => {
  const keys = { count: 1, choose: "uniform" } as const;
  const { steps, generator } = play({ model: "queue", seed: 1, keys }, 50);
  const dequeues = steps.filter(({ invocation: { f } }) => f === "dequeue");

  t.ok(dequeues.length > 0 && dequeues.every(({ invocation: { value } }) => value === undefined));
  t.same(generator.finalReads(), [{ f: "dequeue", key: "k0" }]);
});

t.test("final reads cover every key that was used", async (t) => {
  const keys = { count: 1, choose: "uniform", rotateAfterOps: 1 } as const;
  const { generator } = play({ model: "register", seed: 1, keys }, 2500);
  const reads = generator.finalReads();

  t.equal(reads.length, 2500);
  t.same(reads.at(-1), { f: "read", key: "k0-2499" });
});

t.test("locks that a retired client may hold for ever are replaced by free ones", async (t) => {
  const keys = { count: 2, choose: "uniform" } as const;
  const caller = { process: 0, thread: 0 };
  const drawn = (model: string, f: string): string => {
    const operations = [{ f, weight: 1 }];
    const generator = createGenerator({ keys, operations }, model, createRng(1));
    generator.replaceBlocked();
    return generator.next(caller).key ?? "";
  };

  t.match(drawn("mutex", "acquire"), /^k\d-1$/);
  t.match(drawn("register", "write"), /^k\d$/, "others are written by anyone");
});

t.test("an outage that refuses requests uses up only the first key", async (t) => {
  const rotated = (typeOf: (key: string) => string, keepsKeysInOutages = true) => {
    const keys = { count: 2, choose: "uniform", rotateAfterOps: 20 } as const;
    const load = { keys, operations: [{ f: "write", weight: 1 }], keepsKeysInOutages };
    const generator = createGenerator(load, "register", createRng(1));
    const caller = { process: 0, thread: 0 };
    for (let count = 0; count < 200; count++) {
      const call = generator.next(caller);
      generator.observe(caller, call, { type: typeOf(call.key ?? ""), error: "" } as Completion);
    }
    return generator.finalReads().filter(({ key }) => key?.endsWith("-1")).length;
  };

  t.same(
    ["fail", "ok", "info"].map((type) => rotated(() => type)),
    [1, 2, 2],
  );
  t.equal(
    rotated(() => "fail", false),
    2,
  );
  t.equal(
    rotated((key) => (key.includes("-") ? "ok" : "fail")),
    2,
    "other keys are available",
  );
});

import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import type { Op } from "porcupine-ts";
import t from "tap";
import type { Completion, Invocation } from "../../../cluster/interfaces/system.ts";
import { oneGroup } from "../../../cluster/interfaces/topology.ts";
import { createRng } from "../../../cluster/interfaces/utilities/rng.ts";
import { bytesOf, compact, expand } from "../../../cluster/interfaces/utilities/sized-values.ts";
import { loadOf } from "../../../cluster/run/run-request.ts";
import { evaluateRunNow } from "../../../cluster/run/verdict/evaluate-run.ts";
import { loadBuiltIn } from "../../../cluster/simulation/simulator/testing/shipped-workload.ts";
import type { KeysSpec, OperationSpec } from "../operation-spec.ts";
import { createGenerator } from "./generator.ts";
import { createKeyChooser } from "./key-chooser.ts";
import { power } from "./power.ts";
import { withSizedValues } from "./sized-client.ts";

const sized: OperationSpec[] = [{ f: "write", weight: 1, size: "1B..1MB" }];
const [one, other] = [expand("v1:1000B"), expand("v2:1000B")];
const caller = { process: 0, thread: 0 };
const keys = { count: 1, choose: "uniform" } as const;

/** Runs one operation through the wrapper. Returns what the system received, and what the history gets. */
function exchange(invocation: Invocation, response: Completion, model = "register") {
  const seen: { sent?: unknown; completion?: Completion } = {};
  const invoke = ({ value }: Invocation, done: (completion: Completion) => void) => {
    seen.sent = value;
    done(response);
  };
  withSizedValues({ invoke, close: () => undefined }, sized, model).invoke(invocation, (got) => {
    seen.completion = got;
  });
  return seen;
}

/** The integrity check of a write of `one`, and a read that returns `stored`. */
function checkRead(stored: unknown, untilNs = Number.POSITIVE_INFINITY) {
  const { completion } = exchange({ f: "read" }, { type: "ok", value: stored, node: "n2" });
  const write = { f: "write", value: "v1:1000B" };
  const lines = [
    { ...write, type: "invoke" },
    { ...write, type: "ok" },
    { f: "read", type: "invoke" },
    { f: "read", ...completion },
  ];
  const ops = lines.map(
    (line, index) => ({ index, time: index, process: 0, key: "k", ...line }) as Op,
  );
  const workload = { ...loadBuiltIn("quickstart"), operations: sized };
  const wipe = {
    id: "wipe-1",
    fault: "wipe",
    targets: [],
    detail: {},
    effect: { forgets: ["n1"] },
  };
  const lost = {
    index: 4,
    time: untilNs,
    process: "nemesis",
    type: "info",
    f: "inject",
    value: wipe,
  } as const;
  const load = loadOf(Number.isFinite(untilNs) ? [...ops, lost] : ops, ["n1"]);
  const stats = {
    checker: "stats",
    verdict: "valid",
    summary: "",
    anomalies: [],
    tookMs: 0,
  } as const;
  return evaluateRunNow({
    topology: oneGroup(load.nodes),
    workload,
    load,
    checkHistory: () => [stats],
  }).checks[1];
}

t.test("a value has its exact size, and compresses neither alone nor with another", async (t) => {
  for (const token of ["v1:32B", "v9999999999:32B", "v7:1048576B"]) {
    t.equal(Buffer.byteLength(expand(token)), bytesOf(token));
    t.equal(compact(expand(token)), token);
  }
  t.ok(gzipSync(one + other).length > 1400);
});

t.test("the system gets full values, and the history gets tokens", async (t) => {
  const steps = (a: string, b: string) => [
    ["append", "k1", a],
    ["r", "k1", [b, "v3..", a]],
  ];
  const tokens = steps("v1:1000B", "v2:1000B");
  const txn = exchange(
    { f: "txn", value: tokens },
    { type: "ok", value: steps(one, other) },
    "list-append",
  );
  t.same(txn, { sent: steps(one, other), completion: { type: "ok", value: tokens } });
  t.equal(
    compact(`v5${one}v6...v7${other}${one}`),
    "v5v1:1000Bv6...v7v2:1000Bv1:1000B",
    "appended text",
  );
  const failed = (value: string): Completion => ({
    type: "info",
    error: `cannot store ${value}!`,
    value: undefined,
    wire: [{ to: "n1", sent: 0, back: 1, status: 200, value: JSON.stringify({ value }) }],
  });
  t.same(exchange({ f: "write" }, failed(one)).completion, failed("v1:1000B"));
  const custom = (value: string) =>
    exchange({ f: "dump" }, { type: "ok", value }).completion?.value;
  const text = "log_2024_12_31 123e4567-1234-5678-a456-426614174000 ".repeat(20);
  t.equal(custom(text), text, "a custom operation may return any text");
  t.equal(custom(`?${one.slice(1)}`), "corrupt(v1:1000B,length=1000,offset=0)");
});

t.test("no changed byte, truncation or splice gives a token back", async (t) => {
  const value = expand("v12:40B");
  for (let at = 0; at < value.length; at++) {
    const changed = [..."0_-v.?"].map((to) => value.slice(0, at) + to + value.slice(at + 1));
    const spliced = value.slice(0, at + 4) + expand("v13:40B").slice(at + 4);
    const damaged = [...changed, value.slice(0, at + 1), spliced];
    const missed = damaged.filter((text) => text !== value && !compact(text).includes("corrupt("));
    t.same(missed, [], `offset ${at}`);
  }
});

t.test("the integrity check says what is wrong with a value", async (t) => {
  const cases = [
    [
      one.slice(0, 600),
      "v1:1000B truncated (expected 1,000 bytes, got 600, first difference at offset 600)",
    ],
    [
      `${one.slice(0, 70)}?${one.slice(71)}`,
      "v1:1000B changed (expected 1,000 bytes, got 1,000, first difference at offset 70)",
    ],
    [
      `?${one.slice(1)}`,
      "v1:1000B changed (expected 1,000 bytes, got 1,000, first difference at offset 0)",
    ],
    [
      `${one}\0`,
      "v1:1000B changed (expected 1,000 bytes, got 1,001, first difference at offset 1,000)",
    ],
    [
      one.slice(0, 512) + other.slice(512),
      "v1:1000B with the end of v2:1000B (expected 1,000 bytes, got 1,000, first difference at offset 512)",
    ],
  ];
  for (const [stored, observed] of cases) {
    const anomaly = { kind: "corrupt-data", key: "k", operation: 2, related: [0], observed };
    t.has(checkRead([other, stored]), { verdict: "invalid", anomalies: [anomaly] });
  }
  t.match(checkRead("\0".repeat(1000))?.summary, "1,000 bytes that match no written value");
  t.has(checkRead(one), { verdict: "valid", summary: "1 value read back intact" });
  t.equal(checkRead(null)?.verdict, "vacuous", "the completion of the write is no evidence");
  t.equal(checkRead(one.slice(0, 600), 3)?.verdict, "vacuous", "nothing is promised by then");
});

t.test("a range gives unique values of every order of magnitude", async (t) => {
  const generator = createGenerator({ keys, operations: sized }, "register", createRng(1));
  const values = Array.from({ length: 4000 }, () => String(generator.next(caller).value));
  const sizes = values.map((value) => bytesOf(value) || value.length);
  t.equal(new Set(values).size, values.length);
  for (const bits of [5, 10, 15, 20]) {
    const share = sizes.filter((size) => size <= 2 ** bits).length / sizes.length;
    t.ok(Math.abs(share - bits / 20) < 0.03, `${share} of the sizes are at most 2^${bits}`);
  }
  t.ok(Math.max(...sizes) <= 2 ** 20);
});

t.test("each operation uses its own size, also for the writes under a lock", async (t) => {
  const acquire = (size: number): OperationSpec[] => [{ f: "acquire", weight: 1, size }];
  const [small, large] = [acquire(8), acquire(100)];
  const generator = createGenerator(
    { keys, operations: [...small, ...large] },
    "fenced-lock",
    createRng(1),
  );
  const second = { process: 1, thread: 1 };
  generator.observe(caller, generator.next(caller, small), { type: "ok", value: { token: 1 } });
  generator.observe(second, generator.next(second, large), { type: "ok", value: { token: 2 } });
  t.has(generator.next(caller).value, { value: "v1......" });
  t.has(generator.next(second).value, { value: "v2:100B" });
});

t.test("key distributions", async (t) => {
  const shareBelow = (key: number, spec: KeysSpec): number => {
    const choose = createKeyChooser(spec, createRng(1));
    return Array.from({ length: 10_000 }, choose).filter((index) => index < key).length / 10_000;
  };
  const near = (got: number, wanted: number) =>
    t.ok(Math.abs(got - wanted) < 0.02, `${got} is near ${wanted}`);
  near(shareBelow(1, { count: 3, choose: "zipf" }), 6 / 11);
  near(shareBelow(1, { count: 3, choose: "zipf", exponent: 2 }), 36 / 49);
  near(shareBelow(10, { count: 100, choose: "hotspot" }), 0.9);
  near(shareBelow(1, { count: 100, choose: "hotspot", hotKeys: "2%", hotOperations: "50%" }), 0.25);
  near(shareBelow(1, { count: 3, choose: "hotspot" }), 0.9);
  t.equal(shareBelow(1, { count: 1, choose: "hotspot" }), 1);
  const exponents = fc.double({ min: 0, max: 10, noNaN: true });
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 100_000 }),
      exponents,
      (base, exponent) =>
        power(base, 1) === base && Math.abs(power(base, exponent) / base ** exponent - 1) < 1e-12,
    ),
    { seed: 1 },
  );
});

t.test("a long resume token is no corrupt value", async (t) => {
  const event = { key: "k1", token: "8".repeat(300) };
  const polled = { type: "ok", value: [{ ...event, value: one }] } as const;

  const { completion } = exchange({ f: "poll" }, polled, "change-feed");
  t.same(completion?.value, [{ ...event, value: "v1:1000B" }]);
});

import type { CheckOptions } from "../contracts/checker.ts";
import type { RunShape } from "../testing/default-run.ts";
import type { LargeShape } from "../testing/large-histories.ts";
import type { LargeTransactions } from "../testing/transactions/write-large.ts";

/** The limits that a row must meet. Memory is in MB of 2^20 bytes, times are in ms. */
export type Goal = {
  readonly verdict?: "valid" | "invalid";
  readonly warmMs?: number;
  readonly coldMs?: number;
  readonly coldCpuMs?: number;
  readonly memoryMb?: number;
  /** The number of operations in the core. */
  readonly core?: number;
  /** Longest of many files, warm. */
  readonly eachMs?: number;
};

/** One benchmark, measured in a fresh process. */
export type Row = {
  readonly name: string;
  readonly goal: Goal;
  readonly what:
    | { readonly kind: "made"; readonly shape: LargeShape; readonly engine: Engine }
    | { readonly kind: "files"; readonly files: readonly string[]; readonly engine: Engine }
    | { readonly kind: "run" | "csv" | "edn"; readonly shape: RunShape; readonly check: Check }
    | { readonly kind: "transactions"; readonly shape: LargeTransactions }
    | { readonly kind: "streamed"; readonly shape: LargeShape; readonly format: "hist1" | "jsonl" };
};

type Check = readonly [checker: string, model: string, options?: CheckOptions];

/** `auto`: the default. `search`: fast paths off. `checker`: the whole checker, including the core. */
export type Engine = "auto" | "search" | "checker";

type Model = LargeShape["model"];

function shape(
  model: Model,
  operations: number,
  clients: number,
  keys: number,
  unknown = 0,
  more: Partial<LargeShape> = {},
): LargeShape {
  return { model, operations, clients, keys, unknown, seed: 7, ...more };
}

const short = { "versioned-kv": "vkv", register: "reg", "cas-register": "cas" };

function nameOf({ model, operations, clients, keys, unknown = 0, corrupt, domain }: LargeShape) {
  const size = operations >= 1e6 ? `${operations / 1e6}M` : `${operations / 1e3}k`;
  const values = model !== "cas-register" ? "" : domain === undefined ? " unique" : ` d${domain}`;
  const bad = corrupt === undefined ? "" : `, ${corrupt} corrupt`;
  return `${short[model]}${values} ${size} c${clients} k${keys} u${unknown}${bad}`;
}

function made(shape: LargeShape, engine: Engine, goal: Goal): Row {
  const verdict = shape.corrupt === undefined ? "valid" : "invalid";
  const name = engine === "search" ? `${nameOf(shape)}, search alone` : nameOf(shape);
  return { name, goal: { verdict, ...goal }, what: { kind: "made", shape, engine } };
}

const million = 1_000_000;
const fast: Goal = { coldMs: 400, memoryMb: 300 };

/** The rows that need no file. */
const madeRows: readonly Row[] = [
  made(shape("versioned-kv", million, 50, 1000), "auto", { coldMs: 300, memoryMb: 300 }),
  made(shape("versioned-kv", million, 50, 10), "auto", fast),
  made(shape("versioned-kv", million, 50, 10, 0.05), "auto", fast),
  made(shape("register", million, 50, 10), "auto", fast),
  made(shape("register", million, 50, 10, 0.05), "auto", fast),
  made(shape("register", 10_000, 50, 10, 0.05, { corrupt: 1 }), "checker", { coldMs: 50, core: 4 }),
  ...[{ domain: 5 }, {}].map((values) =>
    made(shape("cas-register", 10_000, 20, 1, 0, values), "search", { coldMs: 500, memoryMb: 256 }),
  ),
];

/** A row of the general search. Without `warmMs`, it only has to reach the right verdict. */
function search(shape: LargeShape, warmMs?: number): Row {
  return made(shape, "search", warmMs === undefined ? {} : { warmMs });
}

const searchRows: readonly Row[] = [
  search(shape("versioned-kv", 10_000, 50, 10, 0.05, { corrupt: 1 }), 2810),
  search(shape("versioned-kv", 100_000, 5, 10), 190),
  search(shape("versioned-kv", 100_000, 50, 10), 460),
  search(shape("versioned-kv", 100_000, 50, 10, 0.05), 360),
  search(shape("versioned-kv", 100_000, 50, 1000), 120),
  search(shape("versioned-kv", 100_000, 50, 10, 0, { corrupt: 1 }), 960),
  search(shape("versioned-kv", million, 50, 1000), 900),
  search(shape("versioned-kv", million, 50, 10)),
  search(shape("register", 10_000, 50, 10), 74),
  search(shape("register", 10_000, 50, 10, 0.05), 1700),
  search(shape("register", 10_000, 5, 10, 0.05, { corrupt: 1 }), 1420),
  search(shape("register", 10_000, 50, 10, 0.05, { corrupt: 1 })),
  search(shape("register", 100_000, 5, 10), 190),
  search(shape("register", 100_000, 50, 10), 1700),
  search(shape("register", 100_000, 50, 10, 0.05), 32_000),
  search(shape("register", million, 50, 1000), 1200),
  search(shape("register", million, 50, 1000, 0.05), 1400),
  search(shape("register", million, 50, 10)),
  search(shape("cas-register", 1000, 20, 1, 0, { domain: 5 }), 4800),
  search(shape("cas-register", 10_000, 10, 1, 0, { domain: 5 }), 310),
  search(shape("cas-register", 1000, 20, 1), 40_000),
  search(shape("cas-register", 10_000, 10, 1), 550),
];

/** Whole programs, including startup, reading and checking. */
const streamedRows: readonly Row[] = (["hist1", "jsonl"] as const).map((format) => ({
  name: `vkv 10M c50 k1000 u0 from ${format}, the whole program`,
  goal: { verdict: "valid", coldMs: format === "hist1" ? 8000 : 30_000, memoryMb: 1024 },
  what: { kind: "streamed", shape: shape("versioned-kv", 10 * million, 50, 1000), format },
}));

/** Includes reading the file. */
function transactional(shape: LargeTransactions, goal: Goal): Row {
  const contended =
    shape.contendedKeys === undefined ? "" : `, 50 clients, ${shape.contendedKeys} keys`;
  const name = `${shape.kind} ${shape.transactions / 1000}k transactions${contended}`;
  return { name, goal: { verdict: "valid", ...goal }, what: { kind: "transactions", shape } };
}

const transactionRows: readonly Row[] = [
  transactional({ kind: "list-append", transactions: 100_000 }, { warmMs: 500, coldMs: 1000 }),
  transactional({ kind: "list-append", transactions: million }, { memoryMb: 1536 }),
  transactional({ kind: "rw-register", transactions: 100_000 }, { warmMs: 667 }),
  ...[20, 1000, 10_000].flatMap((contendedKeys) => [
    transactional({ kind: "rw-register", transactions: 10_000, contendedKeys }, { coldMs: 1000 }),
    transactional(
      { kind: "rw-register", transactions: 100_000, contendedKeys },
      { coldMs: 8000, memoryMb: 1024 },
    ),
  ]),
];

const settledMs = 1000;
/** The checkers of data, each with the models whose default load it checks. */
const checks: readonly Check[] = [
  ["session-guarantees", "register"],
  ["session-guarantees", "versioned-kv"],
  ["session-guarantees", "append-list"],
  ["staleness", "register", { versionsMax: 0, settledMs }],
  ["staleness", "versioned-kv", { versionsMax: 0, settledMs }],
  ["conditional-writes", "versioned-kv"],
  ["conditional-writes", "cas-register"],
  ["set", "set", { settledMs }],
  ["set-full", "set"],
  ["counter", "counter", { settledMs }],
  ["queue", "queue"],
  ["unique-ids", "ids"],
  ["bank", "bank", { total: 0 }],
  ["predicate", "predicate"],
  ["records", "records"],
];

const runRows: readonly Row[] = checks.flatMap((check) =>
  Object.entries({ "100k": 100_000, "1M": million }).map(([size, operations]) => ({
    name: `default run, ${check[0]} on ${check[1]} ${size}`,
    goal: { verdict: "valid", coldCpuMs: 3000, memoryMb: 500 },
    what: { kind: "run", check, shape: { model: check[1], operations, unknown: 0.05 } },
  })),
);

/** Each unknown outcome starts a process, and a key that never rotates is written by most of them. */
const causalRows: readonly Row[] = [false, true].flatMap((keepsKeys) =>
  [100_000, million].map((operations) => ({
    name: `causal, ${operations / 1000}k operations on ${keepsKeys ? "five" : "rotating"} keys`,
    goal: { verdict: "valid" },
    what: {
      kind: "run",
      check: ["causal", "register"],
      shape: { model: "register", operations, unknown: 0.05, keepsKeys },
    },
  })),
);

const logRows: readonly Row[] = [100_000, million].map((operations) => ({
  name: `partitioned-log, ${operations / 1000}k sends, each polled three times`,
  goal: { verdict: "valid", coldCpuMs: 5000, memoryMb: 1024 },
  what: {
    kind: "run",
    check: ["partitioned-log", "partitioned-log"],
    shape: { model: "partitioned-log", operations, unknown: 0 },
  },
}));

/** Three watchers receive each write, so the last row has a million writes. */
const feedRows: readonly Row[] = [100_000, million, 3 * million].map((operations) => ({
  name: `change-feed, ${operations / 1000}k events`,
  goal: { verdict: "valid", ...(operations <= million && { coldCpuMs: 10_000, memoryMb: 1024 }) },
  what: {
    kind: "run",
    check: ["change-feed", "change-feed"],
    shape: { model: "change-feed", operations, unknown: 0 },
  },
}));

const csvRow: Row = {
  name: "reading a CSV of 200k rows",
  goal: { verdict: "valid", memoryMb: 200 },
  what: {
    kind: "csv",
    check: ["linearizable", "register", { model: "register" }],
    shape: { model: "register", operations: 200_000, unknown: 0.05 },
  },
};

const ednRow: Row = {
  name: "reading 400k lines of EDN",
  goal: { verdict: "valid", memoryMb: 200 },
  what: {
    kind: "edn",
    check: ["linearizable", "register", { model: "register" }],
    shape: { model: "register", operations: 200_000, unknown: 0.05 },
  },
};

const even = Array.from({ length: 52 }, (_, half) => 2 * half);
const etcdValid = new Set([2, 18, 38, 48, 56, 76, 80, 92, 98, 100, 102]);
const etcdName = (number: number): string => `etcd_${String(number).padStart(3, "0")}.log`;

/** The expected verdict of a file in the folder. */
export function expectedOf(file: string): "valid" | "invalid" {
  const number = Number(/^etcd_(\d+)/.exec(file)?.[1] ?? Number.NaN);
  const isValid = Number.isNaN(number) ? file.includes("-ok") : etcdValid.has(number);
  return isValid ? "valid" : "invalid";
}

function recorded(name: string, file: string, engine: Engine, warmMs: number): Row {
  return { name, goal: { warmMs }, what: { kind: "files", files: [file], engine } };
}

/** The rows over the files of a folder with recorded histories. */
const fileRows: readonly Row[] = [
  {
    name: "etcd, the even ones together",
    goal: { warmMs: 3, eachMs: 1, coldMs: 100 },
    what: { kind: "files", files: even.map(etcdName), engine: "auto" },
  },
  recorded("c01-ok", "c01-ok.txt", "auto", 0.043),
  recorded("c01-bad", "c01-bad.txt", "auto", 0.014),
  recorded("c10-ok", "c10-ok.txt", "auto", 0.29),
  recorded("c10-bad", "c10-bad.txt", "auto", 0.12),
  recorded("c10-ok, keys found by the model", "c10-ok.txt", "search", 1),
  recorded("c10-bad, keys found by the model", "c10-bad.txt", "search", 1),
  recorded("etcd_002, search alone", etcdName(2), "search", 143),
  recorded("etcd_040, search alone", etcdName(40), "search", 8.4),
  recorded("etcd_080, search alone", etcdName(80), "search", 7.3),
];

export const rows: readonly Row[] = [
  ...fileRows,
  ...madeRows,
  ...transactionRows,
  ...runRows,
  ...causalRows,
  ...logRows,
  ...feedRows,
  csvRow,
  ednRow,
  ...streamedRows,
  ...searchRows,
];

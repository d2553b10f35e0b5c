import t from "tap";
import { HistoryError } from "../base/errors.ts";
import { checkers } from "../checkers.ts";
import type { Op } from "../history/history.ts";
import { formatHeader, formatOp } from "../history/op-codec.ts";
import { OperationsBuilder } from "../history/operations-builder.ts";
import { models } from "../models.ts";
import { corrupt } from "../testing/corrupt.ts";
import { generateHistory } from "../testing/histories.ts";
import { createRandom } from "../testing/random.ts";
import { readInChunks } from "../testing/read-in-chunks.ts";
import { sweepSize } from "../testing/sweeps.ts";
import { detectFormat } from "./detect-format.ts";
import { absentMark, EdnOps } from "./edn/to-edn.ts";
import type { NilReading } from "./op-lines.ts";

/** The verdict for a file whose format is detected from its first bytes; `refused` if the model rejects it. */
function verdictOf(text: string, model: string, nil?: NilReading): string {
  const builder = new OperationsBuilder();
  const format = detectFormat(new TextEncoder().encode(text));
  readInChunks(format.open(builder, nil), text, createRandom(1));
  const unbounded = { stepsMax: 2e6, configurationsMax: 1e6, shouldStop: () => false };
  try {
    const check = checkers["linearizable"]?.checkOperations;
    return check?.(builder.finish(), { model }, unbounded).verdict ?? "none";
  } catch (error) {
    if (error instanceof HistoryError) return "refused";
    throw error;
  }
}

const header = { whitewater: 1, run: "r", seed: 1, subject: "s", model: "register" } as const;

/** Formats an op as Jepsen logs it, with the error as unquoted text. */
function logLine(edn: string, { process, type, f, error }: Op): string {
  const value = / :value (.*)\}$/.exec(edn)?.[1] ?? "nil";
  const columns = [process, `:${type}`, `:${f}`, value, ...(error === undefined ? [] : [error])];
  return `INFO  jepsen.util - ${columns.join("\t")}`;
}

/** One history as a file in every format that can represent it. */
function filesOf(ops: readonly Op[]): Readonly<Record<string, string>> {
  const own = ops.map(formatOp);
  const writer = new EdnOps();
  const edn = ops.map((op) => writer.format(op));
  return {
    "with our header": [formatHeader(header), ...own].join("\n"),
    "JSON lines of others": own.join("\n"),
    "without index and time": ops
      .map(({ index: _, time: __, ...op }) => JSON.stringify(op))
      .join("\n"),
    "our export": [absentMark, ...edn].join("\n"),
    "EDN of others": edn.join("\n"),
    "EDN in a vector": `[${edn.join("\n")}]`,
    "Jepsen's log": ops.map((op, place) => logLine(edn[place] ?? "", op)).join("\n"),
  };
}

for (const model of Object.keys(models)) {
  t.test(`${model}: one history has one verdict in all formats`, async (t) => {
    const random = createRandom(21);
    const shape = { model, operations: 24, clients: 3, keys: 2, rotateAfter: 99, values: null };
    const tally = new Map<string, number>();
    const rounds = sweepSize(60);
    // Most corruptions of a lock's history are harmless, so a short sweep continues until one is not.
    for (let round = 0; round < (tally.has("invalid") ? rounds : 60); round++) {
      const good = generateHistory({ ...shape, lost: 0.1, maybe: 0.1 }, random);
      const ops = round % 2 === 0 ? good : corrupt(good, random);
      const { "with our header": own = "", ...others } = filesOf(ops);
      const verdict = verdictOf(own, model);
      tally.set(verdict, (tally.get(verdict) ?? 0) + 1);
      for (const [name, text] of Object.entries(others)) {
        const got = verdictOf(text, model, name === "our export" ? undefined : "absent");
        if (got !== verdict) t.equal(got, verdict, `${name}\n${text}`);
      }
    }
    t.ok(
      (tally.get("valid") ?? 0) > rounds / 6 && (tally.get("invalid") ?? 0) > rounds / 20,
      JSON.stringify([...tally]),
    );
  });
}

const op = (process: number, type: Op["type"], f: string, value?: unknown, more = {}): Op => {
  return {
    index: 0,
    time: 0,
    process,
    type,
    f,
    ...(value === undefined ? {} : { value }),
    ...more,
  };
};
const written = [op(0, "invoke", "write", 4), op(0, "ok", "write", 4)];

/** The third-party formats. */
const foreign = [
  "JSON lines of others",
  "without index and time",
  "EDN of others",
  "EDN in a vector",
  "Jepsen's log",
];

const cases: readonly {
  readonly title: string;
  readonly ops: readonly Op[];
  readonly verdict: string;
  readonly absent?: string;
}[] = [
  {
    title: "a cas that failed without an error did not take place, and says no more",
    ops: [...written, op(1, "invoke", "cas", [4, 5]), op(1, "fail", "cas", [4, 5])],
    verdict: "vacuous",
  },
  {
    title: "a read of nil tells nothing, unless it is said that nothing was there",
    ops: [...written, op(1, "invoke", "read", null), op(1, "ok", "read", null)],
    verdict: "vacuous",
    absent: "invalid",
  },
  {
    title: "[0 3] is key 0 and value 3",
    ops: [
      ...[op(0, "invoke", "write", [0, 3]), op(0, "ok", "write", [0, 3])],
      ...[op(0, "invoke", "write", [1, 4]), op(0, "ok", "write", [1, 4])],
      ...[op(1, "invoke", "read", [0, null]), op(1, "ok", "read", [0, 3])],
    ],
    verdict: "valid",
  },
  {
    title: "a stale value of a key is found",
    ops: [
      ...[op(0, "invoke", "write", [0, 3]), op(0, "ok", "write", [0, 3])],
      ...[op(0, "invoke", "write", [0, 4]), op(0, "ok", "write", [0, 4])],
      ...[op(1, "invoke", "read", [0, null]), op(1, "ok", "read", [0, 3])],
    ],
    verdict: "invalid",
  },
  {
    title: "an error is any text",
    ops: [
      ...written,
      ...[
        op(1, "invoke", "read"),
        op(1, "fail", "read", null, { error: "Connection (reset] by 7up" }),
      ],
      ...[op(2, "invoke", "read"), op(2, "ok", "read", 4)],
    ],
    verdict: "valid",
  },
  {
    title: "the order of lines counts where the clock steps back",
    ops: [
      ...written.map((line) => ({ ...line, time: 5e9 })),
      ...[op(1, "invoke", "read", null, { time: 4e9 }), op(1, "ok", "read", 4, { time: 4.5e9 })],
    ],
    verdict: "valid",
  },
];

for (const { title, ops, verdict, absent = verdict } of cases) {
  t.test(`in all third-party formats: ${title}`, async (t) => {
    const files = filesOf(ops.map((line, index) => ({ ...line, index })));
    for (const name of foreign) {
      const text = files[name] ?? "";
      t.equal(verdictOf(text, "cas-register"), verdict, name);
      t.equal(verdictOf(text, "cas-register", "absent"), absent, `${name}, nil is absent`);
    }
  });
}

t.test("a client with a name is a client in every third-party format", async (t) => {
  type Line = readonly [process: string | number, type: string, f: string, value: number | null];
  const text = (lines: readonly Line[], format: (line: Line) => string): string =>
    `${lines.map(format).join("\n")}\n`;
  const formatters: Record<string, (line: Line) => string> = {
    jsonl: ([process, type, f, value]) => JSON.stringify({ process, type, f, value }),
    edn: ([process, type, f, value]) =>
      `{:process ${JSON.stringify(process)}, :type :${type}, :f :${f}, :value ${value ?? "nil"}}`,
    log: ([process, type, f, value]) =>
      `INFO  jepsen.util - ${process} :${type} :${f} ${value ?? "nil"}`,
    "log with tabs": ([process, type, f, value]) =>
      `INFO jepsen worker 1 - jepsen.print ${process}\t:${type}\t:${f}\t${value ?? "nil"}`,
  };
  const done = (process: Line[0], f: string, value: number): Line[] => [
    [process, "invoke", f, f === "read" ? null : value],
    [process, "ok", f, value],
  ];
  const events: Line[] = [
    ["nemesis", "invoke", "start", null],
    [":nemesis-2", "invoke", "start", null],
    ["monitor", "info", "sample", 7],
  ];
  for (const [name, format] of Object.entries(formatters)) {
    const verdict = (...lines: Line[]): string => verdictOf(text(lines, format), "register");
    const writes = [...done(0, "write", 1), ...events, ...done("7f3a-b", "write", 2)];
    t.equal(verdict(...writes, ...done(":api-1", "read", 1)), "invalid", `${name}: a stale read`);
    t.equal(verdict(...writes, ...done(0, "read", 2)), "valid", `${name}: a named writer`);
    t.throws(
      () => verdict(...writes, ["api-1", "ok", "read", 1]),
      /line 8: process api-1 completes an operation that it never invoked/,
      name,
    );
    t.throws(
      () => verdict(...writes, ...done("nemesis-client", "write", 3), ...done(0, "read", 3)),
      /line 8: process "nemesis-client" is named like a nemesis/,
      name,
    );
    t.throws(
      () => verdict(...writes, ["api-2", "info", "write", 3], ...done(0, "read", 3)),
      /line 8: process "api-2" completes a "write" that it never invoked/,
      name,
    );
    t.equal(verdict(...writes, ["nemesis", "info", "add", 3]), "vacuous", `${name}: the nemesis`);
    t.throws(
      () => verdict(...writes, ...done(1_000_001, "read", 2)),
      /is already assigned to the client/,
      name,
    );
  }
  const analysis = `${text(done(0, "write", 1), formatters["log"] ?? String)}INFO - :type :ok :f :read}\n`;
  t.equal(verdictOf(analysis, "register"), "vacuous", "a map in the log is not an operation");
});

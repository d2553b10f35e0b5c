import { readdirSync } from "node:fs";
import { basename } from "node:path";
import t from "tap";
import { checkers, isReadOnly } from "./checkers.ts";
import type { Budget, CheckOptions } from "./contracts/checker.ts";
import { transactionFunction } from "./contracts/refuse-foreign.ts";
import type { Op } from "./history/history.ts";
import { models } from "./models.ts";
import { generateHistory } from "./testing/histories.ts";
import { largeFeed } from "./testing/large-feed.ts";
import { largeLog } from "./testing/large-log.ts";
import { createRandom } from "./testing/random.ts";
import {
  type DatabaseShape,
  simulateTransactions,
} from "./testing/transactions/simulated-database.ts";

const unbounded: Budget = {
  stepsMax: Infinity,
  configurationsMax: Infinity,
  shouldStop: () => false,
};
const required: CheckOptions = { model: "versioned-kv", permits: 1 };
const transactional: DatabaseShape = {
  kind: "list-append",
  isolation: "strict-serializable",
  unknown: 0.05,
  transactions: 100,
  processes: 5,
  keys: 3,
  length: 3,
};

t.test("the list of checkers matches the files in the folder", async (t) => {
  const folder = new URL("./checkers/", import.meta.url);
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((file) => /^(?!.*evidence).*(?<!\.test)\.ts$/.test(file))
    .map((file) => basename(file, ".ts"));
  t.same(Object.keys(checkers).sort(), files.sort());
});

for (const [name, checker] of Object.entries(checkers)) {
  t.test(`${name} keeps the contract of a checker`, async (t) => {
    const options = Object.fromEntries(
      checker.required.map((option) => [option, required[option]]),
    );
    const { functions: known } = checker;
    const own = Object.values(models).find((model) =>
      model.functions.every((f) => known?.includes(f)),
    );
    const shape = {
      model: known === undefined || own === undefined ? "versioned-kv" : own.name,
      operations: 400,
      clients: 5,
      keys: 3,
      rotateAfter: 100,
      lost: 0.05,
      maybe: 0.05,
      values: null,
    };
    // There is no model for ids.
    const rename = (op: Op): Op => ({
      ...op,
      f: known?.[0] ?? op.f,
      ...(name === "monotonic" && { value: op.index }),
    });
    // A log returns the offset of each appended record.
    const asLog = (op: Op): Op =>
      op.type !== "ok"
        ? op
        : { ...op, value: op.f === "read" ? [{ data: op.value }] : { offset: 0 } };
    const generated = generateHistory(shape, createRandom(11)).map((op) =>
      name === "records" ? asLog(op) : op,
    );
    const isTransactional = known?.includes(transactionFunction);
    const ops = isTransactional
      ? known?.includes("poll")
        ? [...(known.includes("watch") ? largeFeed(100) : largeLog(100))]
        : simulateTransactions(transactional, createRandom(11))
      : own === undefined
        ? generated.map(rename)
        : generated;
    const before = structuredClone(ops);

    const first = checker.check(ops, options, unbounded);
    const second = checker.check(ops, options, unbounded);
    const empty = checker.check([], options, unbounded);

    if (known !== undefined || first.accounting !== undefined) {
      const { examined = 0, skipped = {} } = first.accounting ?? {};
      const total = Object.values(skipped).reduce((sum, count) => sum + count, examined);
      t.equal(total, ops.filter(({ type }) => type === "invoke").length, "accounts for all");
    }
    const parts = (checker.parts?.(options) ?? []).map((part) => part.name);
    t.same(Object.keys(first.witnesses ?? {}), parts, "counts its parts, and nothing else");
    t.same(second, first, "deterministic");
    t.same(ops, before, "never mutates its input");
    t.ok(
      ["unknown", "valid", "vacuous"].includes(empty.verdict),
      "an empty history proves nothing wrong",
    );
    t.same(JSON.parse(JSON.stringify(first)), first, "plain JSON");
    t.throws(() => checker.check(ops.slice(1), options, unbounded), { code: "E_HISTORY" });
    if (known !== undefined) {
      const foreign = ops.map((op) => ({ ...op, f: "broadcast" }));
      const message = new RegExp(
        `^op 0: checker ${name} has no function "broadcast", expected one of: ${known[0]}`,
      );
      t.throws(() => checker.check(foreign, options, unbounded), { code: "E_HISTORY", message });
    }
    t.ok(
      checker.required.every((option) => option in checker.options),
      "required options exist",
    );
  });
}

t.test("a function that one model declares to be a read is a read in every model", async (t) => {
  for (const { name, functions, reads = [] } of Object.values(models)) {
    t.same(
      functions.filter((f) => isReadOnly({ f })),
      reads,
      name,
    );
  }
});

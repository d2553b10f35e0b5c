import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import t from "tap";
import { checkers } from "../checkers.ts";
import type { CheckOptions } from "../contracts/checker.ts";
import { checkFile } from "./check-file.ts";
import { exportEdn } from "./export-edn.ts";
import { readHistory } from "./read-history.ts";

type Call = readonly [f: string, key?: string | null, input?: unknown, output?: unknown];

const budget = { stepsMax: Infinity, configurationsMax: Infinity, shouldStop: () => false };
const folder = t.testdir({});
const header = { whitewater: 1, run: "", seed: 0, subject: "", model: "" };

/** Completions omit the key. */
function linesOf(calls: readonly Call[]): object[] {
  return calls
    .flatMap(([f, key, input, output = input]) => [
      { process: 0, type: "invoke", f, key: key ?? undefined, value: input },
      { process: 0, type: "ok", f, value: output },
    ])
    .map((line, index) => ({ index, time: index, ...line }));
}

function save(content: string | readonly object[], name = "history.jsonl"): string {
  const lines = typeof content === "string" ? [content] : content.map((one) => JSON.stringify(one));
  writeFileSync(join(folder, name), `${lines.join("\n")}\n`);
  return join(folder, name);
}

async function check(name: string, file: string, options: CheckOptions = {}) {
  const { ops } = await readHistory(file, { functions: new Map([["setup", null]]) });
  return checkers[name]?.check(ops, options, budget);
}

async function verdictOf(name: string, calls: readonly Call[], options: CheckOptions = {}) {
  return (await check(name, save(linesOf(calls)), options))?.verdict;
}

t.test("a first operation without a key does not drop the other keys", async (t) => {
  const register = { model: "register" };
  const keyed: Call[] = [
    ["write", "a", 1],
    ["write", "b", 2],
    ["read", "a", null, 1],
  ];
  const paired = keyed.map(([f, key, a, b = a]): Call => [f, null, [[key], a], [[key], b]]);
  for (const calls of [keyed, paired]) {
    t.equal(await verdictOf("linearizable", [["setup"], ...calls], register), "valid");
    await t.rejects(
      verdictOf("linearizable", [["write", null, 3], ...calls], register),
      /expected no/,
    );
  }
  const csv = "op,key,value,call,return\nwrite,1.1,1,1,2\nwrite,1.10,2,3,4\nread,1.1,1,5,6";
  t.equal((await check("linearizable", save(csv, "history.csv"), register))?.verdict, "valid");
});

t.test("groups of transactions share no objects, in every form", async (t) => {
  for (const [step, written] of [
    ["w", 1],
    ["append", [1]],
  ] as const)
    for (const [group, verdict] of [
      ["5", "valid"],
      ["6", "invalid"],
    ]) {
      const calls: Call[] = [
        [
          "txn",
          "5",
          [
            [step, 0, 1],
            [step, 1, 1],
          ],
        ],
        ["txn", "6", [["r", 0, null]]],
        ["txn", group ?? "", [["r", 0, null]], [["r", 0, written]]],
      ];
      const own = save([header, ...linesOf(calls)], "own.jsonl");
      const out = new PassThrough();
      const [edn] = await Promise.all([text(out), exportEdn(own, out, { transactions: true })]);
      for (const file of [own, save(edn, "history.edn")])
        t.match(await check("transactions", file), { verdict, stats: { keys: 3 } });
    }
  const mixed = linesOf([
    ["txn", "5", []],
    ["txn", null, []],
  ]);
  await t.rejects(check("transactions", save([header, ...mixed])), /all transactions or in none/);
});

t.test("a watch is owed the changes of its own keys", async (t) => {
  const names = ["a/1", "b/1", "a/2", "a/1"];
  const events = names.map((key, at) => ({ key, value: at, revision: at + 1 }));
  const puts = events.map(({ key, value, revision }): Call => ["put", key, value, { revision }]);
  const feed = (key: string | null, value: unknown, ...received: number[]): Call[] => [
    ["watch", key, value],
    ...puts,
    ["get", "a/1", null, { value: 3 }],
    ["poll", null, null, received.map((at) => events[at])],
  ];
  const [all, prefix] = [{ after: 0 }, { after: 0, prefix: "a/" }];
  const cases = [
    ["valid", feed("a/1", all, 0, 3)],
    ["valid", feed(null, { ...all, key: "a/1" }, 0, 3)],
    ["valid", feed(null, prefix, 0, 2, 3)],
    ["invalid", feed(null, all, 0, 2, 3)],
    ["invalid", feed(null, prefix, 0, 3)],
    ["invalid", feed(null, prefix, 0, 1, 2, 3)],
  ] as const;
  for (const [verdict, calls] of cases) t.equal(await verdictOf("change-feed", calls), verdict);
  for (const value of [{ start_revision: 1 }, 1])
    await t.rejects(verdictOf("change-feed", feed(null, value)), /only the fields/);
  await t.rejects(verdictOf("change-feed", [["delete", "a/", { prefix: true }]]), /a single key/);

  const first: Call = ["txn", null, [["put", "c", 0]], { changed: [true] }];
  const array = JSON.stringify(linesOf([first, ...feed(null, prefix, 0, 2, 3)]), null, 1);
  const input = { file: save(array, "history.json"), format: "auto", checker: "change-feed" };
  const { result } = await checkFile({
    ...input,
    options: {},
    timeoutMs: Infinity,
    memoryBytes: 2 ** 32,
  });
  t.equal(result.verdict, "valid");
});

t.test("an id on two keys passes only if each key has its own sequence", async (t) => {
  const issued = (...ids: number[]) =>
    ids.map((id, at): Call => ["generate", `${at % 2}`, null, id]);
  const [separate, shared] = [issued(1, 1, 2, 2, 3, 3), issued(1, 2, 3, 3, 4, 5)];

  t.equal(await verdictOf("unique-ids", separate), "valid");
  t.equal(await verdictOf("unique-ids", shared), "unknown");
  t.equal(await verdictOf("unique-ids", issued(1, 2, 2)), "unknown");
  t.equal(await verdictOf("unique-ids", shared, { acrossKeys: true }), "invalid");
  t.equal(await verdictOf("unique-ids", shared, { acrossKeys: false }), "valid");
});

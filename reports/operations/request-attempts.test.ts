import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Op } from "porcupine-ts";
import t from "tap";
import { attemptsIn, attemptsKey, readAttempts } from "./request-attempts.ts";

const lost = { to: "n1", sent: 0, back: 100, lost: "timeout" };
const answered = { to: "n2", sent: 150, back: 200, status: 409, error: "ErrVersion" };
const ops = [
  { index: 0, time: 1000, process: 4, type: "invoke", f: "put", key: "a" },
  { index: 1, time: 1001, process: 5, type: "invoke", f: "put", key: "b" },
  { index: 2, time: 1200, process: 4, type: "fail", f: "put", key: "a", wire: [lost, answered] },
  { index: 3, time: 1300, process: 5, type: "info", f: "put", key: "b", wire: [lost, lost] },
  { index: 4, time: 1400, process: 4, type: "invoke", f: "put", key: "a" },
  { index: 5, time: 1500, process: 4, type: "info", f: "put", key: "a", wire: [{ lost: "old" }] },
] as unknown as Op[];
const expected = [
  {
    to: "n1",
    sent: 1000,
    back: 1100,
    answer: "no response (timeout)",
    isLost: true,
    outcome: "unknown",
  },
  {
    to: "n2",
    sent: 1150,
    back: 1200,
    answer: "409 ErrVersion",
    error: "ErrVersion",
    outcome: "refused",
  },
];

t.test("attempts on the requested keys are listed with their targets and times", async (t) => {
  const found = attemptsIn(ops, new Set(["a"]));
  t.same([...found.keys()], [attemptsKey(4, 1200)], "others and older histories have none");
  t.same(found.get(attemptsKey(4, 1200)), expected);
});

t.test("a file gives the same attempts, and a torn line is ignored", async (t) => {
  const file = join(t.testdir(), "history.jsonl");
  const lines = ['{"whitewater":1}', ...ops.map((op) => JSON.stringify(op)), '{"wire":[,"key":"a"'];
  await writeFile(file, lines.join("\n"));
  t.same(await readAttempts(file, new Set(["a"])), attemptsIn(ops, new Set(["a"])));
  t.equal((await readAttempts(file, new Set())).size, 0);
});

t.test("every lock request is listed with its arguments and what a read saw", async (t) => {
  const get = { method: "GET", path: "/kv/a" };
  const put = { method: "PUT", path: "/kv/a", body: { value: "p4-1", version: 3 } };
  const times = { to: "n1", sent: 0, back: 100 };
  const wire = [
    { request: get, ...times, status: 404, error: "ErrNoKey" },
    { request: get, ...times, status: 200, value: "", version: 3 },
    { request: get, ...times, lost: "timeout" },
    { request: put, ...times, status: 409, error: "ErrVersion", version: 5 },
  ];
  const sent = (...requests: readonly unknown[]) => {
    const call = { index: 0, time: 0, process: 4, type: "invoke", f: "acquire", key: "a" };
    const end = { ...call, index: 1, time: 9, type: "fail", wire: requests };
    return attemptsIn([call, end] as unknown as Op[], new Set(["a"])).get(attemptsKey(4, 9));
  };
  t.match(sent(...wire), [
    { outcome: "done", request: { f: "get", value: null, versionAfter: 0 } },
    { outcome: "done", request: { f: "get", value: "", versionAfter: 3 } },
    { outcome: "unknown", request: { f: "get", value: null, versionAfter: null } },
    { outcome: "refused", request: { f: "put", value: "p4-1", version: 3, versionAfter: 5 } },
  ]);
  t.equal(sent(wire[0])?.length, 1, "one alone, too");
  t.equal(sent(lost), undefined, "not of what is one request");
});

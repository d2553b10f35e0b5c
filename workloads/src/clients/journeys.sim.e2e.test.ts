import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Op } from "porcupine-ts";
import { exchangesIn } from "porcupine-ts/internal";
import t, { type Test } from "tap";
import { callCliIn } from "../../../cluster/cli/testing/call-cli.ts";

const head = `name: w
system: raft-kv
nodes: 3
model: versioned-kv
after: { settle: 0s }
check: [{ checker: linearizable, model: versioned-kv }, { checker: stats, okAtLeast: 10 }]
`;

async function simulate(t: Test, text: string) {
  const folder = t.testdir({ "w.yaml": text });
  const args = ["run", "w.yaml", "--driver", "sim", "--seed", "1", "--out", "run"];
  const end = await callCliIn(folder, ...args);
  const lines = readFileSync(join(folder, "run/history.jsonl"), "utf8").trim().split("\n");
  const ops: Op[] = lines.slice(1).map((line) => JSON.parse(line));
  const valuesOf = (name: string) =>
    ops.filter(({ f }) => f === name).map((op) => Object(op.value));
  return { ...end, ops, valuesOf };
}

t.test("a write is read on another node, in phases that repeat", async (t) => {
  const { code, stdout, ops, valuesOf } = await simulate(
    t,
    `${head}groups: [{ name: all, clients: 3, rate: 100/s }]
operations: [{ f: put, then: [{ f: get, node: other }] }]
phases:
  - { name: hot, duration: 1s, operations: [{ f: put, keys: 1, then: [{ f: get, node: other }] }] }
  - { name: wide, until: { operations: 50 } }
repeat: 2`,
  );

  t.equal(code, 0, stdout);
  t.same(
    valuesOf("phase").map(({ name }) => name),
    ["hot-1", "wide-1", "hot-2", "wide-2", null],
  );
  const steps = exchangesIn(ops).filter(({ call }) => call.journey);
  const passes = [...Map.groupBy(steps, ({ call }) => call.journey?.id).values()];
  const whole = passes.filter(({ length }) => length === 2);
  t.ok(whole.length > 20);
  const homes = new Map(valuesOf("group").map(({ process, node }) => [process, node]));
  const wrong = whole.filter(([put, get]) => {
    const isAfter = put?.end?.type === "ok" && put.end.index < Number(get?.call.index);
    const asked = homes.get(get?.call.process);
    return !isAfter || put.call.key !== get?.call.key || !asked || asked === put.end.node;
  });
  t.same(wrong, []);
  const hotEnd = ops.find(({ value }) => Object(value).name === "wide-1")?.index ?? 0;
  const early = steps.filter(({ call }) => call.index < hotEnd).map(({ call }) => call.key);
  t.same(new Set(early), new Set(["k0"]));
});

const roles = `${head}duration: 8s
operations: [{ f: get }, { f: put }]
groups:
  - { name: all, clients: 3, rate: 30/s }
  - { name: old, node: old-leader, rate: 10/s }
  - { name: new, node: new-leader, rate: 10/s }
`;

t.test("groups follow the nodes that lost and won the leadership", async (t) => {
  const script = `nemesis:
  script:
    - { after: 2s, fault: pause, nodes: leader }
    - { until: new leader }
    - { after: 1s, heal: pause }`;
  const { code, stdout, ops, valuesOf } = await simulate(t, roles + script);

  t.equal(code, 0, stdout);
  const homesOf = (group: string) =>
    new Set(valuesOf("group").flatMap(({ name, node }) => (name === group ? [node] : [])));
  const served = ops.filter(({ type, f }) => type === "ok" && f === "put");
  t.not(served[0]?.node, served.at(-1)?.node);
  t.same(homesOf("old"), new Set([served[0]?.node]));
  t.same(homesOf("new"), new Set([served.at(-1)?.node]));
});

t.test("without a change of leader, such a group proves nothing", async (t) => {
  const { code, stdout } = await simulate(t, roles);
  t.equal(code, 3);
  t.match(stdout.replaceAll(/\s+/g, " "), "The leader did not change in time");
});

t.test("in a search, groups run beside the clients that the seed chooses", async (t) => {
  const { code, stdout, valuesOf } = await simulate(
    t,
    `{ name: w, system: raft-kv, search: true, model: versioned-kv,
       groups: [{ name: readers, rate: 10/s, operations: [{ f: get }] }] }`,
  );
  t.equal(code, 0, stdout);
  t.same(new Set(valuesOf("group").map(({ name }) => name)), new Set(["readers", "search"]));
});

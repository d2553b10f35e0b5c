import { exchangesIn } from "porcupine-ts/internal";
import t from "tap";
import { contentionClaims } from "./contention.ts";
import type { Evidence } from "./family.ts";

const workloadOf = (model: string, f: string) => ({ model, check: [], operations: [{ f }] });

/** Each line is `PROCESS TYPE F KEY`. */
function overlapping(...lines: string[]): number | undefined {
  const ops = lines.map((line, index) => {
    const [process, type, f, key] = line.split(" ");
    return { index, time: index, process: Number(process), type, f, key };
  });
  const run = {
    timeline: { exchanges: exchangesIn(ops as never) },
    workload: workloadOf("register", "write"),
  } as never;
  const [entry] = contentionClaims.list(run);
  return (entry?.settle?.(run) as Evidence | undefined)?.witnesses;
}

t.test("only served writes that overlap on one object count", async (t) => {
  const pair = (second: string, outcome = "ok") =>
    overlapping("0 invoke write a", `1 invoke ${second}`, `1 ${outcome}`, "0 ok");

  t.equal(pair("write a"), 2);
  t.equal(pair("write b"), 0);
  t.equal(pair("read a"), 0);
  t.equal(pair("write a", "info"), 0);
  t.equal(overlapping("0 invoke write a", "0 ok", "1 invoke write a", "1 ok"), 0);
});

t.test("a long write overlaps each write within it", async (t) => {
  const short = ["1 invoke write a", "1 ok"];
  t.equal(overlapping("0 invoke write a", ...short, ...short, "0 ok", ...short), 3);
});

t.test("a run whose writes name no object has no claim", async (t) => {
  const count = (model: string, f: string, more = {}) => {
    const customOperations = new Map([["book", { args: {}, hasKey: true, ...more }]]);
    return contentionClaims.list({ workload: workloadOf(model, f), customOperations } as never)
      .length;
  };
  t.strictSame([count("register", "read"), count("custom", "echo")], [0, 0]);
  t.strictSame([count("custom", "book"), count("custom", "book", { ignoresKey: true })], [1, 0]);
});

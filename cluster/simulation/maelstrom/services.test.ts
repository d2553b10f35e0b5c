import t from "tap";
import { createRng } from "../../interfaces/utilities/rng.ts";
import { formatExactly, parseMessage } from "./protocol.ts";
import { createServices, type Service } from "./services.ts";
import { neighboursOf } from "./topologies.ts";

const open = (name: string) => createServices(createRng(1)).get(name) as Service;

/** What a node reads after n0 has written 1 to 100. */
function readsOf(name: string, reader: string): number[] {
  const service = open(name);
  for (let value = 1; value <= 100; value++) service({ type: "write", key: "k", value }, "n0");
  return Array.from({ length: 50 }, () =>
    Number(service({ type: "read", key: "k" }, reader)["value"]),
  );
}

t.test("seq-kv is stale but monotonic for other nodes, and lin-kv is never stale", async (t) => {
  const reads = readsOf("seq-kv", "n1");
  t.ok(Math.min(...reads) > 68 && Math.min(...reads) < 100);
  t.same(
    reads,
    reads.toSorted((a, b) => a - b),
  );
  t.equal(Math.min(...readsOf("seq-kv", "n0"), ...readsOf("lin-kv", "n1")), 100);
});

t.test("lww-kv can miss a node's own write, and converges", async (t) => {
  const service = open("lww-kv");
  const codes = Array.from({ length: 20 }, (_, key) => {
    service({ type: "write", key, value: 1 }, "n0");
    return service({ type: "read", key }, "n0")["code"];
  });
  t.ok(codes.includes(20));
  t.equal(new Set(readsOf("lww-kv", "n0").slice(30)).size, 1);
});

t.test("lin-tso counts from 0", async (t) => {
  const service = open("lin-tso");
  t.same(
    ["n0", "n1"].map((node) => service({ type: "ts" }, node)["ts"]),
    [0, 1],
  );
});

t.test("large integers keep their digits", async (t) => {
  const line =
    '{"src":"a","dest":"b","body":{"a":[-9007199254740993,"\\"9007199254740993",0.1234567890123456,2.0,true]}}';
  t.equal(formatExactly(parseMessage(line)), line);
});

t.test("a response is stale exactly if it misses the last write", async (t) => {
  for (const name of ["seq-kv", "lww-kv", "lin-kv"]) {
    const service = open(name);
    const [marked, old]: [number[], number[]] = [[], []];
    for (let value = 0; value < 50; value++) {
      const mark = () => marked.push(value);
      for (const key of ["k", "other"]) service({ type: "write", key, value }, "n0", mark);
      if (service({ type: "read", key: "k" }, "n1", mark)["value"] !== value) old.push(value);
    }
    t.strictSame(marked, old);
    t.equal(old.length === 0, name === "lin-kv");
  }
});

t.test("a message has no other fields, and its id is an integer", async (t) => {
  const accepted = ['"id":1', '"id":9007199254740993'];
  const all = [...accepted, '"id":null', '"id":"1"', '"id":1.0', '"id":1e3', '"extra":1'];
  const parse = (field: string) => parseMessage(`{"src":"a","dest":"b","body":{},${field}}`);
  t.strictSame(
    all.filter((field) => typeof parse(field) !== "string"),
    accepted,
  );
});

t.test("topologies", async (t) => {
  const of = (name: string) =>
    Object.values(neighboursOf(name, [..."abcde"]))
      .map((others) => others.join(""))
      .join(" ");
  t.same(["grid", "line", "tree3"].map(of), ["db eca b ae bd", "b ac bd ce d", "bcd ae a a b"]);
});

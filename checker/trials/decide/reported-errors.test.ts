import t from "tap";
import { judgeFault as judge } from "../testing/judge-fault.ts";

const styles: Record<string, [(data: object) => object, (text: string) => object]> = {
  plain: [(data) => data, (error) => ({ error })],
  flag: [(data) => ({ ok: true, page: 1, ...data }), (error) => ({ ok: false, page: 1, error })],
  status: [(data) => ({ status: "ok", data }), (error) => ({ status: "error", data: null, error })],
  GraphQL: [
    (node) => ({ data: { node } }),
    (message) => ({ data: { node: null }, errors: [{ message }] }),
  ],
  "JSON-RPC": [(result) => ({ id: "ID", result }), (message) => ({ id: "ID", error: { message } })],
};
const everyRule = [
  ...["error", "errors", "message", "ok", "status", "data", "node", "result", "a"].flatMap(
    (name) => [name, `${name}=unfinished`],
  ),
  "pay=partial",
];
const file = { name: "‹add.name›" };

for (const [style, [works, fails]] of Object.entries(styles))
  t.test(`errors in the ${style} style`, async (t) => {
    const absences = ["Not found", "Note ID not found", "笔记ID不存在", "No file ‹add.name›"].map(
      fails,
    );
    const states = [...[null, 1, [], ["x"], file].map((a) => works({ a })), ...absences];
    const pairs = states.flatMap((before) => states.map((after) => [before, after] as const));
    const crash = fails("The blob of Note ID not found");

    t.same(
      pairs.filter((two) => judge(...two, crash, everyRule) === "legal"),
      [],
      "no rule excuses a new error",
    );
    t.same(
      pairs.filter((two) => two.some((one) => judge(...two, one, []) !== "legal")),
      [],
      "a control's error is legal",
    );
    t.equal(judge(works({ a: [file] }), works({ a: [file, 2] }), crash, everyRule), "wrong");
    for (const gone of absences) {
      const [here, accept] = [works({ file }), ["pay=partial"]];
      t.equal(judge([here, gone], [gone, here], [gone, gone], accept), "wrong", "a lost move");
      t.equal(judge([here, here], [gone, gone], [gone, here], accept), "legal", "half a deletion");
    }
  });

t.test("a failed job is undecided until errorIf excludes it", async (t) => {
  const accept = ["state=failed", "error=unfinished", "result"];
  for (const result of [undefined, null, [], {}, { pages: 1 }]) {
    const [before, after] = [
      { state: "new", result },
      { state: "done", result: { pages: 2 } },
    ];
    const failed = { state: "failed", result: null, error: "gave up" };
    for (const rules of [[], accept]) t.match(judge(before, after, failed, rules), "unclear-state");
    t.equal(
      judge(before, after, failed, accept, () => false),
      "legal",
    );
  }
});

t.test("a partial deletion may have some of the errors of the whole one", async (t) => {
  const without = (...gone: string[]) => ({
    data: { x: file, y: { name: "‹b›" }, ...Object.fromEntries(gone.map((one) => [one, null])) },
    ...(gone[0] && { errors: gone.map((one) => ({ message: "ID not found", path: [one] })) }),
  });
  t.equal(judge(without(), without("x", "y"), without("x"), ["pay=partial"]), "legal");
  t.not(judge(without(), without("x", "y"), without("x"), []), "legal");
});

t.test("the data next to a known error has the usual rules", async (t) => {
  const tried = (attempts: number) => ({ data: { attempts }, errors: ["no access to email"] });
  t.equal(judge(tried(0), tried(1), tried(2), ["attempts"]), "legal");
});

t.test("a job that fails when it runs again is no failing read", async (t) => {
  const ready = (pages: number) => ({ id: "ID", status: "ready", output: { pages } });
  const failed = { id: "ID", status: "failed", output: null, error: "gave up" };
  t.match(judge(ready(1), ready(2), failed, []), "unclear-state");
});

t.test("an error counts in the read of a new object or of an empty list", async (t) => {
  const crash = { code: 500, data: null, error: "db down" };
  t.match(judge([{ n: 0 }], [{ n: 1 }, file], [{ n: 0 }, crash], []), "unclear-state");
  t.equal(judge({ code: 0, data: [] }, { code: 0, data: [1] }, crash, []), "unclear-state");
});

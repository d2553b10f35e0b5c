import t, { type Test } from "tap";
import { listen } from "../../systems/testing/etag-store.ts";
import { connectLookups, openLookups, read } from "../../systems/testing/open-lookups.ts";

const write = (http: string, expect: string, part?: string) => ({
  args: { ref: "unique", seats: "1..4" },
  http: "POST /",
  value: "${body}",
  eventually: { http, expect, part },
});
const operations = {
  put: write("GET /1", "${body[1] === String(result.seats) && body[0] === value.ref}"),
  pad: write("GET /1", "${body[0] === value.ref.replace('v', 'x00') && result.seats > 0}"),
  create: write("GET /${result.seats}", "${body[0] === value.ref}"),
  make: write("GET /${result.seats}", "${status === 200}"),
  send: write("GET /1", "${body.includes(value.ref) && result.seats > 0}"),
  remove: write("GET /${value.seats}", "${status === 404}"),
  add: write("GET /1", "${body.includes(value.ref)}", "${value.ref}"),
  clear: write("GET /1", "${body.length === 0}"),
};

async function checkOf(t: Test, calls: string, body: string[] | number) {
  const run = await openLookups(t, { 1: body, 8: ["y"] }, operations);
  run.make(`create y ok 8, create z ok 9, remove z ok 9, ${calls}`);
  await run.poll(true);
  return run.drain();
}

const puts = "put a ok 1, put b info, put c ok 3";
const made = "make a ok 1, remove a ok 1";
const updated = "make a ok 1, put c ok 3, remove a ok 1, make b info";
const reuse = "create a ok 1, remove a ok 1, create b info";
const cases: [string, string, string[] | number, string][] = [
  ["an unknown write does not excuse a stale value", puts, ["a", "1"], "invalid"],
  ["an unknown write does not excuse a lost object", puts, 404, "invalid"],
  ["an operation whose only object is skipped", puts, ["b", "4"], "vacuous"],
  ["an unknown creation may get a deleted id", reuse, ["b"], "vacuous"],
  ["an unknown creation does not excuse a lost deletion", reuse, ["a"], "invalid"],
  [
    "an unknown creation may not get an id in use",
    "create a ok 1, create b info",
    ["b"],
    "invalid",
  ],
  ["without a unique value, a new object looks the same", `${made}, make b info`, ["a"], "unknown"],
  ["without an unknown creation, the deletion is lost", made, ["a"], "invalid"],
  ["the unique value of an update shows the old object", updated, ["c", "3"], "invalid"],
  [
    "an item does not rule out another",
    "send a ok, clear a ok, send b info",
    ["a", "b"],
    "vacuous",
  ],
];
for (const [name, calls, body, verdict] of cases)
  t.test(name, async (t) => t.equal((await checkOf(t, calls, body)).verdict, verdict));

t.test("a call to the whole object is not examined if nothing shows its effect", async (t) => {
  const skippedFor = async (body: string[]) =>
    (await checkOf(t, "add a ok, clear a ok, add b ok", body)).accounting?.skipped;

  t.same(await skippedFor(["a", "b"]), { "hidden-by-later-parts": 1 });
  t.same(await skippedFor(["b"]), {});
});

t.test("the check says that it cannot tell if a value is stored in another format", async (t) => {
  const { summary } = await checkOf(t, "pad v7 ok, pad v8 info, pad v9 ok", ["x007"]);

  t.match(summary, /skipped 3 operations, because .* the run cannot tell/);
});

t.test("a response that `errorIf` matches neither acknowledges nor loses a call", async (t) => {
  const port = await listen(t, (_, response) => void response.end('{"error":"busy"}'));
  const save = write("GET /${value.ref}", "${body.ref === value.ref}");
  for (const [errorIf, type, verdict] of [
    ["${!!body.error}", "info", "unknown"],
    ["${body.error}", "info", "unknown"],
    ["${body.errors ?? []}", "ok", "invalid"],
    ["${!!body.other}", "ok", "invalid"],
  ]) {
    const run = connectLookups(read(t, { save }, { errorIf }), port);
    const client = run.openClient();
    t.has(await new Promise((done) => client.invoke({ f: "save", custom: "write" }, done)), {
      type,
    });
    client.close();
    run.make("save a ok");
    await run.poll(true);
    t.has(run.drain(), { verdict });
  }
});

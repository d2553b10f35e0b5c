import t, { type Test } from "tap";
import { newLine } from "../../../workloads/src/clients/recorder.ts";
import { listen } from "../../systems/testing/etag-store.ts";
import { connectLookups } from "../../systems/testing/open-lookups.ts";
import { readKeys } from "../../systems/testing/web-application.ts";

const eventually = {
  http: "GET /posts/${result}",
  expect: "${body.title === value.ref && body.tags.join() === '2'}",
};
const keysOf = (find?: object, more = {}) => ({
  compose: "compose.yaml",
  operations: {
    post: {
      args: { ref: "unique" },
      http: "POST /",
      value: "${body.id}",
      eventually: { ...eventually, find },
      ...more,
    },
    publish: {
      http: "POST /",
      eventually: { http: "GET /posts/${value.seats}", expect: "${body.id > 0}" },
    },
  },
});

/** v1 to v3 are acknowledged as posts 1 to 3, and v4 and v5 time out. A post with `?` has the wrong tag, and only lists have v7. */
async function checkOf(t: Test, find: object | undefined, stored: string) {
  const posts = stored.split(" ").map((text, at) => ({
    id: at + 1,
    title: text.replace("?", ""),
    tags: [text.endsWith("?") ? 1 : 2],
    api: "v2",
  }));
  const port = await listen(t, ({ url = "" }, response) => {
    const [, route = "", rest = ""] = url.split("/");
    const at = Number(rest);
    const body = {
      posts: posts[at - 1]?.title === "v7" ? undefined : posts[at - 1],
      page: at * 2 - 2 < posts.length ? posts.slice(at * 2 - 2, at * 2) : undefined,
      overlapping: posts.slice(at - 1, at + 1),
      from: { data: posts.slice(at, at + 2), next: at + 2 < posts.length ? at + 2 : null },
      search: posts.filter(({ title }) => title === rest),
      padded: posts.map(({ id, title }) => ({ number: id, code: title.replace("v", "00") })),
    }[route];
    response.writeHead(body ? 200 : route === "posts" ? 404 : 400).end(JSON.stringify(body));
  });
  const output = posts.map(({ id, title }) => `${id}|${title}`).join("\n");
  const run = connectLookups(readKeys(t, keysOf(find)), port, (_node, _run, done) =>
    done({ output }),
  );
  for (const id of [1, 2, 3]) run.acknowledge("post", { ref: `v${id}` }, Object(id));
  run.make("post v4 info, post v5 info");
  await run.poll(true);
  return { ...run.drain(), run, posts };
}

const complete = {
  pages: { http: "GET /page/${page}" },
  offsets: { http: "GET /from/${offset}", items: "${body.data}" },
  cursors: { http: "GET /from/${cursor ?? 0}", items: "${body.data}", next: "${body.next}" },
  searches: { http: "GET /search/${value.ref}" },
  "another form": {
    http: "GET /padded",
    where: "${item.code === value.ref.replace('v', '00')}",
    result: "${item.number}",
  },
  "a command": { in: "n1", run: "list" },
};
for (const [name, find] of Object.entries(complete))
  t.test(`find with ${name}`, async (t) => {
    t.has(await checkOf(t, find, "v1 v2 v3 v5"), {
      verdict: "valid",
      witnesses: { "all-calls": 5 },
    });
    t.same((await checkOf(t, find, "v1 v2 v3 v4? v2")).stats?.["callsByClass"], {
      "half-done-call": [6],
      "duplicate-call": [2],
    });
  });

const incomplete: [object | undefined, RegExp][] = [
  [undefined, /Add `find`/],
  [{ http: "GET /page/1" }, /does not list the object at GET \/posts\/3/],
  [{ http: "GET /overlapping/${page}" }, /overlap/],
  [{ http: "GET /from/0" }, /Select it with `items`/],
  [{ http: "GET /padded" }, /Check `find.result`/],
  [{ http: "GET /padded", result: "${item.number}" }, /recognized too few/],
  [{ ...complete.pages, where: "${item.name === value.ref}" }, /check `where`/],
  [{ ...complete.pages, where: "${item.id < 3 || item.owner.name}" }, /`where` that threw/],
  [{ http: "GET /nothing" }, /failed: 400/],
];
for (const [find, reason] of incomplete)
  t.test(`no absence follows from ${JSON.stringify(find)}`, async (t) => {
    const result = await checkOf(t, find, "v1 v2 v3");

    t.match(result.stats, { unchecked: { count: 2, reason } });
    t.has(result, { verdict: "vacuous" });
  });

t.test("a duplicate that the system removes in time is no finding", async (t) => {
  const { verdict, run, posts } = await checkOf(t, complete.pages, "v1 v2 v3 v2");
  posts.pop();

  t.equal(verdict, "invalid");
  t.has(await run.poll(true), { unsettled: 0 });
  t.equal(run.drain().verdict, "valid");
});

t.test("two objects of a call that the clients repeated are no duplicates", async (t) => {
  const { run } = await checkOf(t, complete.pages, "v1 v2 v3 v6 v6");
  run.make("post v6 info 1 copy, post v6 info 1 copy");
  await run.poll(true);

  t.match(run.drain(), { verdict: "unknown", summary: /the clients repeated it/ });
});

t.test("an acknowledgement without an id is reported, and its object is checked", async (t) => {
  const { run } = await checkOf(t, complete.pages, "v1 v2 v3 v6?");
  run.record(newLine(0, "invoke", "post", undefined, { value: { ref: "v6" }, custom: "write" }));
  run.record(newLine(0, "ok", "post", undefined, { value: null }));
  await run.poll(true);

  t.same(
    run.drain().anomalies.map(({ detail }) => Object(detail).headline),
    [
      'post {"ref":"v6"} was acknowledged, but the response gave no `result`',
      'body.tags was [1] after post {"ref":"v6"} was acknowledged',
    ],
  );
});

t.test("an object that only the list has stays unchecked", async (t) => {
  for (const outcome of ["info", "rejected"]) {
    const { run } = await checkOf(t, complete.pages, "v1 v2 v3 v7");
    run.make(`post v7 ${outcome}`);
    await run.poll(true);

    t.has(run.drain().stats, { unchecked: { count: 1 } });
  }
});

t.test("a second item for most calls needs `where`", async (t) => {
  t.match(await checkOf(t, complete.pages, "v1 v2 v3 v1? v2?"), {
    verdict: "vacuous",
    summary: /several items/,
  });
});

t.test("a write that was turned away as logged out must have no object", async (t) => {
  const { run } = await checkOf(t, complete.pages, "v1 v2 v3 v6");
  run.record(newLine(0, "invoke", "post", undefined, { value: { ref: "v6" }, custom: "write" }));
  run.record(newLine(0, "fail", "post", undefined, { session: "lost" }));
  await run.poll(true);

  t.match(run.drain().anomalies, [{ class: "rejected-call-applied" }]);
});

t.test("a response without an id acknowledges its call, unless its status is 202", async (t) => {
  for (const [status, expected] of [
    [201, { type: "ok", value: null }],
    [202, { type: "info" }],
  ] as const) {
    const port = await listen(t, (_, response) => void response.writeHead(status).end("{}"));
    const client = connectLookups(
      readKeys(t, keysOf(undefined, { value: "${body.data.id}" })),
      port,
    ).openClient();

    t.has(await new Promise((done) => client.invoke({ f: "post" }, done)), expected);
    client.close();
  }
});

t.test("a value within other text is no duplicate", async (t) => {
  t.has(await checkOf(t, complete.pages, "v1 v2 v3 IPv4 dev1"), { witnesses: { "all-calls": 5 } });
  t.match(await checkOf(t, complete.pages, "v1 v2 v3 Re:v2"), {
    verdict: /^valid$/,
    summary: /v2 within other text/,
  });
});

t.test("objects that later calls changed also show that a list is incomplete", async (t) => {
  const { run } = await checkOf(t, { http: "GET /page/1" }, "v1 v2 v3 v4?");
  run.make("publish - ok 1, publish - ok 2, publish - ok 3");
  await run.poll(true);

  t.match(run.drain().stats, { unchecked: { count: 2, reason: /does not list/ } });
});

t.test("the run does not wait for the result of a repeated call", async (t) => {
  const { run } = await checkOf(t, undefined, "v1 v2 v3 v6");
  for (const value of [null, 4]) {
    run.record(
      newLine(0, "invoke", "post", undefined, { value: { ref: "v6" }, custom: "write", callId: 1 }),
    );
    run.record(newLine(0, "ok", "post", undefined, { value }));
  }

  t.has(await run.poll(true), { unsettled: 0 });
  t.has(run.drain(), { verdict: "vacuous", anomalies: [] });
});

t.test("mistakes in find are refused", async (t) => {
  const refuses = (find: object, message: RegExp, more = {}) =>
    t.throws(() => readKeys(t, keysOf(find, more)), message);
  refuses({ in: "n1" }, /either `http`, or both/);
  refuses({ in: "db", run: "list" }, /a long-running service/);
  refuses({ in: "n1", run: "list ${value.ref}" }, /no template/);
  refuses({ http: "GET /${cursor}" }, /needs an expression/);
  refuses({ http: "GET /${pages}" }, /unknown variable `pages`/);
  refuses(complete.pages, /needs a value to look for/, { args: {} });
});

import type { ServerResponse } from "node:http";
import t from "tap";
import { checkSystem } from "../../systems/system-from-file.ts";
import { listen } from "../../systems/testing/etag-store.ts";
import { openRun, readKeys, users, WebApplication } from "../../systems/testing/web-application.ts";

const eventually = { http: "GET /notes/${value.text}", expect: "${body.saved === true}" };
const note = { args: { text: "unique" }, http: "PUT /notes/${value.text}", eventually };
const operations = { note: { ...note, eventually: { ...eventually, scope: "shared" } } };

/** Without a login page, which would give a forged session a well-formed cookie. */
const direct = {
  ...users,
  login: {
    http: "POST /door",
    form: { name: "${user.name}", password: "${user.password}", _csrf: "+&" },
  },
};

/** An application's test for a malformed token. */
function isForged({ req }: ServerResponse): boolean {
  return !/sid=[\w-]{36}/.test(req.headers.cookie ?? "");
}

/** What a write without a session gets, what is lost, and the result. */
const cases = [
  ["a page", "sessions", /^unknown.*acknowledged note without a session.*users.loggedOut/],
  ["the usual response", "sessions", /^unknown.*users.loggedOut/],
  ["a page", "data", /^invalid/],
  ["status 401", "sessions and data", /^invalid/],
  ["its effect", "sessions and data", /^invalid/],
] as const;

/** What a malformed token gets. */
const forgeries = ["the same", "status 401", "no response"] as const;

for (const [forged, gets, lost, expected] of forgeries.flatMap((forged) =>
  cases.map((one) => [forged, ...one] as const),
)) {
  t.test(`lost ${lost}, if a lost session gets ${gets} and a forged one ${forged}`, async (t) => {
    const saved = new Set<unknown>();
    const application = new WebApplication(({ request }) => saved.add(request.url));
    const serve = application.serve.bind(application);
    application.serve = (request, response, body) =>
      request.method === "GET" && request.url?.startsWith("/notes")
        ? response.end(JSON.stringify({ saved: saved.has(request.url) }))
        : serve(request, response, body);
    application.turnAway = (response) => {
      if (forged !== "the same" && isForged(response))
        return forged === "no response" ? response.destroy() : response.writeHead(401).end();
      if (gets === "its effect") saved.add(response.req.url);
      return response
        .writeHead(gets === "status 401" ? 401 : 200)
        .end(gets === "a page" ? "<html>Welcome" : "{}");
    };
    const { load, check } = await openRun(t, application, { operations, users: direct });

    await load(3);
    if (lost.includes("sessions")) application.sessions.clear();
    if (lost.includes("data")) saved.clear();
    await load(6);

    const { verdict, summary } = await check();
    t.match(`${verdict} ${summary}`, forged === "no response" ? /^unknown/ : expected);
  });
}

t.test("a stale cache of one session is not taken for a lost session", async (t) => {
  const stale = new Map<string, unknown>();
  const application = new WebApplication(({ request: { method, url }, sid }) =>
    method === "PUT" ? stale.set(sid, url) : { saved: stale.get(sid) !== url },
  );
  const { load, check } = await openRun(t, application, { operations });

  await load(6);

  t.equal((await check()).verdict, "invalid");
});

for (const clearsCookie of [false, true])
  t.test(
    `only a lost session gets a page, ${clearsCookie ? "once" : "also for lookups"}`,
    async (t) => {
      const saved = new Set<unknown>();
      const application = new WebApplication(({ request: { method, url } }) =>
        method === "PUT" ? saved.add(url) : { saved: saved.has(url) },
      );
      const headers = clearsCookie ? { "set-cookie": "sid=; Path=/" } : {};
      application.turnAway = (response) =>
        response.writeHead(isForged(response) ? 401 : 200, headers).end("{}");
      const { load, check } = await openRun(t, application, { operations, users: direct });

      await load(3);
      application.sessions.clear();
      if (clearsCookie) await load(3);

      t.match(await check(), { verdict: "unknown", summary: "users.loggedOut" });
    },
  );

for (const [lost, verdict] of [
  ["session", "unknown"],
  ["job", "invalid"],
])
  t.test(`a checkout that no repeat completes is ${verdict} after a lost ${lost}`, async (t) => {
    const done = new Set<unknown>();
    const application = new WebApplication(({ request: { url } }) => done.add(url));
    const serve = application.serve.bind(application);
    const isPaid = (url = "") => lost !== "job" && done.has(`${url}/add`) && done.has(`${url}/pay`);
    application.serve = (request, response, body) =>
      /v\d+$/.test(String(request.url))
        ? response.end(JSON.stringify({ saved: isPaid(request.url) }))
        : serve(request, response, body);
    application.turnAway = (response) =>
      response.writeHead(isForged(response) ? 401 : 200).end("{}");
    const buy = [
      { name: "cart", args: { id: "unique" }, http: "POST /carts", eventually: false },
      { name: "add", http: "POST /${cart.id}/add", eventually: false },
      {
        name: "pay",
        http: "POST /${cart.id}/pay",
        eventually: { ...eventually, http: "GET /${cart.id}" },
      },
    ];
    const { load, check } = await openRun(t, application, { journeys: { buy }, users: direct });

    await load(3);
    if (lost === "session") application.sessions.clear();
    await load(6);

    t.match(await check(), { verdict });
  });

for (const [lost, verdict] of [
  ["session", "unknown"],
  ["job", "invalid"],
])
  t.test(`a shop with guest carts is ${verdict} after a lost ${lost}`, async (t) => {
    const carts: { name: string; closed: boolean; saved?: boolean }[] = [];
    const shop = ({ method, url = "" }: ServerResponse["req"], name: string) => {
      if (url === "/carts") return { id: carts.push({ name, closed: false }) - 1 };
      const cart = carts[Number(url.slice(1))];
      if (method === "GET") return cart?.name === name ? cart : 404;
      if (url.endsWith("add")) return carts[Number.parseInt(url.slice(1), 10)]?.closed ? 404 : {};
      if (name && cart?.name === name) Object.assign(cart, { closed: true, saved: lost !== "job" });
      return {};
    };
    const application = new WebApplication(({ request, name }) => shop(request, name));
    application.turnAway = (response) =>
      response
        .writeHead(isForged(response) ? 401 : 200)
        .end(JSON.stringify(shop(response.req, "")));
    const lookup = { ...eventually, http: "GET /${cart}", absent: "${body.closed === false}" };
    const buy = [
      { name: "cart", http: "POST /carts", value: "${body.id}", eventually: false },
      { name: "add", http: "POST /${cart}/add", eventually: false },
      { name: "pay", http: "POST /${cart}", eventually: { ...lookup, scope: "user" } },
    ];
    const run = await openRun(t, application, { journeys: { buy }, users: direct });

    await run.load(3);
    if (lost === "session") {
      application.sessions.clear();
      for (const cart of carts) cart.name = "";
    }
    await run.load(6);
    const result = await run.check();

    t.match(result, { verdict });
    t.equal(
      /"acceptsLostSession":true,"sessionRuledOut":\[\]/.test(JSON.stringify(run.ops)),
      lost === "session",
    );
  });

for (const count of [6, 9])
  t.test(`an empty cart does not show that any of ${count} steps took effect`, async (t) => {
    let id = 0;
    // The last three carts have an item, and serve as the control.
    const application = new WebApplication(({ request: { url = "" } }) =>
      url === "/carts" ? { id: id++ } : { items: Number(url.slice(1)) < 3 ? 0 : 1 },
    );
    const empty = { http: "GET /${cart}", expect: "${body.items === 0}" };
    const buy = [
      { name: "cart", http: "POST /carts", value: "${body.id}", eventually: false },
      { name: "pay", args: { ref: "unique" }, http: "POST /${cart}", eventually: empty },
    ];
    const { load, check, lookups } = await openRun(t, application, { journeys: { buy } });

    await load(count);
    await check();

    t.same(lookups?.evidence().applied, []);
  });

t.test("an overwritten write is not missing, but each copy of the last one is", async (t) => {
  const { send, check, lookups } = await openRun(t, new WebApplication(() => ({})), { operations });

  for (const callId of [1, 2, 2])
    await send({ f: "note", value: { text: "v1" }, user: 0, custom: "write", callId });
  await check();

  t.same(lookups?.evidence().missing, [2, 4]);
});

t.test("a forged session keeps the ids in its paths", async (t) => {
  const paths: unknown[] = [];
  const application = new WebApplication(() => ({ id: "account-7", saved: false }));
  application.turnAway = (response) => paths.push(response.req.url) && response.end("{}");
  const { load, check } = await openRun(t, application, {
    users: {
      ...users,
      login: [direct.login, { name: "me", http: "GET /me", value: "${body.id}" }],
    },
    operations: { note: { ...note, http: "PUT /${me}/notes" } },
  });

  await load(3);
  await check();

  t.same(paths, ["/account-7/notes"]);
});

t.test("a second login that has timed out does not confirm a loss", async (t) => {
  let nowMs = 0;
  t.capture(performance, "now", () => nowMs);
  const application = new WebApplication(({ request }) =>
    request.url?.includes("v9") ? 404 : { saved: true },
  );
  application.turnAway = (response) =>
    response.writeHead(response.req.method === "GET" ? 404 : 401).end();
  const { load, check } = await openRun(t, application, { operations });
  await load(3);

  for (nowMs of [60_000, 120_000]) {
    application.sessions.clear();
    t.equal((await check()).verdict, "valid");
  }
});

t.test("a page for strangers does not confirm an expectation of status 200", async (t) => {
  const application = new WebApplication(({ request }) =>
    request.method === "GET" ? 404 : { id: 1 },
  );
  application.turnAway = (response) => response.end("{}");
  const exists = { http: "GET /notes/${result}", expect: "${status === 200}" };
  const { load, check } = await openRun(t, application, {
    operations: { note: { ...note, value: "${body.id}", eventually: exists } },
  });

  await load(3);
  application.sessions.clear();

  t.match(await check(), { verdict: "unknown", summary: "users.loggedOut" });
});

t.test("an object that only a new login sees does not pass", async (t) => {
  const writers = new Map<unknown, string>();
  const application = new WebApplication(({ request: { method, url }, sid }) => {
    if (method === "PUT") return writers.set(url, sid);
    return (writers.get(url) ?? sid) === sid ? 404 : { saved: true };
  });
  const { load, check } = await openRun(t, application, { operations });

  await load(3);

  t.match(await check(), { verdict: "unknown", summary: "only a new login sees the object" });
  application.turnAway = (response) => response.writeHead(500).end();
  t.equal((await check()).verdict, "unknown", "also if a lost session gets an error");
});

for (const expect of [eventually.expect, "${status !== 200}", "${status !== 401}"]) {
  t.test(`a token that the system does not accept decides nothing about ${expect}`, async (t) => {
    const application = new WebApplication(() => 200);
    application.serve = ({ method }, response) =>
      response.writeHead(method === "GET" ? 401 : 200).end("none");
    const expecting = (expect: string) => ({ ...note, eventually: { ...eventually, expect } });
    const { send, check } = await openRun(t, application, {
      users: undefined,
      auth: { http: "POST /in", token: "${body}" },
      headers: { Authorization: "${token}" },
      operations: { note: expecting(expect), revoke: expecting("${status === 401}") },
    });

    await send({ f: "note", value: { text: "a" }, custom: "write" });

    t.match(await check(), { verdict: "unknown", summary: "failed: 401" });
  });
}

t.test("`try` does not wait for `timeouts.start` after a mistyped path", async (t) => {
  let nowMs = 0;
  t.capture(performance, "now", () => nowMs);
  const port = await listen(t, (_, response) => {
    nowMs += 6000;
    response.writeHead(404).end("No such route");
  });
  const env = { addresses: { n1: { host: "127.0.0.1", port } } } as never;
  const options = {
    env,
    nodes: ["n1"],
    signal: new AbortController().signal,
    sendsCustomWrites: true,
  };

  for (const keys of [{ users }, { auth: { http: "POST /in", token: "${body}" } }, {}]) {
    nowMs = 0;
    const system = readKeys(t, { journeys: { write: [{ name: "note", ...note }] }, ...keys });
    await t.rejects(checkSystem({ ...options, system }), {
      name: "InputError",
      message: /s\.yaml:\d+.*404 No such route/,
    });
    t.equal(nowMs, 12_000);
  }
});

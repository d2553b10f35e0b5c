import { randomUUID } from "node:crypto";
import t from "tap";
import { newLine } from "../../workloads/src/clients/recorder.ts";
import { InputError } from "../interfaces/errors.ts";
import { maskResult } from "../interfaces/secrets/mask-data.ts";
import { hideSecrets } from "../interfaces/secrets/secrets.ts";
import { createCookies } from "./clients/cookies.ts";
import { systemFromFile } from "./system-from-file.ts";
import { listen } from "./testing/etag-store.ts";
import {
  openRun,
  type Route,
  readKeys,
  redirect,
  users,
  type Visitor,
  WebApplication,
} from "./testing/web-application.ts";

const post = {
  operations: {
    post: { readOnly: false, http: "POST /post", value: "${headers.location ?? body}" },
  },
};

t.test("each user signs up once, and logs in again as the same account", async (t) => {
  const application = new WebApplication(({ name }) => ({ name }));
  const { send } = await openRun(t, application, post);

  const first = await send({ f: "post", user: 0 });
  await send({ f: "post", user: 1 });
  const secrets = [...application.sessions.keys(), ...application.passwords.values()];
  application.sessions.clear();

  t.match(await send({ f: "post", user: 0 }), {
    type: "fail",
    error: "redirected to the login page",
  });
  t.same((await send({ f: "post", user: 0 })).value, first.value);
  const [ann, bob, ...others] = application.passwords.keys();
  t.same([application.logins, others], [[ann, bob, ann], []]);
  t.equal(hideSecrets(secrets.join(" ")), "*** *** *** ***");
});

t.test(
  "a redirect is followed only within the system, and cannot turn a write into a failure",
  async (t) => {
    let leaks = 0;
    const outside = await listen(t, (_, response) => void response.end(String(++leaks)));
    const application = new WebApplication(() => 500);
    const { send } = await openRun(t, application, { ...post, fail: ["^503"] });
    const cases: [string, Route, object][] = [
      [
        "/posts/7",
        ({ request }) => (request.method === "GET" ? 200 : 405),
        { type: "ok", value: "/posts/7" },
      ],
      ["/posts/7", () => 503, { type: "info", error: "after a redirect: 503" }],
      [
        "/posts/7",
        ({ response }) => redirect(response, "/door"),
        { type: "info", error: "logged out" },
      ],
      ["/loop", ({ response }) => redirect(response, "/loop"), { type: "info", error: "302" }],
      [`http://127.0.0.1:${outside}/pay`, () => 200, { type: "info", error: "302" }],
    ];

    for (const [location, next, expected] of cases) {
      application.route = (visitor) =>
        visitor.request.url === "/post" ? redirect(visitor.response, location) : next(visitor);
      t.match(await send({ f: "post" }), expected, location);
    }
    t.equal(leaks, 0);
  },
);

t.test("`loginPage`, `loggedOut` and a 403 each lead to a new login", async (t) => {
  const application = new WebApplication(() => 200);
  const keys = {
    ...post,
    users: { ...users, loginPage: "/?page=enter", loggedOut: "${body.user === null}" },
  };
  const { send } = await openRun(t, application, keys);
  const cases: [WebApplication["turnAway"], string][] = [
    [(response) => redirect(response, "/?back=1&page=enter"), "fail"],
    [(response) => response.end('{"user":null}'), "fail"],
    [(response) => response.writeHead(403).end(), "info"],
  ];
  await send({ f: "post" });

  for (const [turnAway, type] of cases) {
    application.turnAway = turnAway;
    application.sessions.clear();
    t.match([await send({ f: "post" }), await send({ f: "post" })], [{ type }, { type: "ok" }]);
  }
});

t.test("a failure says how the system kept its user out", async (t) => {
  let [loginStatus, status] = [200, 200];
  const application = new WebApplication(() => 200);
  application.serve = ({ url }, response) =>
    response.writeHead(url === "/login" ? loginStatus : status).end();
  const login = { http: "POST /login" };
  const accounts = [{ name: "ann", password: "her-password" }];
  const operations = {
    post: { ...post.operations.post, rejected: "${status === 409 && 'taken'}" },
  };
  const { invoke } = await openRun(t, application, { operations, users: { accounts, login } });

  for (const [ofLogin, ofPost, expected] of [
    [403, 200, "login-rejected"],
    [429, 200, "login-rejected"],
    [503, 200, "login-failed"],
    [404, 200, "login-failed"],
    [200, 422, "client-error"],
    [200, 408, undefined],
    [200, 409, undefined],
    [200, 500, undefined],
    [200, 401, "logged-out"],
  ] as const) {
    [loginStatus, status] = [ofLogin, ofPost];
    t.equal((await invoke({ f: "post" })).accessError, expected, `${ofLogin}, then ${ofPost}`);
    if (ofLogin !== 200)
      t.equal((await invoke({ f: "post", onlyLogsIn: true })).isLimited ?? false, ofLogin === 429);
  }
});

t.test("a refused login stops the run at once, but only before the first fault", async (t) => {
  const application = new WebApplication(() => 200);
  const accounts = [{ name: "ann", password: "not-her-password" }];
  const run = await openRun(t, application, {
    ...post,
    users: { accounts, login: users["login"] },
  });
  const auth = { http: "POST /token", token: "${body.token}" };
  const withAuth = await openRun(t, application, {
    users: undefined,
    auth,
    operations: { list: { readOnly: true, http: "GET /" } },
  });
  const refusal = newLine(0, "fail", "post", undefined, { session: "refused", error: "no" });

  await t.rejects(
    async () => run.preflight(),
    /s\.yaml:\d+:\d+: the login was refused: it led back.* 200 Try again$/,
  );
  t.same(application.logins, ["ann"]);
  await t.rejects(
    async () => withAuth.preflight(),
    /use `users.login`. The response was 302 \(redirect to \/door\)/,
  );
  t.throws(() => run.record(refusal), InputError);
  run.record(newLine("nemesis", "info", "inject", undefined, { value: { id: "kill-1" } }));
  t.match(await run.send({ f: "post" }), { type: "fail", session: "refused" });
});

t.test("only accounts without a sign-up count as fixed", async (t) => {
  const isFixed = (users: object) =>
    systemFromFile(readKeys(t, { ...post, users })).hasFixedAccounts;

  t.ok(isFixed({ accounts: [{ name: "ann", password: "her-password" }], login: users["login"] }));
  t.notOk(isFixed(users));
});

t.test("a cookie that changes with each response is always masked", async (t) => {
  const values = Array.from({ length: 120 }, () => `${randomUUID()}=é`);
  const cookies = await createCookies();

  for (const value of values) {
    const headers = { "set-cookie": [`rolling=${encodeURIComponent(value)}`] };
    cookies.takeFrom({ kind: "answer", status: 200, headers, text: "" }, "/");
  }

  t.same(cookies.byName(), { rolling: values.at(-1) });
  t.equal(hideSecrets(values.join("")), "***".repeat(values.length));
  t.equal(maskResult(`cut: ${values[0]?.slice(-20)}`), "cut: ***");
});

t.test("the stored system file has no literal password", async (t) => {
  const login = [{ http: "POST /in", form: { client_secret: "literal-in-form" } }];
  const { text } = readKeys(t, {
    ...post,
    users: { accounts: [{ password: "literal-in-account" }], login },
  });

  t.notMatch(text, "literal");
});

const owners = {
  everyone: () => "",
  account: ({ name }: Visitor) => name,
  session: ({ sid }: Visitor) => sid,
};
/** The path, who really owns its object, the stated scope, what is lost, and the result. */
const verdicts: [string, keyof typeof owners, string | undefined, string, RegExp][] = [
  ["/me", "account", undefined, "sessions", /^valid/],
  ["/me", "account", undefined, "sessions, data", /^invalid.*GET \/me as user \d returned 404/],
  ["/me", "account", undefined, "sessions by 401", /^valid/],
  ["/me", "account", undefined, "sessions by 403", /^valid/],
  ["/me", "account", undefined, "sessions by 404", /^valid/],
  ["/me", "account", undefined, "sessions, accounts", /^unknown.*login was refused/],
  ["/me", "everyone", undefined, "", /^unknown.*If so, add `scope: shared`/],
  ["/me", "everyone", "shared", "sessions", /^valid/],
  ["/${key}", "everyone", undefined, "sessions", /^valid/],
  ["/${key}", "everyone", undefined, "sessions, data", /^invalid/],
  ["/${key}", "account", undefined, "", /^unknown.*If so, add `scope: user`/],
  ["/${key}", "account", "user", "sessions", /^valid/],
  ["/me", "session", undefined, "sessions", /^unknown.*If so, add `scope: session`/],
  ["/me", "session", "session", "sessions", /^valid.*"in-a-lost-session":18/],
  ["/me", "session", "session", "data", /^invalid/],
];

for (const [path, owner, scope, lost, expected] of verdicts) {
  t.test(
    `${path} of ${owner}, with scope ${scope} and lost [${lost}], is ${expected}`,
    async (t) => {
      const data = new Map<string, object>();
      const application = new WebApplication((visitor) => {
        const id = owners[owner](visitor) + visitor.request.url;
        if (visitor.body !== "") data.set(id, JSON.parse(visitor.body));
        return data.get(id) ?? 404;
      });
      const status = /\d+/.exec(lost);
      if (status) application.turnAway = (response) => response.writeHead(Number(status)).end();
      const eventually = { http: `GET ${path}`, expect: "${body.text === value.text}", scope };
      const save = { args: { text: "unique" }, http: `PUT ${path}`, body: "${value}", eventually };
      const run = await openRun(t, application, { operations: { save } });

      await run.load(18);
      if (lost.includes("sessions")) application.sessions.clear();
      if (lost.includes("accounts")) application.passwords.clear();
      if (lost.includes("data")) data.clear();
      await run.send({ f: "save", key: "k9", value: { text: "late" }, custom: "write", user: 9 });

      const { verdict, summary, accounting } = await run.check();
      t.match(`${verdict} ${summary} ${JSON.stringify(accounting)}`, expected);
    },
  );
}

t.test(
  "`from`, collisions and final reads act as the owner, unless `anyUser` is set",
  async (t) => {
    const owned: string[] = [];
    const strangers = new Set<string | undefined>();
    const application = new WebApplication(({ request: { url = "", method }, name }) => {
      if (url === "/new") return { id: owned.push(name) - 1 };
      if (owned[Number(url.slice(1))] !== name) strangers.add(method);
      return 200;
    });
    const id = { from: "create.result" };
    const operations = {
      create: { http: "POST /new", value: "${body.id}" },
      edit: { args: { id }, http: "PUT /${value.id}", idempotent: true },
      like: { args: { id: { ...id, anyUser: true } }, http: "POST /${value.id}" },
      show: { args: { id }, http: "GET /${value.id}", final: true },
    };
    const run = await openRun(t, application, { operations });

    await run.load(120);
    const reads = run.clients.generator.finalReads();
    for (const read of reads) await run.send(read);

    t.same([...strangers], ["POST"]);
    t.equal(reads.length, owned.length);
  },
);

t.test("a login waits for a proxy's route, but not after a wrong password", async (t) => {
  const application = new WebApplication(() => 200);
  const responses = ["Not Found", "Wrong password"];
  application.serve = (_, response) => response.writeHead(404).end(responses.shift());
  const { preflight } = await openRun(t, application, post);

  await t.rejects(async () => preflight(), /was refused.*404 Wrong password/);
});

const note = {
  args: { text: "unique" },
  http: "PUT /${value.text}",
  eventually: { http: "GET /${value.text}", expect: "${body.saved === true}", scope: "user" },
};
const silentLosses: [number, string, RegExp, logins: number][] = [
  [200, "{}", /^unknown.*users.loggedOut/, 3],
  [200, "<input name=_csrf><input type=password>", /^valid/, 6],
  [404, "", /^valid/, 6],
];

for (const [status, page, expected, logins] of silentLosses) {
  t.test(`a lost session that shows as ${status} ${page} is no finding`, async (t) => {
    const saved = new Set<unknown>();
    const application = new WebApplication(({ request: { method, url } }) => {
      if (method === "PUT") saved.add(url);
      return saved.has(url) ? { saved: true } : 404;
    });
    application.turnAway = (response) => response.writeHead(status).end(page);
    const { load, check } = await openRun(t, application, { operations: { note } });

    await load(3);
    application.sessions.clear();
    await load(12);

    t.equal(application.logins.length, logins);
    const { verdict, summary } = await check();
    t.match(`${verdict} ${summary}`, expected);
  });
}

for (const login of [
  { users: {} },
  { users: undefined, auth: { http: "POST /in", token: "${body}" } },
]) {
  t.test(
    `an id in a cookie neither splits nor joins objects with ${Object.keys(login).at(-1)}`,
    async (t) => {
      const texts = new Map<string, string>();
      const application = new WebApplication(() => 200);
      application.serve = ({ url = "" }, response, body) => {
        if (texts.has(url)) response.setHeader("set-cookie", `edited=${url.slice(1)}`);
        if (body !== "") texts.set(url, body);
        return response.end(texts.get(url) ?? "none");
      };
      const eventually = { http: "GET /${key}", expect: "${body === value.text}" };
      const save = { ...note, http: "PUT /${key}", body: "${value.text}", eventually };
      const { send, check } = await openRun(t, application, { ...login, operations: { save } });

      for (const key of [randomUUID(), randomUUID()])
        for (const text of ["a", "b"])
          await send({ f: "save", key, value: { text }, custom: "write" });

      t.equal((await check()).verdict, "valid");
    },
  );
}

t.test("with `auth`, a lookup can expect status 401", async (t) => {
  const revoked = new Set<unknown>();
  const application = new WebApplication(() => 200);
  application.serve = ({ method, url }, response) => {
    response.writeHead(revoked.has(url) ? 401 : 200).end("none");
    if (method === "PUT") revoked.add(url);
  };
  const eventually = { http: note.eventually.http, expect: "${status === 401}" };
  const { load, check } = await openRun(t, application, {
    users: undefined,
    auth: { http: "POST /in", token: "${body}" },
    operations: { revoke: { ...note, eventually } },
  });

  await load(3);

  t.equal((await check()).verdict, "valid");
});

t.test("a bare sign-up is sent each time, with the same fields and new cookies", async (t) => {
  const application = new WebApplication(({ name }) => ({ name }));
  const serve = application.serve.bind(application);
  const [statuses, seen] = [[200, 200, 409, 500, 200], [] as string[]];
  application.serve = (request, response, body) => {
    if (request.url !== "/register") return serve(request, response, body);
    const form = new URLSearchParams(body);
    application.passwords.set(String(form.get("name")), form.get("password"));
    seen.push(`${body} ${request.headers.cookie}`);
    return response.writeHead(statuses.shift() ?? 400, { "set-cookie": "a=b" }).end();
  };
  const { invoke } = await openRun(t, application, { ...post, fail: ["^409"] });
  const signUp = (user = 7) => invoke({ f: "signUp", user, onlySignsUp: true, isQuoted: true });

  const [first, second] = await Promise.all([signUp(), signUp()]);

  const name = first.value;
  const request = `POST /register name=${name}&password=***`;
  t.match(second, { type: "ok", value: name, exchange: { status: 200 } });
  t.equal(second.exchange?.request, request);
  t.match(await signUp(), { type: "fail", exchange: { status: 409 } });
  t.match(await signUp(), { type: "info", exchange: { status: 500 } });
  t.same([seen, application.logins], [Array(4).fill(seen[0]), []]);
  t.same((await invoke({ f: "post", user: 7 })).value, { name });
  t.not((await signUp(8)).value, name);
});

import t, { type Test } from "tap";
import { openRun, readKeys, users, WebApplication } from "./testing/web-application.ts";

type Doc = { owner: string; title: string; members: string[] };

/** Only its owner can invite to a document, and only its members can see and rename it. */
function documents(loses = (_route: string, _id: number) => false) {
  const [docs, visits] = [[] as Doc[], [] as string[]];
  const application = new WebApplication(({ request: { method, url = "" }, name, body }) => {
    const [, , id, action = ""] = url.split("/");
    const [doc, given] = [docs[Number(id)], JSON.parse(body || "{}")];
    visits.push(`${method} ${url} ${name}`);
    if (url === "/me") return { name };
    if (url === "/docs") return { id: docs.push({ ...given, owner: name, members: [name] }) - 1 };
    if (!doc?.members.includes(name)) return 404;
    if (method === "GET" || loses(action, Number(id))) return doc;
    if (action !== "invite") return Object.assign(doc, given);
    return doc.owner === name ? { count: doc.members.push(given.name) } : 403;
  });
  return { application, docs, visits };
}

const lookup = { http: "GET /docs/${create}", expect: "${body.title === value.title}" };
const titled = { args: { title: "unique" }, body: "${value}" };
const create = { name: "create", ...titled, http: "POST /docs", value: "${body.id}" };
const invite = {
  name: "invite",
  http: "POST /docs/${create}/invite",
  body: { name: "${guest.name}" },
};
const rename = { name: "rename", as: "guest", ...titled, http: "PUT /docs/${create}" };

async function run(t: Test, application: WebApplication, steps: object[], more = {}) {
  const { load, check, ops } = await openRun(t, application, { journeys: { steps }, ...more });
  await load(steps.length * 12);
  t.same(
    ops.filter(({ type, process }) => process !== "nemesis" && /fail|info/.test(type)),
    [],
  );
  return { ...(await check()), ops };
}

t.test("each user has an own guest, and each keeps a session through the journey", async (t) => {
  const { application, docs, visits } = documents();
  const again = { name: "again", http: "PUT /docs/${create}", eventually: false };
  const steps = [create, invite, { ...rename, eventually: lookup }, again];

  const { verdict, ops } = await run(t, application, steps);

  t.equal(verdict, "valid");
  t.equal(new Set(docs.flatMap(({ members }) => members)).size, 6);
  const [owner, guest] = docs[0]?.members ?? [];
  t.same(visits.filter((one) => one.includes(" /docs/0 ")).slice(0, 3), [
    `PUT /docs/0 ${guest}`,
    `PUT /docs/0 ${owner}`,
    `GET /docs/0 ${guest}`,
  ]);
  t.match(
    ops.find(({ f }) => f === "again"),
    { session: Number },
  );
});

t.test("a lookup by the guest finds a lost invitation", async (t) => {
  const expect = "${status === 200 && body.members.includes(guest.name)}";
  const steps = [
    { ...create, eventually: lookup },
    { ...invite, eventually: { ...lookup, as: "guest", expect } },
  ];
  const more = { users: { ...users, loggedOut: "${status === 401}" } };
  for (const [loses, verdict] of [
    [() => false, "valid"],
    [(_: string, id: number) => id === 5, "invalid"],
    [() => true, "invalid"],
  ] as const)
    t.equal((await run(t, documents(loses).application, steps, more)).verdict, verdict);
});

t.test("a guest's write to the owner's object is no false alarm", async (t) => {
  const steps = (scope?: string) => [
    { ...create, eventually: { ...lookup, scope } },
    { ...invite, eventually: false },
    {
      ...rename,
      eventually: {
        ...lookup,
        expect: "${body.title === value.title && user.name === guest.name}",
      },
    },
  ];
  const losing = documents((action, id) => action === "" && id === 5);

  t.match(await run(t, documents().application, steps()), {
    verdict: "unknown",
    summary: /scope: shared/,
  });
  t.equal((await run(t, documents().application, steps("shared"))).verdict, "valid");
  t.equal((await run(t, losing.application, steps("shared"))).verdict, "invalid");
});

t.test("a call can choose its named users, also for a read", async (t) => {
  const { application } = documents();
  const me = { name: "me", as: "guest", readOnly: true, http: "GET /me", value: "${body.name}" };
  const { invoke, system } = await openRun(t, application, {
    journeys: { one: [me], two: [{ ...me, name: "own", as: undefined }] },
    explore: { reads: [{ http: "GET /me", as: "third" }] },
  });
  const { value: name } = await invoke({ f: "me", user: 9, onlyLogsIn: true });
  const namedUsers = { guest: 9, third: 9 };

  t.equal((await invoke({ f: "me", user: 0, namedUsers })).value, name);
  t.match(await invoke({ f: "", lookup: { f: "", user: 0, namedUsers }, observes: 0 }), {
    value: { values: { body: { name } } },
  });
  t.same(application.logins, [name]);
  t.not((await invoke({ f: "me", user: 0 })).value, name);
  t.same(system.explorable?.namedUsers, ["guest", "third"]);
  t.same(
    system.explorable?.reads.map(({ source, as }) => [source, as]),
    [
      ["GET /me as guest", "guest"],
      ["GET /me", undefined],
      ["GET /me as third", "third"],
    ],
  );
  t.equal(system.explorable?.repeats.size, 0);
});

t.test("with fixed accounts, the guest has the next account", async (t) => {
  const { application, docs } = documents();
  const accounts = ["ann", "bob"].map((name) => ({ name, password: "open-sesame" }));
  const steps = [create, invite, { ...rename, eventually: lookup }];

  await run(t, application, steps, { users: { ...users, accounts } });

  t.same([...new Set(docs.map(({ members }) => String(members)))], ["ann,bob", "bob,ann"]);
});

t.test("a wrong `as` is reported when the file is read", async (t) => {
  const own = { ...create, eventually: lookup };
  const cases: [object, object, RegExp][] = [
    [rename, { users: undefined }, /as: needs `users`/],
    [{ ...rename, as: "create" }, {}, /as: create is already the name/],
    ...["user", "body", "csrf", "a-b"].map((as): [object, object, RegExp] => [
      { ...rename, as },
      {},
      /as: expected a variable name/,
    ]),
    [rename, { users: { accounts: [{ name: "ann" }] } }, /accounts: expected at least 2/],
    [
      { ...rename, eventually: { ...lookup, as: "third", scope: "shared" } },
      {},
      /share one `eventually` request/,
    ],
    [{ ...rename, eventually: { ...lookup, as: "user", scope: "session" } }, {}, /only the user/],
  ];
  for (const [step, more, message] of cases)
    t.throws(() => readKeys(t, { users, journeys: { steps: [own, step] }, ...more }), message);
});

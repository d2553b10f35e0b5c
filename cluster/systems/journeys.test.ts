import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Op } from "porcupine-ts";
import { exchangesIn } from "porcupine-ts/internal";
import t, { type Test } from "tap";
import { Interpreter } from "../../nemesis/actor/interpreter.ts";
import { groupBy } from "../../reports/group-by.ts";
import { runLastWrites } from "../../workloads/src/clients/last-writes.ts";
import { newLine } from "../../workloads/src/clients/recorder.ts";
import { serveEach } from "../../workloads/src/clients/serve-each.ts";
import { openJournalFile } from "../run/lifecycle/saved/journal-file.ts";
import { openRun, readKeys, WebApplication } from "./testing/web-application.ts";

const buy = [
  {
    name: "cart",
    http: "POST /carts",
    value: "${body.id}",
    rejected: "${status === 409 ? 'sold-out' : null}",
  },
  {
    name: "add",
    args: { item: "unique" },
    http: "POST /carts/${cart}/add",
    body: "${value.item}",
    eventually: false,
  },
  {
    name: "checkout",
    http: "POST /carts/${cart}/checkout",
    idempotent: true,
    eventually: {
      http: "GET /carts/${cart}",
      expect: "${body.state === 'paid' && body.item === add.item}",
      absent: "${body.state === 'open'}",
    },
  },
  {
    name: "receipt",
    args: { id: { from: "cart.result" } },
    http: "GET /carts/${value.id}/receipt",
    final: true,
  },
];

type Cart = { id: number; name: string; state: string; item?: string; requests: string[] };

/** `statusOf` can replace the response to a step, after its effect. */
async function openShop(
  t: Test,
  statusOf: (step: string, cart: Cart) => number | false = () => false,
) {
  const carts: Cart[] = [];
  const application = new WebApplication(({ request, body, name }) => {
    const [, , id = carts.length, step = ""] = String(request.url).split("/");
    if (id === carts.length) carts.push({ id, name, state: "open", requests: [] });
    const cart = carts[Number(id)];
    if (cart?.name !== name) return 404;
    if (step !== "") cart.requests.push(step);
    if (step === "add") cart.item = body;
    if (step === "checkout") cart.state = "paid";
    return statusOf(step, cart) || cart;
  });
  return { carts, application, ...(await openRun(t, application, { journeys: { buy } })) };
}

t.test("one client runs the steps in order, and repeats only idempotent ones", async (t) => {
  const { load, ops, carts, check, clients } = await openShop(t, (step, { id, requests }) => {
    if (step === "add") return id === 1 && 500;
    return step === "checkout" && (id === 2 || (id === 3 && requests.length === 2)) && 500;
  });

  await load(150);

  const sent = carts.slice(0, -3).map(({ requests }) => requests.join(" "));
  t.equal(sent[1], "add");
  t.match(sent[2], /^add( checkout){4,8}$/);
  t.match(sent[3], /^add( checkout){2,3} receipt$/);
  t.same([...new Set(sent.slice(4))].sort(), [
    "add checkout checkout receipt",
    "add checkout receipt",
  ]);
  for (const own of groupBy(exchangesIn(ops), ({ call }) => call.user)) {
    const ids = own.map(({ call }) => Number(call.journey?.id));
    t.same(
      ids,
      ids.toSorted((a, b) => a - b),
      "a user's journeys do not overlap",
    );
  }
  t.equal((await check()).verdict, "valid");
  t.equal(
    clients.generator.finalReads().length,
    carts.filter(({ state }) => state === "paid").length - 1,
  );
});

t.test("the second copy of a double click neither ends the journey nor is retried", async (t) => {
  const { load, clients } = await openShop(t);
  const [{ generator }, caller] = [clients, { process: 0, thread: 0 }];
  await load(6);
  const checkout = generator.next(caller);

  generator.observe(caller, checkout, { type: "ok" });
  generator.observe({ process: 7, thread: 7 }, checkout, { type: "info" });

  t.same([checkout.f, generator.next(caller).f], ["checkout", "receipt"]);
});

t.test("a lost checkout is found after a new login, and shows its whole journey", async (t) => {
  const { load, carts, application, check } = await openShop(t);
  await load(24);

  application.sessions.clear();
  Object.assign(carts[1] ?? {}, { state: "open" });

  const { anomalies } = await check();
  t.same(
    anomalies.map((one) => one.class),
    ["lost-call"],
  );
  t.match(
    anomalies[0]?.reason,
    /journey buy was: cart returned 1, add {"item":"v\d+"} was acknowledged, checkout.*receipt/,
  );
});

t.test("a checkout with an unknown outcome may be absent, but not half done", async (t) => {
  const { load, carts, check } = await openShop(
    t,
    (step, { id }) => step === "checkout" && id === 0 && 500,
  );
  await load(30);

  Object.assign(carts[0] ?? {}, { state: "open" });
  t.equal((await check()).verdict, "valid");
  Object.assign(carts[0] ?? {}, { state: "charged" });
  t.match((await check()).anomalies, [{ class: "half-done-call" }]);
});

t.test("ids that repeat only after a fault cannot hide the loss of earlier journeys", async (t) => {
  const { load, carts, record, check } = await openShop(t);
  await load(12);

  record(newLine("nemesis", "info", "inject", undefined, { value: { id: "kill-1" } }));
  carts.length = 0;
  await load(12);
  t.match(await check(), {
    verdict: "unknown",
    summary: "the cart steps of two buy journeys both lead to GET /carts/0",
  });

  carts.length = 0;
  await load(12);
  t.equal((await check()).verdict, "valid", "each user always gets the same cart");
});

/** Every user can read every order, and nothing in an order is unique. */
async function openOrders(t: Test, pay = (_id: number) => ({ status: 200, state: "paid" })) {
  const states: string[] = [];
  const application = new WebApplication(({ request: { method, url = "" } }) => {
    const id = Number(url.split("/")[2]);
    if (method === "GET") return { state: states[id] };
    if (Number.isNaN(id)) return { id: states.push("open") - 1 };
    states[id] = pay(id).state;
    return pay(id).status;
  });
  const eventually = { http: "GET /orders/${order}", expect: "${body.state === 'paid'}" };
  const rejected = "${status === 402 ? 'declined' : null}";
  const steps = [
    { name: "order", http: "POST /orders", value: "${body.id}", eventually: false },
    {
      name: "pay",
      args: { id: { from: "order.result" } },
      http: "POST /orders/${order}/pay",
      rejected,
      eventually,
    },
  ];
  return { states, ...(await openRun(t, application, { journeys: { steps } })) };
}

t.test("an id that another user gets after a fault cannot hide a loss", async (t) => {
  const { load, states, record, check } = await openOrders(t);
  await load(12);

  record(newLine("nemesis", "info", "inject", undefined, { value: { id: "kill-1" } }));
  states.pop();
  await load(12);

  t.match(await check(), { verdict: "unknown", summary: "both lead to GET /orders/5." });
});

for (const [state, verdict] of Object.entries({ open: "valid", paid: "unknown" }))
  t.test(`a declined payment whose order is ${state} gives ${verdict}`, async (t) => {
    const pay = (id: number) =>
      id === 1 ? { status: 402, state } : { status: 200, state: "paid" };
    const { load, check } = await openOrders(t, pay);

    await load(12);

    t.equal((await check()).verdict, verdict);
  });

t.test("a journey does not continue in another session", async (t) => {
  const { load, send, carts, application } = await openShop(t);
  await load(3);

  application.sessions.clear();
  await send({ f: "cart", user: 0 });
  await load(9);

  t.same(
    carts.map(({ requests }) => requests.length),
    [0, 0, 0, 1, 1, 1],
  );
});

t.test("the recovery check reaches every step in its last round", async (t) => {
  async function unserved(broken: string, status: number): Promise<string[]> {
    const { clients } = await openShop(t, (step) => step === broken && status);
    return new Promise((done) =>
      serveEach(clients, {
        isDue: () => true,
        isOwed: () => true,
        onEnd: (all) =>
          done(all.flatMap(({ f, isServed, error }) => (isServed ? [] : `${f}: ${error}`))),
      }),
    );
  }

  t.same(await unserved("none", 500), []);
  t.same(await unserved("", 409), [], "a sold-out shop has recovered");
  t.same(await unserved("checkout", 500), [
    "checkout: 500 {}",
    "receipt: its prerequisite checkout ended with 500 {}",
  ]);
});

t.test("the last write repeats an idempotent step with its own cart and user", async (t) => {
  const { load, ops, clients } = await openShop(
    t,
    (step, { id }) => step === "checkout" && id === 1 && 423,
  );
  await load(24);
  const writes = [0, 1].flatMap(
    (user) => ops.find((op) => op.f === "checkout" && op.user === user) ?? [],
  );
  const targets = writes.map((write) => ({
    write,
    object: clients.generator.objectsOf(write)[0] ?? "",
  }));

  function* run() {
    const outcome = yield* runLastWrites(clients, {
      targets,
      isDue: () => true,
      isOver: () => false,
    });
    t.same(outcome, {
      served: 1,
      stuck: [{ object: "buy 2", f: "checkout", error: "423 {}" }],
      servesOthers: true,
    });
  }
  await new Promise((done) => new Interpreter(clients.clock).spawn(run(), done));
});

t.test("a mistake in a journey is refused with its line", async (t) => {
  const mistakes: [string, RegExp][] = [
    ['name: b, http: "GET /${typo}"', /journeys.j.1.http: unknown variable `typo`/],
    ['name: b, http: "GET /${c}"', /needs the result of c, which is a cycle/],
    ['name: b, http: "GET /${b}"', /needs the result of b, which is a cycle/],
    ["name: b, http: GET /, args: { x: { from: c.result } }", /b could never run/],
    ["name: b, http: GET /, args: { x: { from: d.result } }", /operations a, b, c, got d/],
    ["name: a, http: GET /", /a is already the name/],
    ["name: body, http: GET /", /would hide the variable `body`/],
    ["name: json, http: GET /", /would hide the variable `json`/],
    ["name: b, http: GET /, body: x, form: { a: 1 }", /either `body` or `form`/],
  ];
  const read = (step: string) =>
    readKeys(
      t,
      `journeys:\n  j:\n    - { name: a, http: POST /a }\n    - { ${step} }\n    - { name: c, http: POST /c }`,
    );

  for (const [step, message] of mistakes)
    t.throws(() => read(step), new RegExp(`s.yaml:8:.*${message.source}`), step);
  t.same(
    [...read('name: delete, http: "DELETE /${a}"').customOperations.keys()],
    ["a", "delete", "c"],
  );
});

t.test("a step that cannot be repeated after a lost session is not stuck", async (t) => {
  const { load, ops, clients, application } = await openShop(t);
  await load(12);
  const write = ops.find(({ f }) => f === "checkout") as Op;
  application.turnAway = (response) => response.writeHead(403).end();
  application.sessions.delete([...application.sessions.keys()][0] ?? "");

  function* run() {
    const targets = [{ write, object: "buy 1" }];
    const plan = { targets, isDue: () => true, isOver: () => false };
    t.same((yield* runLastWrites(clients, plan)).stuck, []);
  }
  await new Promise((done) => new Interpreter(clients.clock).spawn(run(), done));
});

t.test("only a journey's last checked step shows that background work has resumed", async (t) => {
  let [id, state] = [0, "open"];
  const application = new WebApplication(() => ({ id: ++id, state }));
  const expecting = (expect: string) => ({ http: "GET /${cart}", expect });
  const steps = [
    { ...buy[0], eventually: expecting("${status === 200}") },
    { ...buy[2], eventually: expecting("${body.state === 'paid'}") },
  ];
  const { load, lookups } = await openRun(t, application, { journeys: { steps } });
  const watch = lookups?.watchNewCalls();
  await load(9);

  t.equal(await new Promise((done) => watch?.(done)), false);
  state = "paid";
  t.equal(await new Promise((done) => watch?.(done)), true);
});

t.test("a token that a step returns stays out of the history, and an id does not", async (t) => {
  const application = new WebApplication(() => ({
    id: "id-of-the-grant",
    accessToken: "given-by-a-step",
    pass: "given-by-a-step-without-a-name",
  }));
  const steps = [
    { name: "grant", http: "POST /grants", value: "${[body.id, body.accessToken, body.pass]}" },
    { name: "use", http: "POST /use", headers: { Authorization: "Bearer ${grant[2]}" } },
  ];
  const { load, ops } = await openRun(t, application, { journeys: { steps } });

  await load(6);

  const file = join(t.testdir(), "history.jsonl");
  const journal = openJournalFile(file, {} as never);
  for (const op of ops) journal.append(op);
  journal.close();
  const shown = readFileSync(file, "utf8");
  t.notMatch(shown, "given-by-a-step");
  // Earlier tests in this process may have used the first numbers.
  t.match(shown, /\["id-of-the-grant",("<token \d+>"),(?!\1)"<token \d+>"\]/);
});

t.test("work has not resumed while an early step stays undone and blocks the rest", async (t) => {
  let isDone = false;
  const application = new WebApplication(({ request }) =>
    request.url?.includes("review") ? 500 : { isDone },
  );
  const steps = ["order", "review"].map((name) => ({
    ...{ name, args: { id: "unique" }, http: `POST /${name}` },
    eventually: { http: `GET /${name}/\${value.id}`, expect: "${body.isDone}" },
  }));
  const { load, lookups } = await openRun(t, application, { journeys: { steps } });
  const watch = lookups?.watchNewCalls();
  const ask = () => new Promise((done) => watch?.(done));

  await load(6);
  for (let round = 0; round < 7; round++) t.equal(await ask(), false);
  isDone = true;
  t.equal(await ask(), true);
});

t.test("a user who loses the race for a seat is rightly rejected", async (t) => {
  const sold = new Set();
  const application = new WebApplication(({ request: { method, url } }) => {
    if (method === "GET") return { free: sold.size, isSold: sold.has(url) };
    return sold.has(url) ? 409 : sold.add(url);
  });
  const eventually = { http: "GET /seats/${seat}", expect: "${body.isSold}" };
  const steps = [
    { name: "seat", readOnly: true, http: "GET /seats", value: "${body.free}" },
    {
      name: "pay",
      http: "POST /seats/${seat}",
      rejected: "${status === 409 ? 'sold' : null}",
      eventually,
    },
  ];
  const { load, check, ops } = await openRun(t, application, { journeys: { steps } });

  await load(12);

  t.ok(ops.some(({ rejected }) => rejected));
  t.equal((await check()).verdict, "valid");
});

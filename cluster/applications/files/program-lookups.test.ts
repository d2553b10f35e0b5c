import t from "tap";
import { openRun, readKeys, WebApplication } from "../../systems/testing/web-application.ts";

/** Passes each request on to the application. */
const command = `node -e 'require("readline").createInterface(process.stdin).on("line", async (body) =>
  console.log(await (await fetch("http://" + process.env.ADDRESSES, { method: "POST", body })).text()))'`;

t.test("a client program looks up the objects of a journey", async (t) => {
  const carts: (string[] | null)[] = [];
  const [closed, reused] = [new Set<number>(), new Set<number>()];
  let failure = {};
  const application = new WebApplication(() => 200);
  application.serve = (_, response, body) => {
    const { id, client, f, value } = JSON.parse(body);
    if (closed.has(client)) reused.add(client);
    if (f === "close") closed.add(client);
    if (f === "add") carts[value.id]?.push(value.item);
    const result = f === "cart" ? carts.push([]) - 1 : carts[value?.id];
    return response.end(JSON.stringify({ id, type: "ok", value: result, ...failure }));
  };
  const id = { from: "cart.result" };
  const lookup = (value: object, expect: string) => ({ operation: "show", value, expect });
  const added = lookup({ all: true, id: "${cart}" }, "${body.includes(value.item)}");
  const buy = [
    { name: "cart", eventually: lookup({ id: "${cart}", all: true }, "${body.length === 0}") },
    {
      name: "add",
      args: { id, item: "unique" },
      idempotent: true,
      eventually: { ...added, part: "${value.item}" },
    },
    { name: "show", args: { id }, readOnly: true },
  ];
  const keys = { users: undefined, client: { command, shared: true }, journeys: { buy } };
  const { load, check } = await openRun(t, application, keys);
  await load(9);

  t.match(await check(), { verdict: /^valid/ });
  carts[1] = null;
  t.match((await check()).anomalies, [
    { class: "lost-call", observed: 'show {"all":true,"id":1} returned null' },
  ]);
  failure = { type: "fail", error: "UNAVAILABLE" };
  t.match(await check(), { verdict: "unknown", summary: "failed: UNAVAILABLE" });
  failure = { type: "fail", error: "NOT_FOUND", rejected: true };
  t.match(await check(), { verdict: "invalid", summary: "the rejection NOT_FOUND" });
  t.same([...reused], []);
});

t.test("a mistake in a program's lookup is refused with its line", async (t) => {
  const read = (lookup: string, first = "client: x") =>
    readKeys(
      t,
      `${first}\noperations:\n  show: { readOnly: true }\n  save:\n    eventually: { ${lookup}, expect: "\${body}" }`,
    );

  t.throws(() => read("operation: shwo"), /s.yaml:9:.*\(show\), got .?shwo/);
  t.throws(() => read("operation: save"), /s.yaml:9:.*readOnly: true/);
  t.throws(() => read("key: k"), /s.yaml:9:.*missing `operation`/);
  t.throws(() => read('operation: show, value: ["${typo}"]'), /s.yaml:9:.*unknown variable `typo`/);
  t.throws(
    () => read("operation: show", ""),
    /s.yaml:9:.*only to the `eventually` request of a client program/,
  );
});

import t from "tap";
import { openRun, WebApplication } from "../../systems/testing/web-application.ts";

const [paid, amount] = ["${body.amount > 0}", "${body.amount === value.amount}"];
const unchecked = /^valid.*skipped 2 operations, .*cannot tell whether a rejected pay took.*unique/;

/** The shop rejects every payment but the first. */
const cases = [
  { expect: paid, applies: true, carts: 3, result: /^unknown.*as if it had taken effect/ },
  { expect: amount, applies: true, carts: 3, result: unchecked },
  { expect: amount, applies: false, carts: 3, result: /^valid.*ended as expected$/ },
  { expect: paid, applies: true, carts: 1, result: unchecked },
  {
    expect: "${cart === 0}",
    absent: "${!body.amount}",
    applies: true,
    carts: 3,
    result: unchecked,
  },
];

for (const { expect, absent, applies, carts, result } of cases)
  t.test(`rejected steps ${applies ? "change" : "leave"} ${carts} carts: ${expect}`, async (t) => {
    const amounts = new Map<unknown, number>();
    let count = 0;
    const application = new WebApplication(({ request: { method, url }, body }) => {
      if (url === "/carts") return { id: count++ % carts };
      if (method === "GET") return { amount: amounts.get(url) ?? 0 };
      const isFirst = amounts.size === 0;
      if (isFirst || applies) amounts.set(url, JSON.parse(body).amount);
      return isFirst ? 200 : 402;
    });
    const buy = [
      { name: "cart", http: "POST /carts", value: "${body.id}", eventually: false },
      {
        name: "pay",
        args: { amount: "1..4" },
        http: "POST /carts/${cart}",
        body: "${value}",
        rejected: "${status === 402 ? 'declined' : null}",
        eventually: { http: "GET /carts/${cart}", expect, absent, scope: "shared" },
      },
    ];
    const { load, check } = await openRun(t, application, { journeys: { buy } });

    await load(6);

    const { verdict, summary } = await check();
    t.match(`${verdict} ${summary}`, result);
  });

for (const part of [undefined, "title"])
  t.test(`a rejected write that was overwritten is unchecked, with part ${part}`, async (t) => {
    const application = new WebApplication(({ body }) =>
      body.includes("v1") ? 402 : { title: "v2" },
    );
    const rename = {
      args: { title: "unique" },
      http: "PUT /show",
      body: "${value}",
      rejected: "${status === 402 ? 'declined' : null}",
      eventually: { http: "GET /show", expect: "${body.title === value.title}", part },
    };
    const { send, check } = await openRun(t, application, { operations: { rename } });

    for (const title of ["v1", "v2"])
      await send({ f: "rename", value: { title }, user: 0, custom: "write" });

    t.match(await check(), { summary: "cannot tell whether a rejected rename" });
  });

import t from "tap";
import { openRun, WebApplication } from "./testing/web-application.ts";

const [paid, amount] = ["${body.amount > 0}", "${body.amount === value.amount}"];
const unchecked = /^valid.*skipped 2 calls, .*cannot tell whether a rejected pay took.*unique/;

/** The shop rejects every payment but the first. */
const cases = [
  { expect: paid, applies: true, carts: 3, result: /^unknown.*as if it had taken effect/ },
  { expect: amount, applies: true, carts: 3, result: unchecked },
  { expect: amount, applies: false, carts: 3, result: /^valid.*ended as expected$/ },
  { expect: paid, applies: true, carts: 1, result: unchecked },
];

for (const { expect, applies, carts, result } of cases)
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
        eventually: { http: "GET /carts/${cart}", expect, scope: "shared" },
      },
    ];
    const { load, check } = await openRun(t, application, { journeys: { buy } });

    await load(6);

    const { verdict, summary } = await check();
    t.match(`${verdict} ${summary}`, result);
  });

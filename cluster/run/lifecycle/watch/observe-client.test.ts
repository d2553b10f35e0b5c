import t from "tap";
import { createVirtualClock } from "../../../../nemesis/testing/virtual-clock.ts";
import type { Outcome, Request } from "../../../interfaces/node-env.ts";
import type { ClientContext, Completion } from "../../../interfaces/system.ts";
import { openKvClient } from "../../../simulation/built-in/clients/kv-client.ts";
import { openObserved } from "./observe-client.ts";

/** The completion of one operation whose request copies have these outcomes. */
function completionOf(
  model: string,
  operation: { readonly f: string; readonly value?: unknown },
  script: readonly Outcome[],
): Completion | undefined {
  const clock = createVirtualClock();
  let count = 0;
  const context: ClientContext = {
    env: {
      clock,
      requester: {
        request: (_to: string, _request: Request, _timeoutMs: number, done) => {
          const outcome = script[count] ?? { kind: "lost", error: "timeout" };
          count += 1;
          clock.setTimer(1, () => done(outcome));
        },
      },
    },
    nodes: ["n1", "n2"],
    process: 1,
    thread: 0,
    route: "pinned",
    seed: "observed",
    timeoutMs: 1000,
  };
  const completions: Completion[] = [];
  const client = openObserved(openKvClient, model, context);
  client.invoke({ key: "k", ...operation }, (completion) => completions.push(completion));
  clock.run(60_000);
  t.equal(completions.length, 1);
  return completions[0];
}

const put = { f: "put", value: { value: "v", version: 3 } };
const lost: Outcome = { kind: "lost", error: "reset" };
const notSent: Outcome = { kind: "not-sent", error: "ECONNREFUSED" };
const stored: Outcome = { kind: "response", status: 200, body: { version: 4 } };
const absent: Outcome = { kind: "response", status: 404, body: { error: "ErrNoKey" } };
const later: Outcome = {
  kind: "response",
  status: 409,
  body: { error: "ErrVersion", version: 5, more: true },
};

t.test("a completion records the outcome of each copy of its request", async (t) => {
  t.match(completionOf("versioned-kv", put, [lost, notSent, later]), {
    type: "info",
    error: "ErrMaybe",
    wire: [
      { to: "n1", sent: 0, back: 1e6, lost: "reset" },
      { notSent: "ECONNREFUSED" },
      { to: "n1", status: 409, error: "ErrVersion", version: 5 },
    ],
  });
});

t.test("nothing is recorded for a request that was sent once, or for reads", async (t) => {
  const cases = [
    completionOf("versioned-kv", put, [stored]),
    completionOf("versioned-kv", { f: "get" }, [lost, absent]),
  ];
  for (const completion of cases) {
    t.equal(completion?.type, "ok");
    t.notHas(completion, { wire: Array });
  }
});

t.test("a lock operation records its reads and writes, without repeats", async (t) => {
  const elsewhere: Outcome = { kind: "response", status: 421, body: { error: "not-leader" } };
  const [held, freed, own] = ["p7-1", "", "p1-1"].map(
    (value, place): Outcome => ({
      kind: "response",
      status: 200,
      body: { value, version: 3 + place },
    }),
  ) as [Outcome, Outcome, Outcome];
  const looks = [lost, held, held, elsewhere, notSent, held, freed];
  const look = { method: "GET", path: "/kv/k" };
  const put = { method: "PUT", path: "/kv/k", body: { value: "p1-1", version: 4 } };

  const completion = completionOf("mutex", { f: "acquire" }, [...looks, lost, later, own]);

  t.equal(completion?.type, "ok");
  t.match(completion?.wire, [
    { request: look, to: "n1", sent: 0, back: 1e6, lost: "reset" },
    { request: look, to: "n2", sent: 1e6, back: 2e6, status: 200, value: "p7-1", version: 3 },
    { request: look, status: 200, value: "", version: 4 },
    { request: put, lost: "reset" },
    { request: put, status: 409, error: "ErrVersion", version: 5 },
    { request: look, status: 200, value: "p1-1", version: 5 },
  ]);
  t.equal(completion?.wire?.length, 6);
});

import { join } from "node:path";
import { models, type Op } from "porcupine-ts";
import t, { type Test } from "tap";
import { Interpreter } from "../../../../nemesis/actor/interpreter.ts";
import { createFakeCluster } from "../../../../nemesis/testing/fake-cluster.ts";
import { Effects } from "../../../../workloads/src/clients/application/effects.ts";
import { LostSessions } from "../../../../workloads/src/clients/application/lost-sessions.ts";
import { createRecorder, newLine } from "../../../../workloads/src/clients/recorder.ts";
import { drawEpisodes } from "../../../../workloads/src/search/episodes/draw-episodes.ts";
import type { ContainerPlan } from "../../../interfaces/container.ts";
import type { Invocation, ProbeResponse } from "../../../interfaces/system.ts";
import { createRng } from "../../../interfaces/utilities/rng.ts";
import { checkEffects } from "../../../run/verdict/checks/check-effects.ts";
import { defaultWorkload, shapeOf } from "../../../systems/default-workload.ts";
import { readSystem } from "../../../systems/read-system.ts";
import { drainAndCheck } from "../../stages/drain.ts";
import { resumesWork } from "../../stages/resumed-work.ts";
import { Provider } from "./provider.ts";

const routes = {
  charge: {
    http: "POST /charges",
    value: "${body.ref}",
    idempotencyHeader: "Key",
    body: { id: "ch_${number}" },
  },
  mail: {
    http: "POST /mail/{to}",
    value: "${params.to}",
    status: 202,
    body: "${query.echo ?? ''}",
  },
};
const both = { charge: "${value.ref}", mail: "${value.ref}" };

function read(
  t: Test,
  effects: object = both,
  standIns: object = { pay: { hosts: ["pay.test"], routes } },
) {
  const folder = t.testdir({
    "compose.yaml":
      "services: { api: { image: app }, pay: { image: mock, command: serve, scale: 2, hostname: mock, networks: { b: { aliases: [old.test] } } } }",
    "system.yaml": `system: shop\ncompose: compose.yaml\nentry: api:80\nstandIns: ${JSON.stringify(standIns)}
operations: { buy: { http: POST /, args: { ref: unique }, effects: ${JSON.stringify(effects)} } }`,
  });
  return readSystem(join(folder, "system.yaml"), new Map(Object.entries(models)), () => {});
}

function openProvider() {
  const provider = new Provider(routes, () => {});
  const send = (url: string, text = "", headers = {}, source = "api") =>
    provider.respond({ source, method: "POST", url, text, headers });
  const charge = (ref: string, key?: string) => send("/charges", JSON.stringify({ ref }), { key });
  return { provider, send, charge };
}

/** Null stands for no response. */
type Probe = (sent: Invocation, node?: string) => ProbeResponse | null;

/** A shop whose calls and requests the test makes itself. `check` drains it, and returns the results of both routes. */
function openShop(t: Test, declared?: object, probe: Probe = () => "needless") {
  const [{ clock }, { provider, send, charge }] = [createFakeCluster(), openProvider()];
  const effects = new Effects(read(t, declared).effectRoutes ?? [], (_, done) =>
    done(null, provider.ledger()),
  );
  const lostSessions = new LostSessions((node) => ({
    invoke(sent, done) {
      const value = probe(sent, node);
      done({ type: value ? "ok" : "info", value });
    },
    close: () => undefined,
  }));
  const ops: Op[] = [];
  const journal = { append: (op: Op) => [ops, effects, lostSessions].map((one) => one.push(op)) };
  const recorder = createRecorder({ clock, originNs: 0, journal, onFailure: t.error });
  const buy = (ref: string, type: Op["type"] = "ok", copy = {}) => {
    const process = ops.length;
    for (const one of ["invoke", type] as const)
      recorder.record(
        newLine(process, one, "buy", undefined, {
          value: { ref },
          user: 0,
          session: 1,
          node: "api2",
          ...copy,
        }),
      );
  };
  const serve = (ref: string) => [charge(ref, ref), send(`/mail/${ref}`)];
  const check = () => {
    const actors = { recorder, effects, lostSessions, recoveryMs: 0 };
    new Interpreter(clock).spawn(
      drainAndCheck({ clock, actors, system: {}, onProgress: null, isOver: () => false }, "end"),
    );
    clock.run(400_000);
    return checkEffects(ops, "end");
  };
  const resumes = () => {
    const options = { clock, actors: { effects, recoveryMs: 0 }, system: {}, isOver: () => false };
    let result: unknown;
    function* run() {
      result = yield* resumesWork(options as never);
    }
    new Interpreter(clock).spawn(run());
    clock.run(100_000);
    return result;
  };
  return { buy, serve, charge, send, check, resumes, clock };
}

t.test("a key makes a request idempotent, and templates see JSON, forms and URLs", async (t) => {
  const { provider, send, charge } = openProvider();
  const texts = [charge("a", "k"), charge("other", "k"), charge("b"), charge("b")].map(
    ({ text }) => text,
  );
  send("/charges", "ref=c+d", { "content-type": "application/x-www-form-urlencoded" });

  t.same(texts, ['{"id":"ch_1"}', '{"id":"ch_1"}', '{"id":"ch_3"}', '{"id":"ch_4"}']);
  t.has(send("/mail/a%40b/?echo=hi"), { status: 202, text: "hi" });
  t.same(provider.ledger().effects, {
    charge: Object.entries({ a: 1, b: 2, "c d": 1 }),
    mail: [["a@b", 1]],
  });
  t.same(
    ["/mail", "/mail/a/b", "/mail/%", "/charges"].map((url) => send(url).status),
    [404, 404, 400, 400],
  );
});

t.test("a fault fails one caller's requests, before or after their effect", async (t) => {
  const { provider, send, charge } = openProvider();
  const sources = ["api"];
  const fail = (status: number, afterEffect: boolean) =>
    provider.setFailure({ sources, failure: { side: "requests", status, afterEffect } });

  fail(429, false);
  t.has(charge("a", "a"), { status: 429, headers: { "retry-after": "1" } });
  t.equal(send("/mail/x", "", {}, "worker").status, 202);
  provider.setFailure({ sources, failure: null });
  t.has(provider.probe({ sources }), { isSet: false, caught: 1 });
  fail(500, true);
  t.has(provider.probe({ sources }), { isSet: true, caught: 0 });
  t.equal(charge("b", "b").status, 500);
  t.same(provider.ledger().effects["charge"], [["b", 1]]);
});

t.test(
  "late effects and unknown outcomes are correct, and a repeat without a rule is undecided",
  async (t) => {
    const { buy, serve, check, clock } = openShop(t);
    buy("v1");
    buy("v2", "info");
    buy("v3", "info");
    clock.setTimer(50_000, () => ["v1", "v1", "v3"].map(serve));

    t.match(check(), [
      {
        checker: "effects of charge",
        verdict: /^valid$/,
        summary: /2 values: never twice; .* declared 1,/,
      },
      {
        checker: "effects of mail",
        verdict: "unknown",
        summary: /2 times for v1. Set `atMostOnce`/,
      },
    ]);
  },
);

t.test("a second charge and a lost mail are findings that name their call", async (t) => {
  const { buy, serve, charge, check } = openShop(t);
  buy("v1");
  serve("v1");
  buy("v2");
  for (const key of ["first", "second"]) charge("v2", key);

  t.match(check(), [
    { verdict: "invalid", anomalies: [{ class: "repeated-effect", operation: 2, count: 1 }] },
    { verdict: "invalid", anomalies: [{ class: "missing-effect", operation: 2, count: 1 }] },
  ]);
});

t.test("background work has resumed only when an owed effect arrives", async (t) => {
  const { buy, serve, resumes, clock } = openShop(t);
  for (const ref of ["v1", "v2"]) buy(ref);
  t.equal(resumes(), false);

  clock.setTimer(5000, () => serve("v1"));
  t.equal(resumes(), true);
});

type Case = [
  title: string,
  declared: object,
  act: (shop: ReturnType<typeof openShop>) => unknown,
  verdicts: string,
];
const undecided: Case[] = [
  ["a request without a route", both, ({ send }) => send("/v2/charges"), "unknown unknown"],
  ["a misspelled field", { charge: "${value.reff}" }, ({ serve }) => serve("v1"), "unknown"],
  ["two calls with one value", both, ({ buy, serve }) => [buy("v1"), serve("v1")], "valid unknown"],
  ["a misspelled part", { charge: "${value.reff}:5" }, ({ serve }) => serve("v1"), "unknown"],
  ["a route without requests", {}, () => {}, "vacuous"],
  ["calls that never owe anything", { charge: "${null}" }, ({ serve }) => serve("v1"), "vacuous"],
];
for (const [title, declared, act, verdicts] of undecided) {
  t.test(`neither a pass nor a finding: ${title}`, async (t) => {
    const shop = openShop(t, declared);
    shop.buy("v1");
    act(shop);

    t.equal(
      shop
        .check()
        .map(({ verdict }) => verdict)
        .join(" "),
      verdicts,
    );
  });
}

t.test(
  "a stand-in replaces its service, starts first, and gets faults only on calls",
  async (t) => {
    const system = read(t);
    const { topology, ownImages, containerOf } = system.deployment as ContainerPlan;
    const schedules = [
      defaultWorkload(system)["nemesis"],
      drawEpisodes(shapeOf(system), 300_000, createRng(1)),
    ];

    t.same(ownImages, { pay: [{ packages: [] }] });
    t.equal(containerOf({ node: "pay", nodes: [], ip: "" }).command, null);
    t.same(topology?.places["pay"]?.aliases, ["pay", "mock", "old.test", "pay.test"]);
    t.same(topology?.startsAfter["api"], [{ name: "pay", until: "healthy" }]);
    for (const text of schedules.map((one) => JSON.stringify(one))) {
      t.match(text, '"fault":"fail-requests","with":"500-after"');
      t.notMatch(text, '"pay"');
    }
  },
);

const mistakes: [effects: object, standIns: object | undefined, message: RegExp][] = [
  [{ chrge: "x" }, undefined, /:5:.*a route of `standIns`.*did you mean charge/i],
  [{ charge: "${body.id}" }, undefined, /:5:.*unknown variable `body`/],
  [
    {},
    { pay: { routes: { a: { http: "GET /", body: ["${role}"] } } } },
    /:4:.*unknown variable `role`/,
  ],
  [
    {},
    { pay: { routes: { a: { http: "GET /", idempotencyHeader: "K" } } } },
    /:4:.*needs a `value`/,
  ],
  [{}, { pay: { routes }, other: { routes } }, /:4:.*also has a route charge/],
  [{}, { api: { routes } }, /:4:.*api is a stand-in/],
  [{}, { leader: { routes } }, /:4:.*reserved name/],
];
for (const [effects, standIns, message] of mistakes)
  t.test(
    `refused with its line: ${message}`,
    async (t) => void t.throws(() => read(t, effects, standIns), message),
  );

for (const response of ["acknowledged", null] as const)
  t.test(`a missing effect is undecided if the probes get ${response}`, async (t) => {
    const nodes = new Set();
    const { buy, check } = openShop(t, undefined, (_, node) => nodes.add(node) && response);

    buy("a");

    t.match(check()[0], { verdict: "unknown", summary: /cannot tell.*users.loggedOut/ });
    t.same([...nodes], ["api2"], "they go to the node of the call");
  });

const refusesForgery: Probe = ({ within }) => (within === "expired" ? "logged-out" : null);

t.test("evidence on one copy of a call decides all copies", async (t) => {
  const { buy, serve, check } = openShop(t, undefined, refusesForgery);

  buy("lost", "ok", { callId: 1 });
  buy("served");
  buy("lost", "ok", { callId: 1 });
  serve("served");

  t.match(check()[0], { verdict: "invalid" });
});

t.test("a later effect of the same session proves a loss", async (t) => {
  const { buy, serve, check } = openShop(t, undefined, refusesForgery);

  for (const ref of ["lost", "served", "undecided"]) buy(ref);
  serve("served");

  const [charges] = check();
  t.match(charges, { verdict: "invalid", anomalies: [{ operation: 0, count: 1 }] });
  t.same(charges?.stats?.["undecidedCalls"], [4], "the last call may have lost its session");
});

for (const [working, delayMs, verdict] of [
  ["own", 1000, "invalid"],
  ["new", 20_000, "unknown"],
  ["no", 0, "invalid"],
] as const)
  t.test(`a missing effect that a repeat causes in ${working} session is ${verdict}`, async (t) => {
    const shop = openShop(t, undefined, ({ within }) => {
      if (within === working) shop.clock.setTimer(delayMs, () => shop.serve("a"));
      return within === "expired" ? "logged-out" : "acknowledged";
    });

    shop.buy("a");

    t.match(shop.check(), [{ verdict }, { verdict }]);
  });

t.test("a route without a rule or a value is counted, but is no invariant", async (t) => {
  const more = {
    log: { http: "POST /log", value: "${body.ref}", atMostOnce: false },
    ping: { http: "GET /ping" },
    text: { http: "POST /texts" },
  };
  const { effectRoutes, explorable } = read(t, {}, { pay: { routes: { ...routes, ...more } } });
  const { provider, send } = openProvider();
  for (const _ of [1, 2]) send("/mail/ann");

  t.same(
    effectRoutes?.map(({ name }) => name),
    ["charge"],
  );
  t.same(
    explorable?.effectRoutes.map(({ name, mayRepeat }) => `${name} ${mayRepeat}`),
    ["charge false", "mail false", "log true", "text false"],
  );
  t.same(provider.ledger().effects["mail"], [["ann", 2]]);
});

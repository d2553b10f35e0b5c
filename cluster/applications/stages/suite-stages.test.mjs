import t from "tap";
import { runVirtualSystem } from "../../run/testing/virtual-system.ts";
import { evaluateRunNow } from "../../run/verdict/evaluate-run.ts";

const invariant = { name: "paid", place: "s.yaml:1:1", nodes: ["n1"], run: "q", expect: "" };
const faults = ["pause", "kill"].map((fault) => ({ fault, nodes: ["n3"], for: "1500ms" }));

/** A round starts for 3 s, and then sends 20 requests. `script` decides their status, and how the round ends. */
function run(script = (_round) => ({}), { invariants = [invariant], command } = {}) {
  const openSuite = ({ clock }) => ({
    turns: 2,
    close: () => undefined,
    start({ number, turn, onRequest, onEnd }) {
      const node = `n${1 + (turn % 2)}`;
      const {
        statuses = [200],
        failure = null,
        hangs,
        count = 20,
        path = "carts",
      } = script({ number, node });
      const send = (at) => {
        if (at === count) return hangs || onEnd(failure);
        const respond = onRequest({ method: "POST", path: `/${path}/${number}`, node });
        clock.setTimer(20, () => {
          respond({ status: statuses[at % statuses.length] });
          send(at + 1);
        });
      };
      clock.setTimer(3000, () => send(0));
      return onEnd;
    },
  });
  const file = {
    topology: (nodes) => ({
      groups: nodes.map((name) => ({ name, nodes: [name], quorum: "all", isDefault: true })),
      roles: { api: nodes },
      application: { excluded: [], unkillable: [] },
    }),
    ...{ model: "custom", models: ["custom"], suite: {}, hasFailover: false },
    customOperations: new Map([["suite", { args: {}, weight: 1 }]]),
    commandChecks: { drained: [], invariants },
  };
  const behavior = { openSuite, command, reveals: "nothing" };
  return runVirtualSystem(behavior, file, { nemesis: { sequential: true, faults } });
}

const failed = { failure: "exited with code 1" };

t.test("a suite may fail or hang under faults, and the pass lists its limits", async (t) => {
  const { verdict, claims, records, evidence } = run(
    ({ number }) => ({ 3: failed, 4: { hangs: true } })[number] ?? {},
  );

  t.equal(verdict, "valid");
  t.equal(claims.find(({ id }) => id === "check/suite/responses")?.need, "excluded");
  const sent = evidence.load.ops.filter(({ type }) => type === "invoke");
  for (const { injectedAt, healedAt } of records)
    t.ok(sent.some(({ time }) => time >= injectedAt && time <= healedAt));
});

t.test("a suite with too few writes is not advised to add clients", async (t) => {
  const checks = [{ checker: "stats", verdict: "vacuous", summary: "few", anomalies: [] }];

  const { gaps } = evaluateRunNow({ ...run().evidence, checks });

  t.match(gaps.find(({ code }) => code === "check:stats").text, "few. Make the suite send more");
});

t.test("a suite that cannot be the load is named before the first fault", async (t) => {
  const cases = [
    [() => failed, /fails without faults/],
    [({ number }) => (number > 1 ? failed : {}), /cannot pass twice/],
    [() => ({ count: 0 }), /sent no request to the address in `BASE_URL`/],
    [() => ({ statuses: [403] }), /made no write/],
  ];
  for (const [script, summary] of cases) {
    const { records, checks } = run(script);
    t.same(records, []);
    t.match(checks[0], { summary, stats: { error: "input" } });
  }
});

t.test("a failure after the recovery is unknown, unless an invariant confirms it", async (t) => {
  const broken = ({ number }) => (number > 3 ? { statuses: [500], ...failed } : {});
  const command = (_, nowMs) => ({ output: nowMs > 30_000 ? "cart 7" : "" });

  t.match(run(broken), { verdict: "unknown", sentence: /the suite's own clean-up/ });
  t.equal(run(broken, { command }).verdict, "invalid");
});

t.test("exit code 0 does not hide the new errors of one replica", async (t) => {
  const from = (first) =>
    run(({ number, node }) => (number >= first && node === "n2" ? { statuses: [200, 500] } : {}));

  t.match(from(4), { verdict: "unknown", sentence: /POST \/carts\/\*: 500/ });
  const { verdict, checks } = from(1);
  t.equal(verdict, "valid", "a suite may test for an error");
  t.match(checks.find(({ checker }) => checker === "suite").summary, "even without faults: POST");
});

t.test(
  "exit code 0 does not hide a route that only redirects, or is no longer reached",
  async (t) => {
    t.match(
      run(({ number }) => (number > 3 ? { path: "login" } : {})).sentence,
      "never sent POST /carts/*",
    );
    t.match(
      run(({ number }) => (number > 3 ? { statuses: [302] } : {})),
      { verdict: "unknown", sentence: /only status 302 for POST/ },
    );
  },
);

t.test("without an invariant, nothing checks the data", async (t) => {
  t.match(run(undefined, { invariants: [] }), { verdict: "vacuous", sentence: /Add an invariant/ });
});

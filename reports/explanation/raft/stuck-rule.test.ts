import type { Anomaly } from "porcupine-ts";
import t from "tap";
import { type FaultBand, faultBands } from "../../nodes/fault-bands.ts";
import type { FaultResult, TraceLine } from "../../result.ts";
import { deposalOf, ruleOfStuck } from "./stuck-rule.ts";

const second = 1e9;
const due = { from: 20 * second, to: Number.POSITIVE_INFINITY };
const silent: Anomaly = { kind: "stuck", related: [], detail: { kind: "silence" } };
const deposed: Anomaly = {
  ...silent,
  detail: { kind: "deposed", core: ["n1", "n2"], leader: "n1", term: 3 },
};

function role(at: number, name: string, term: number, leader: string | null = null): TraceLine {
  return { mono: at * second, kind: "role", role: name, term, leader };
}

function killed(node: string, from: number, to: number): FaultBand[] {
  const kill: FaultResult = {
    id: `kill-${node}`,
    fault: "kill",
    targets: [node],
    detail: {},
    effect: { down: [node] },
    injectedAt: from * second,
    healedAt: to * second,
    effective: true,
    evidence: "",
    skipped: null,
  };
  return faultBands([kill], 50 * second);
}

/** A follower that loses its leader at each of these times and hears from it again half a second later. */
function losesSight(times: readonly number[]): TraceLine[] {
  return [
    role(5, "follower", 2, "n1"),
    ...times.flatMap((at) => [role(at, "follower", 2), role(at + 0.5, "follower", 2, "n1")]),
  ];
}

t.test("a leader that kept leading but served nobody suggests no rule", async (t) => {
  const led = { n1: [role(5, "leader", 2, "n1")], n2: [role(5, "follower", 2, "n1")] };
  const bands = killed("n3", 19, 30);
  t.equal(ruleOfStuck(silent, due, { traces: led, bands }), null);
  t.equal(ruleOfStuck(silent, due, { traces: {}, bands }), null);
  const stood = { n1: [21, 22, 23].map((at) => role(at, "candidate", at)) };
  t.equal(ruleOfStuck(silent, due, { traces: stood, bands }), null, "nobody knows why it lost");
});

t.test(
  "followers that intermittently lose their leader while a peer is down show that the leader blocks",
  async (t) => {
    const traces = { n1: [role(5, "leader", 2, "n1")], n2: losesSight([24, 26, 28]) };
    t.match(ruleOfStuck(silent, due, { traces, bands: killed("n3", 19, 30) }), {
      certainty: "likely",
      text: /does not delay the others/,
      because:
        "followers lost contact with their leader 3 times from 20.00 s onward and regained it in the same term, " +
        "while n3 was down from 19.0 s to 30.0 s",
    });
    const away = {
      ...silent,
      detail: { kind: "silence", away: "n4 was permanently down" },
    } as const;
    t.match(ruleOfStuck(away, due, { traces }), { because: /, while n4 was permanently down$/ });
    t.equal(ruleOfStuck(silent, due, { traces }), null, "nobody was away who could hold it up");
    const touched = [...killed("n3", 19, 30), ...killed("n2", 23, 29)];
    t.equal(ruleOfStuck(silent, due, { traces, bands: touched }), null, "a fault explains it");
    const before = { ...traces, n2: losesSight([14, 16, 18]) };
    t.equal(ruleOfStuck(silent, due, { traces: before, bands: killed("n3", 13, 30) }), null);
  },
);

t.test("elected leaders that no follower hears from also show that leaders block", async (t) => {
  const traces = { n1: [3, 4, 5].map((term) => role(18 + term, "leader", term, "n1")) };
  const bands = killed("n3", 19, 30);
  t.match(ruleOfStuck(silent, due, { traces, bands }), {
    text: /does not delay the others/,
    because: /^3 leaders won an election from 20\.00 s onward but reached no follower, while n3/,
  });
  const heard = {
    ...traces,
    n2: [3, 4, 5].map((term) => role(18.1 + term, "follower", term, "n1")),
  };
  t.equal(ruleOfStuck(silent, due, { traces: heard, bands }), null);
});

t.test("repeated split votes suggest equal election timeouts", async (t) => {
  const stands = [21, 22, 23].map((at) => role(at, "candidate", at));
  t.match(ruleOfStuck(silent, due, { traces: { n1: stands, n2: stands } }), {
    text: /election timeouts are randomized/,
    because: "in 3 terms from 20.00 s onward, and none won",
  });
});

t.test("deposing a leader violates a rule only if a node outside its majority does", async (t) => {
  const gaveWay = [role(5, "leader", 3, "n1"), role(21.002, "follower", 4)];
  const stands = [role(5.1, "follower", 3, "n1"), role(21, "candidate", 4)];
  const cutOff = { n1: gaveWay, n4: stands };
  t.match(ruleOfStuck(deposed, due, { traces: cutOff }), {
    text: /pre-vote/,
    because:
      "n4 started an election for term 4 at 21.000 s, and n1, leader of term 3, stepped down at 21.002 s",
  });
  t.match(deposalOf(deposed, cutOff), { at: 21.002 * second });
  t.equal(ruleOfStuck(deposed, due, { traces: { n1: gaveWay, n2: stands } }), null);
  t.equal(ruleOfStuck(deposed, due, { traces: {} }), null);
  t.equal(deposalOf(deposed, { n1: gaveWay }), null, "nobody's trace shows who it was");
});

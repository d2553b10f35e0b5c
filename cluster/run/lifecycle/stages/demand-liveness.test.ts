import { checkers, type Op } from "porcupine-ts";
import t from "tap";
import type { ClientEnv } from "../../../interfaces/node-env.ts";
import type { NodeStatus } from "../../../interfaces/system.ts";
import { oneGroup } from "../../../interfaces/topology.ts";
import { createSchedule } from "../../../simulation/built-in/node-runtime/testing/fake-schedule.ts";
import { demandLiveness } from "./demand-liveness.ts";

const core = ["n1", "n2", "n3"];

/** A node's status at a given time in milliseconds. */
type Says = (node: string, ms: number, isWritten?: boolean) => Partial<NodeStatus>;

/** The liveness record of a core that acknowledges a write at once. Other operations take `othersMs`. */
function demand(
  says: Says,
  steadyMs?: number,
  othersMs = 0,
  topology = oneGroup(core),
  isDivided = false,
  idle = false,
): unknown {
  const schedule = createSchedule();
  const wallMs = (): number => schedule.now() / 1e6;
  const setTimer = (delayMs: number, run: () => void) => schedule.after(delayMs * 1e6, run);
  const env = { clock: { now: schedule.now, wallMs, setTimer } } as Partial<ClientEnv> as ClientEnv;
  let isWritten = false;
  let recorded: unknown = null;
  let doneMs: number | null = null;
  demandLiveness(
    {
      core,
      topology,
      isDivided,
      idle,
      system: {
        status: (_env, node, _withinMs, done) => {
          const base = { role: "follower", term: 3, leader: "n1", wallMs: 0 } as const;
          const status = {
            ...base,
            commitIndex: 9,
            lastApplied: 9,
            ...says(node, wallMs(), isWritten),
          };
          done({ kind: "answers", status });
        },
      },
      env,
      interpreter: {
        runUntilWritten: (onWritten, onEnd) => {
          isWritten = true;
          onWritten();
          setTimer(othersMs, onEnd);
        },
        stop: () => undefined,
      },
      record: ({ value }) => {
        recorded = value;
      },
      isOver: () => false,
      withinMs: 5000,
      ...(steadyMs !== undefined && { steadyMs }),
    },
    () => {
      doneMs = wallMs();
    },
  );
  schedule.run(20_000);
  t.ok(doneMs !== null && doneMs >= othersMs, "it ends when nothing is in flight any more");
  return recorded;
}

const leads = { role: "leader" } as const;
const n1Leads: Says = (node) => (node === "n1" ? leads : {});
const alive = { core, writtenMs: 0, missing: null, deposed: null };

t.test(
  "a core is live if it has a leader, agrees on the term and has applied everything",
  async (t) => {
    t.match(demand(n1Leads), { ...alive, caughtUpMs: 0 });
    t.match(demand(n1Leads, 1500), { ...alive, caughtUpMs: 0 });
  },
);

t.test("the check does not wait for unrelated blocked operations", async (t) => {
  t.match(demand(n1Leads, undefined, 8000), { ...alive, caughtUpMs: 0, tookMs: 0 });
});

t.test("the check waits for a missing condition, and reports it on timeout", async (t) => {
  const cases: readonly [Says, string][] = [
    [() => ({}), "there was no leader"],
    [
      (node) => (node === "n1" ? leads : { lastApplied: node === "n2" ? 7 : 9 }),
      "n2 had applied 7 of 9 committed entries",
    ],
    [
      (node) => (node === "n1" ? leads : { term: node === "n3" ? 4 : 3 }),
      "n3 was in term 4, but the leader was in term 3",
    ],
  ];
  for (const [says, missing] of cases) {
    t.match(demand(says), { caughtUpMs: null, missing });
    const late: Says = (node, ms) => (ms < 400 ? says : n1Leads)(node, ms);
    t.match(demand(late), { ...alive, caughtUpMs: 400 });
  }
});

t.test("with steadyMs, the leader must stay leader for that long", async (t) => {
  const deposedAt =
    (atMs: number): Says =>
    (node, ms) =>
      ms < atMs ? n1Leads(node, ms) : { term: 5, ...(node === "n2" && leads) };
  const deposed = "n1, which had led term 3, was follower in term 5";

  t.match(demand(deposedAt(1000), 1500), {
    ...alive,
    caughtUpMs: 0,
    deposed,
    leader: "n1",
    term: 3,
  });
  t.match(demand(deposedAt(1501), 1500), alive);
  t.match(demand(deposedAt(1000)), alive);
  const again: Says = (node, ms) => ({ ...n1Leads(node, ms), term: ms < 1000 ? 3 : 5 });
  const other = "n1, which had led term 3, was leader in term 5";
  t.match(demand(again, 1500), { deposed: other }, "one that is elected again was deposed, too");
});

t.test("each group needs its own leader, and has its own term", async (t) => {
  const topology = {
    groups: [...oneGroup(["n1", "n2"]).groups, { name: "other", nodes: ["n3"], quorum: 1 }],
  };
  const bothLead: Says = (node, ms) => (node === "n3" ? { ...leads, term: 8 } : n1Leads(node, ms));
  t.match(demand(bothLead, 1500, 0, topology), alive);
  t.match(demand(n1Leads, 1500, 0, topology), { missing: "there was no leader" });
});

t.test("a role of followers needs no leader of its own, but each shard does", async (t) => {
  const roles = { primary: ["n1"], replica: ["n2", "n3"] };
  const groups = Object.entries(roles).map(([name, nodes]) => ({ name, nodes, quorum: 1 }));
  t.match(demand(n1Leads, undefined, 0, { groups, roles }), alive);

  const divided = (says: Says) => demand(says, undefined, 0, oneGroup(core), true);
  t.match(
    divided((node) => (node === "n2" ? {} : { ...leads, term: core.indexOf(node) })),
    alive,
  );
  t.match(
    divided((node) => ({ shards: { a: { leader: node === "n1" }, b: { leader: false } } })),
    { missing: "shard b had no leader" },
  );
});

t.test("with `idle`, a node that needs a write to catch up is reported", async (t) => {
  const needsWrite: Says = (node, _, isWritten) =>
    node === "n1" ? leads : { lastApplied: isWritten ? 9 : 7 };
  const slow: Says = (node, ms) => (node === "n1" ? leads : { lastApplied: ms < 200 ? 7 : 9 });
  const judge = (says: Says, idle: boolean, options = { idle }) => {
    const value = demand(says, undefined, 0, undefined, false, idle);
    const line = { index: 0, time: 6e9, process: "nemesis", type: "info", f: "liveness", value };
    return checkers["liveness"]?.check([line as Op], options, {
      stepsMax: 1,
      configurationsMax: 1,
      shouldStop: () => false,
    });
  };
  t.match(judge(needsWrite, false), { verdict: /^valid/ });
  t.match(judge(needsWrite, true), {
    verdict: "invalid",
    summary: /applied 7 of 9 committed entries while no client sent requests/,
  });
  const unnumbered = (node: string) => ({ ...n1Leads(node, 0), lastApplied: undefined as never });
  t.match(judge(unnumbered, true), { summary: /^accepted a write .* not compared/ });
  t.match(judge(slow, true), { verdict: /^valid/, stats: { writtenMs: 200 } });
  t.match(judge(slow, false, { idle: true }), { verdict: "unknown" });
});

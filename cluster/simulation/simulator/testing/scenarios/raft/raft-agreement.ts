import type { NodeName } from "../../../../../interfaces/node-env.ts";
import type { Scenario } from "../scenario.ts";
import { type LogLab, logScenario } from "./log-lab.ts";

/** Lab 3B. */
export const agreement: readonly Scenario[] = [
  logScenario("3B BasicAgree", { nodeCount: 3 }, (lab) => {
    for (let index = 1; index <= 3; index++) {
      if (lab.nodes.some((node) => lab.applied(node).length >= index)) {
        lab.fail(`command ${index} was applied before it was submitted`);
      }
      expectIndex(lab, lab.one(3), index);
    }
  }),
  logScenario("3B RPCBytes", { nodeCount: 3 }, (lab) => {
    lab.one(3);
    lab.countsBytes = true;
    const payload = 5000;
    for (let index = 2; index < 12; index++) {
      expectIndex(lab, lab.one(3, { text: "x".repeat(payload) }), index);
    }
    const { bytes } = lab.sent;
    const allowed = 3 * 10 * payload + 50_000;
    if (bytes > allowed) lab.fail(`sent ${bytes} bytes, expected at most ${allowed}`);
  }),
  logScenario("3B FollowerFailure", { nodeCount: 3 }, (lab) => {
    lab.one(3);
    const leader = lab.checkOneLeader();
    const cut = lab.other(leader);
    lab.disconnect(cut);
    lab.one(2);
    lab.run(1000);
    lab.one(2);
    const last = lab.checkOneLeader();
    lab.disconnect(...lab.nodes.filter((node) => node !== last));
    const command = lab.fresh();
    expectIndex(lab, lab.propose(last, command), 4);
    lab.run(2000);
    if (lab.appliedCount(command) > 0) lab.fail(`${command} was applied without a majority`);
  }),
  logScenario("3B LeaderFailure", { nodeCount: 3 }, (lab) => {
    lab.one(3);
    lab.disconnect(lab.checkOneLeader());
    lab.one(2);
    lab.run(1000);
    lab.one(2);
    lab.disconnect(lab.checkOneLeader());
    const command = lab.fresh();
    for (const node of lab.nodes) lab.propose(node, command);
    lab.run(2000);
    if (lab.appliedCount(command) > 0) lab.fail(`${command} was applied without a majority`);
  }),
  logScenario("3B FailAgree", { nodeCount: 3 }, (lab) => {
    lab.one(3);
    const leader = lab.checkOneLeader();
    const cut = lab.other(leader);
    lab.disconnect(cut);
    lab.one(2);
    lab.one(2);
    lab.run(1000);
    lab.one(2);
    lab.one(2);
    lab.connect(cut);
    lab.one(3, { retry: true });
    lab.run(1000);
    lab.one(3, { retry: true });
  }),
  logScenario("3B FailNoAgree", { nodeCount: 5 }, (lab) => {
    lab.one(5);
    const leader = lab.checkOneLeader();
    const cut = lab.nodes.filter((node) => node !== leader).slice(0, 3);
    lab.disconnect(...cut);
    const command = lab.fresh();
    expectIndex(lab, lab.propose(leader, command), 2);
    lab.run(2000);
    if (lab.appliedCount(command) > 0) lab.fail(`${command} was applied without a majority`);
    lab.connect(...cut);
    // The nodes that were cut off may have elected a leader that does not have the command.
    expectIndex(lab, lab.propose(lab.checkOneLeader(), lab.fresh()), 2, 3);
    lab.one(5, { retry: true });
  }),
  logScenario("3B ConcurrentStarts", { nodeCount: 3 }, (lab) => {
    for (let attempt = 0; attempt < 5; attempt++) {
      const leader = lab.checkOneLeader();
      const commands = [0, 1, 2, 3, 4].map(() => lab.fresh());
      if (commands.some((command) => lab.propose(leader, command) === null)) continue;
      const isDone = (): boolean => commands.every((command) => lab.appliedCount(command) === 3);
      if (!lab.until(isDone, 2000)) lab.fail("not all nodes applied the five concurrent commands");
      return;
    }
    lab.fail("no leader accepted five concurrent commands in five attempts");
  }),
  logScenario("3B Rejoin", { nodeCount: 3 }, (lab) => {
    lab.one(3);
    const first = lab.checkOneLeader();
    lab.disconnect(first);
    for (let count = 0; count < 3; count++) lab.propose(first, lab.fresh("lost"));
    lab.one(2);
    const second = lab.checkOneLeader();
    lab.disconnect(second);
    lab.connect(first);
    lab.one(2, { retry: true });
    lab.connect(second);
    lab.one(3, { retry: true });
  }),
  logScenario("3B Backup", { nodeCount: 5 }, (lab) => {
    lab.one(5);
    const flood = (leader: NodeName): void => {
      for (let count = 0; count < 50; count++) lab.propose(leader, lab.fresh());
    };
    const first = lab.checkOneLeader();
    const companion = lab.other(first);
    const majority = lab.nodes.filter((node) => node !== first && node !== companion);
    lab.disconnect(...majority);
    flood(first);
    lab.run(500);
    lab.disconnect(first, companion);
    lab.connect(...majority);
    for (let count = 0; count < 50; count++) lab.one(3, { retry: count === 0 });

    const second = lab.checkOneLeader();
    // One follower stays with this leader and receives entries that are never committed.
    const spare = majority.find((node) => node !== second) as NodeName;
    lab.disconnect(spare);
    flood(second);
    lab.run(500);
    lab.disconnect(...lab.nodes);
    lab.connect(first, companion, spare);
    for (let count = 0; count < 50; count++) lab.one(3, { retry: count === 0 });
    lab.connect(...lab.nodes);
    lab.one(5, { retry: true });
  }),
  logScenario("3B Count", { nodeCount: 3 }, (lab) => {
    const leader = lab.checkOneLeader();
    // A labrpc call is a request and its reply, which are two frames here.
    const election = lab.sent.frames / 2;
    if (election < 1 || election > 30) lab.fail(`${election} calls for the first election`);
    const before = lab.sent.frames;
    // As in the original test, there is one command and then eleven more, and the limit refers to ten of them.
    const commands = Array.from({ length: 12 }, () => lab.fresh());
    commands.forEach((command, at) => {
      expectIndex(lab, lab.propose(leader, command), at + 1);
    });
    const isDone = (): boolean =>
      lab.nodes.every((node) => `${lab.applied(node)}` === `${commands}`);
    if (!lab.until(isDone, 2000)) lab.fail("not all nodes applied the twelve commands in order");
    const calls = (lab.sent.frames - before) / 2;
    if (calls > 42) lab.fail(`${calls} calls for ten entries, expected at most 42`);
    const idle = lab.sent.frames;
    lab.run(1000);
    const beats = (lab.sent.frames - idle) / 2;
    if (beats > 60) lab.fail(`${beats} calls in an idle second, expected at most 60`);
  }),
];

function expectIndex(lab: LogLab, got: number | null, ...expected: readonly number[]): void {
  if (got !== null && expected.includes(got)) return;
  const found = got === null ? "was rejected" : `got index ${got}`;
  lab.fail(`a command ${found}, expected index ${expected.join(" or ")}`);
}

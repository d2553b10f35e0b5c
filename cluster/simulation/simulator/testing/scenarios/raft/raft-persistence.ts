import type { NodeName } from "../../../../../interfaces/node-env.ts";
import type { Scenario } from "../scenario.ts";
import { type LogLab, logScenario, type Pursuit } from "./log-lab.ts";

/** Lab 3C. Unlike in the original lab, a crash loses data that is not durable yet. */
export const persistence: readonly Scenario[] = [
  logScenario("3C Persist1", { nodeCount: 3 }, (lab) => {
    lab.one(3, { retry: true });
    lab.restartAll();
    lab.one(3, { retry: true });
    const leader = lab.checkOneLeader();
    lab.kill(leader);
    lab.start(leader);
    lab.one(3, { retry: true });
    const stopped = lab.checkOneLeader();
    lab.kill(stopped);
    lab.one(2, { retry: true });
    lab.start(stopped);
    const command = lab.one(3, { retry: true });
    const follower = lab.other(lab.checkOneLeader());
    lab.kill(follower);
    lab.one(2, { retry: true });
    lab.start(follower);
    if (lab.one(3, { retry: true }) <= command) lab.fail("an index went backwards");
  }),
  logScenario("3C Persist2", { nodeCount: 5 }, (lab) => {
    for (let round = 0; round < 5; round++) {
      lab.one(5, { retry: true });
      const leader = lab.checkOneLeader();
      const at = lab.nodes.indexOf(leader);
      const next = (step: number): NodeName => lab.nodes[(at + step) % 5] as NodeName;
      lab.kill(next(1), next(2));
      lab.one(3, { retry: true });
      lab.kill(next(0), next(3), next(4));
      lab.start(next(1), next(2));
      lab.run(1000);
      lab.start(next(3));
      lab.one(3, { retry: true });
      lab.start(next(4), next(0));
    }
    lab.one(5, { retry: true });
  }),
  logScenario("3C Persist3", { nodeCount: 3 }, (lab) => {
    lab.one(3, { retry: true });
    const leader = lab.checkOneLeader();
    const [cut, other] = lab.nodes.filter((node) => node !== leader) as [NodeName, NodeName];
    lab.disconnect(cut);
    lab.one(2, { retry: true });
    lab.kill(leader, other);
    lab.connect(cut);
    lab.start(leader);
    lab.one(2, { retry: true });
    lab.start(other);
    lab.one(3, { retry: true });
  }),
  logScenario("3C Figure8", { nodeCount: 5 }, (lab) => {
    lab.one(1, { retry: true });
    for (let round = 0; round < 1000; round++) {
      let leader: NodeName | null = null;
      for (const node of lab.nodes) if (lab.propose(node, lab.fresh()) !== null) leader = node;
      lab.run(lab.rng.chance(1, 10) ? lab.rng.int(0, 499) : lab.rng.int(0, 12));
      if (leader !== null) lab.kill(leader);
      const down = lab.nodes.filter((node) => !lab.isUp(node));
      if (down.length > 2) lab.start(lab.rng.pick(down));
    }
    lab.start(...lab.nodes.filter((node) => !lab.isUp(node)));
    lab.one(5, { retry: true });
  }),
  logScenario("3C UnreliableAgree", { nodeCount: 5, isUnreliable: true }, (lab) => {
    let pursuits: readonly Pursuit[] = [];
    const look = (): void => {
      lab.run(10);
      pursuits = pursuits.filter((pursuit) => pursuit() === null);
    };
    for (let round = 1; round < 50; round++) {
      const commands = [0, 1, 2, 3, 4].map(() => lab.pursue(lab.fresh()));
      pursuits = [...pursuits, ...commands];
      // The next round waits only for the last command. The others continue concurrently.
      while (pursuits.includes(commands[4] as Pursuit)) look();
    }
    while (pursuits.length > 0) look();
    lab.one(5, { retry: true });
  }),
  logScenario("3C Figure8Unreliable", { nodeCount: 5, isUnreliable: true }, (lab) => {
    lab.one(1, { retry: true });
    for (let round = 0; round < 1000; round++) {
      if (round === 200) lab.isReordering = true;
      let leader: NodeName | null = null;
      for (const node of lab.nodes) {
        const isStarted = lab.propose(node, lab.fresh()) !== null;
        if (isStarted && lab.isConnected(node)) leader = node;
      }
      lab.run(lab.rng.chance(1, 10) ? lab.rng.int(0, 499) : lab.rng.int(0, 12));
      if (leader !== null && lab.rng.chance(1, 2)) lab.disconnect(leader);
      const cut = lab.nodes.filter((node) => !lab.isConnected(node));
      if (cut.length > 2) lab.connect(lab.rng.pick(cut));
    }
    lab.heal();
    lab.one(5, { retry: true });
  }),
  logScenario("3C ReliableChurn", { nodeCount: 5 }, churn),
  logScenario("3C UnreliableChurn", { nodeCount: 5, isUnreliable: true }, churn),
];

/** Three clients submit commands continuously while nodes are cut off, crash and return. */
function churn(lab: LogLab): void {
  const acknowledged: string[] = [];
  let isOver = false;
  const client = (): void => {
    if (isOver) return;
    const command = lab.fresh();
    const isTaken = lab.nodes.filter((node) => lab.propose(node, command) !== null).length > 0;
    let looks = 0;
    const look = (): void => {
      if (lab.appliedCount(command) > 0) acknowledged.push(command);
      else if (isTaken && ++looks < 20) return void lab.world.after(20e6, look);
      lab.world.after(lab.rng.int(20, 100) * 1e6, client);
    };
    look();
  };
  for (let count = 0; count < 3; count++) client();

  for (let round = 0; round < 20; round++) {
    if (lab.rng.chance(1, 5)) lab.disconnect(lab.rng.pick(lab.nodes));
    if (lab.rng.chance(1, 2)) {
      const node = lab.rng.pick(lab.nodes);
      if (!lab.isUp(node)) lab.start(node);
      lab.connect(node);
    }
    if (lab.rng.chance(1, 5)) lab.kill(lab.rng.pick(lab.nodes));
    lab.run(700);
  }
  lab.run(1000);
  lab.heal();
  lab.start(...lab.nodes.filter((node) => !lab.isUp(node)));
  isOver = true;
  lab.one(5, { retry: true });
  for (const node of lab.nodes) {
    const applied = new Set(lab.applied(node));
    const lost = acknowledged.find((command) => !applied.has(command));
    if (lost !== undefined) lab.fail(`${lost} was applied, but ${node} does not have it`);
  }
}

import type { NodeName } from "../../../../../interfaces/node-env.ts";
import type { Scenario } from "../scenario.ts";
import { type LogLab, logScenario } from "./log-lab.ts";

const reliable = { nodeCount: 3, snapshotEntriesMax: 10 };
const unreliable = { ...reliable, isUnreliable: true };
const logBytesMax = 1999;

type Way = { readonly isUnreliable: boolean; readonly crashes: boolean };

/** Lab 3D: a snapshot after every ten entries. */
export const snapshots: readonly Scenario[] = [
  logScenario("3D SnapshotBasic", reliable, (lab) => {
    lab.one(3);
    const leader = lab.checkOneLeader();
    for (let round = 0; round < 30; round++) {
      flood(lab, leader);
      lab.one(3);
      lab.checkLogs(logBytesMax);
    }
    if (lab.sent.snapshots > 0) lab.fail("a snapshot was sent although no node was behind");
  }),
  install("3D SnapshotInstall", { isUnreliable: false, crashes: false }),
  install("3D SnapshotInstallUnreliable", { isUnreliable: true, crashes: false }),
  install("3D SnapshotInstallCrash", { isUnreliable: false, crashes: true }),
  install("3D SnapshotInstallUnCrash", { isUnreliable: true, crashes: true }),
  logScenario("3D SnapshotAllCrash", unreliable, (lab) => {
    lab.one(3, { retry: true });
    for (let round = 0; round < 5; round++) {
      flood(lab, lab.checkedLeader());
      const before = lab.one(3, { retry: true });
      lab.restartAll();
      const after = lab.one(3, { retry: true });
      if (after <= before) lab.fail(`the index went back from ${before} to ${after}`);
    }
  }),
  logScenario("3D SnapshotInit", unreliable, (lab) => {
    for (let count = 0; count < 14; count++) lab.one(3, { retry: true });
    for (let round = 0; round < 2; round++) {
      lab.restartAll();
      lab.one(3, { retry: true });
    }
    const [first] = lab.nodes as [NodeName];
    if (lab.applied(first).length < 16) lab.fail("the snapshot's contents were lost");
  }),
];

/** In each round, one node misses more than a snapshot's worth of entries, and must then catch up. */
function install(name: string, { isUnreliable, crashes }: Way): Scenario {
  return logScenario(name, { ...reliable, isUnreliable }, (lab) => {
    lab.one(3, { retry: true });
    for (let round = 0; round < 30; round++) {
      const leader = lab.checkedLeader();
      const isLeadersTurn = round % 3 === 1;
      const victim = isLeadersTurn ? leader : lab.other(leader);
      if (crashes) lab.kill(victim);
      else lab.disconnect(victim);
      lab.one(2, { retry: true });
      flood(lab, lab.checkedLeader());
      flood(lab, lab.checkedLeader());
      lab.one(2, { retry: true });
      lab.checkLogs(logBytesMax);
      if (crashes) lab.start(victim);
      else lab.connect(victim);
      lab.one(3, { retry: true });
    }
    if (lab.sent.snapshots === 0) lab.fail("no snapshot was sent, expected some");
  });
}

/** Submits five to fourteen commands at once. */
function flood(lab: LogLab, leader: NodeName): void {
  const count = lab.rng.int(5, 14);
  for (let each = 0; each < count; each++) lab.propose(leader, lab.fresh());
}

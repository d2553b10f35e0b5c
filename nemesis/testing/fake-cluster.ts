import {
  type ClockSetting,
  type Control,
  type Done,
  type Link,
  linkKey,
  type MessageLoss,
  type RunScript,
} from "../../cluster/interfaces/control.ts";
import type { Counter } from "../../cluster/interfaces/counters.ts";
import type { DiskShape } from "../../cluster/interfaces/disks.ts";
import type { LinkShape } from "../../cluster/interfaces/link-shape.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { AdminCommand } from "../../cluster/interfaces/system.ts";
import { majoritySize } from "../../cluster/interfaces/topology.ts";
import { createRng } from "../../cluster/interfaces/utilities/rng.ts";
import { createAdmin, type SendOrder, wordsOf } from "../admin/admin.ts";
import type { Standing } from "../admin/change-member.ts";
import type { FaultContext } from "../fault.ts";
import { allCapabilities } from "./all-capabilities.ts";
import { createFakeCalls, type FakeCalls } from "./fake-calls.ts";
import { createFakeCounters } from "./fake-counters.ts";
import { createFakeEngine } from "./fake-engine.ts";
import { createFakeNames } from "./fake-names.ts";
import { createFakePods } from "./fake-pods.ts";
import { createVirtualClock, type VirtualClock } from "./virtual-clock.ts";

export const fiveNodes: readonly NodeName[] = ["n1", "n2", "n3", "n4", "n5"];

/** The durations of a driver call, a boot and a round trip, and the client's timeout. */
const callMs = 20;
const bootMs = 300;
const roundTripMs = 2;
const statusTimeoutMs = 500;
const probeTimeoutMs = 1000;

/** A cluster without processes that tracks every fault: what is down, paused, cut, skewed or lossy. */
export type FakeCluster = FaultContext & {
  readonly traffic: FakeCalls;
  readonly order: SendOrder;
  readonly runOrder: RunScript;
  readonly clock: VirtualClock;
  /** Every driver call except probes, in order, such as `kill n1` or `cut n1>n2`. */
  readonly calls: string[];
  /** Whether no effect of any fault remains. */
  isWhole(): boolean;
  /** A driver call has no effect if this function returns an error for it. */
  failing: (call: string) => Error | null;
};

type Node = {
  isDown: boolean;
  standing: Standing;
  isPaused: boolean;
  answersFromNs: number;
  clock: ClockSetting;
  clockSinceNs: number;
  loss: MessageLoss;
  delaysRequests: boolean;
  disk: DiskShape | null;
};

/** In this fake, a disk fault crashes the node immediately, and the heal also removes bit rot. */
function endsNode(disk: DiskShape | null): boolean {
  if (disk === null) return false;
  const { isFull, readErrorPermille, writeErrorPermille, rotPermille } = disk;
  return isFull || readErrorPermille + writeErrorPermille + rotPermille > 0;
}

const standings = { add: "learner", promote: "voter", remove: "removed" } as const;
const trueClock: ClockSetting = { offsetMs: 0, rate: 1 };
const noLoss: MessageLoss = { requestsPermille: 0, repliesPermille: 0 };
const healthyNode: Node = {
  isDown: false,
  standing: "voter",
  isPaused: false,
  answersFromNs: 0,
  clock: trueClock,
  clockSinceNs: 0,
  loss: noLoss,
  delaysRequests: false,
  disk: null,
};

/** The cluster has a virtual clock that advances only on request. `seed` decides which messages are lost. */
export function createFakeCluster(seed: number | string = 1): FakeCluster {
  const names = fiveNodes;
  const clock = createVirtualClock();
  const rng = createRng(seed);
  const nodes = new Map(names.map((name) => [name, { ...healthyNode }]));
  const cutLinks = new Set<string>();
  const shapes = new Map<string, LinkShape>();
  const tally = createFakeCounters(clock, (name) => ({
    disk: nodeOf(name).disk,
    delaysRequests: nodeOf(name).delaysRequests,
    shapes: names
      .map((to) => shapes.get(linkKey({ from: name, to })))
      .filter((shape) => shape !== undefined),
  }));
  const calls: string[] = [];
  let term = 1;
  let leader: NodeName | null = names[0] ?? null;

  const engine = createFakeEngine(call, nodeOf, (name) => stop(name, "crashes"));
  const fakeNames = createFakeNames(call);
  const pods = createFakePods(call, nodeOf);
  const traffic = createFakeCalls(call, clock);
  const cluster: FakeCluster = {
    traffic,
    clock,
    calls,
    failing: () => null,
    isWhole: () =>
      engine.isWhole() &&
      traffic.isWhole() &&
      fakeNames.isWhole() &&
      pods.isWhole() &&
      cutLinks.size === 0 &&
      shapes.size === 0 &&
      [...nodes.values()].every(
        (node) =>
          !node.isDown &&
          !node.isPaused &&
          node.standing === "voter" &&
          node.clock === trueClock &&
          node.loss === noLoss &&
          !node.delaysRequests &&
          node.disk === null,
      ),
    control: control(),
    status,
    order,
    runOrder,
    admin: createAdmin({ nodes: names, effects: () => [] }, { status, clock }, { order, runOrder }),
  };

  function nodeOf(name: NodeName): Node {
    const node = nodes.get(name);
    if (node === undefined) throw new Error(`no node ${name}`);
    return node;
  }

  function call(text: string, done: Done, effect: () => void): void {
    calls.push(text);
    const error = cluster.failing(text);
    if (error === null) effect();
    clock.setTimer(callMs, () => done(error));
  }

  function control(): Control {
    const change = (what: string, fields: Partial<Node>) => (name: NodeName, done: Done) =>
      call(`${what} ${name}`, done, () => Object.assign(nodeOf(name), fields));
    return {
      ...engine.control,
      calls: traffic,
      ...fakeNames.control,
      settings: { ...engine.control.settings, ...fakeNames.control.settings },
      pods,
      nodes: names,
      capabilities: new Set(allCapabilities),
      kill: change("kill", { isDown: true }),
      terminate: change("terminate", { isDown: true }),
      start: (name, done) =>
        call(`start ${name}`, done, () => {
          const node = nodeOf(name);
          if (!node.isDown) return;
          node.answersFromNs = clock.now() + bootMs * 1e6;
          node.isDown = endsNode(node.disk);
        }),
      pause: change("pause", { isPaused: true }),
      resume: change("resume", { isPaused: false }),
      cut: (links, done) =>
        call(`cut ${links.map(linkKey)}`, done, () => {
          for (const link of links) cutLinks.add(linkKey(link));
        }),
      join: (links, done) =>
        call(`join ${links.map(linkKey)}`, done, () => {
          for (const link of links) cutLinks.delete(linkKey(link));
        }),
      setClock: (name, setting, done) =>
        call(`setClock ${name}`, done, () => {
          const isTrue = setting.offsetMs === 0 && setting.rate === 1;
          nodeOf(name).clock = isTrue ? trueClock : setting;
          nodeOf(name).clockSinceNs = clock.now();
        }),
      loseMessages: (name, loss, done) =>
        call(`loseMessages ${name}`, done, () => {
          const isNone = loss.requestsPermille === 0 && loss.repliesPermille === 0;
          nodeOf(name).loss = isNone ? noLoss : loss;
        }),
      delayRequests: (name, delay, done) =>
        call(`delayRequests ${name}`, done, () => {
          tally.settle();
          nodeOf(name).delaysRequests = delay !== null;
        }),
      shapeLinks: (links, shape, done) =>
        call(`shapeLinks ${links.map(linkKey)}`, done, () => {
          tally.settle();
          for (const link of links) {
            if (shape === null) shapes.delete(linkKey(link));
            else shapes.set(linkKey(link), shape);
          }
        }),
      resetLinks: (links, done) =>
        call(`resetLinks ${links.map(linkKey)}`, done, () => {
          for (const { from } of links) tally.add(from, "linksReset");
        }),
      setDisk: (name, shape, done) =>
        call(`setDisk ${name}`, done, () => {
          tally.settle();
          const node = nodeOf(name);
          node.disk = shape;
          if (endsNode(shape)) node.isDown = true;
        }),
      losePower: (name, _survives, done) =>
        call(`losePower ${name}`, done, () => stop(name, "powerLosses")),
      crashAt: (name, point, done) =>
        call(`crashAt ${name}`, done, () => {
          if (point !== null) stop(name, "crashes");
        }),
      wipe: (name, done) => call(`wipe ${name}`, done, () => stop(name, "wipes")),
      counters: (name, done) => done(null, tally.of(name)),
      probeLinks,
    };
  }

  function stop(name: NodeName, counter: Counter): void {
    nodeOf(name).isDown = true;
    tally.add(name, counter);
  }

  function isAwake(name: NodeName): boolean {
    const node = nodeOf(name);
    return !node.isDown && !node.isPaused;
  }

  function probeLinks(links: readonly Link[], done: Parameters<Control["probeLinks"]>[1]): void {
    const states = links.map((link) => {
      if (!isAwake(link.from) || !isAwake(link.to)) return "unknown" as const;
      const isClogged = shapes.get(linkKey(link))?.isClogged === true;
      return isClogged || cutLinks.has(linkKey(link)) ? ("cut" as const) : ("open" as const);
    });
    const isAllOpen = states.every((state) => state === "open");
    clock.setTimer(isAllOpen ? roundTripMs : probeTimeoutMs, () => done(null, states));
  }

  /** Elections take no time here: the first node that is connected to a majority leads. */
  function elect(): void {
    const canLead = (name: NodeName): boolean =>
      isAwake(name) &&
      nodeOf(name).standing === "voter" &&
      names.filter(
        (other) =>
          isAwake(other) &&
          !cutLinks.has(linkKey({ from: name, to: other })) &&
          !cutLinks.has(linkKey({ from: other, to: name })),
      ).length >= majoritySize(names.length);
    if (leader !== null && canLead(leader)) return;
    leader = names.find(canLead) ?? null;
    if (leader !== null) term += 1;
  }

  function status(name: NodeName, done: Parameters<FaultContext["status"]>[1]): void {
    elect();
    const node = nodeOf(name);
    const isLost = rng.chance(node.loss.requestsPermille + node.loss.repliesPermille, 1000);
    clock.setTimer(roundTripMs / 2, () => {
      if (node.isDown || clock.now() < node.answersFromNs) {
        clock.setTimer(roundTripMs / 2, () => done({ kind: "refused" }));
      } else if (node.isPaused || isLost) {
        clock.setTimer(statusTimeoutMs - roundTripMs / 2, () => done({ kind: "silent" }));
      } else {
        const answer = {
          role: name === leader ? ("leader" as const) : ("follower" as const),
          term,
          leader,
          commitIndex: 0,
          lastApplied: 0,
          wallMs: wallMs(node),
          members: {
            voters: ofStanding("voter"),
            learners: ofStanding("learner"),
            isSettled: name === leader,
          },
        };
        clock.setTimer(roundTripMs / 2, () => done({ kind: "answers", status: answer }));
      }
    });
  }

  function ofStanding(standing: Standing): NodeName[] {
    return names.filter((name) => nodeOf(name).standing === standing);
  }

  function runOrder(name: NodeName, order: string, done: Done): void {
    call(`${order} ${name}`, done, () => undefined);
  }

  /** The leader runs the admin command, and all nodes learn the result immediately. */
  function order(to: NodeName, command: AdminCommand, done: Parameters<SendOrder>[2]): void {
    const { order: what, node: name } = command;
    const node = nodeOf(name);
    if (to !== leader || !isAwake(to)) {
      clock.setTimer(callMs, () => done({ kind: "refused", reason: "not-leader" }));
      return;
    }
    const carryOut = (): void => {
      if (what !== "transfer") node.standing = standings[what];
      else if (isAwake(name)) [leader, term] = [name, term + 1];
    };
    const answer = (error: Error | null): void =>
      done(error === null ? { kind: "done" } : { kind: "refused", reason: error.message });
    call(wordsOf(command), answer, carryOut);
  }

  function wallMs({ clock: setting, clockSinceNs }: Node): number {
    const passedMs = (clock.now() - clockSinceNs) / 1e6;
    return Math.round(clock.wallMs() + setting.offsetMs + (setting.rate - 1) * passedMs);
  }

  return cluster;
}

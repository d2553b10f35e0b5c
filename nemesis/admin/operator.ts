import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { majoritySize } from "../../cluster/interfaces/topology.ts";
import { Deadline } from "../../cluster/interfaces/utilities/deadline.ts";
import { poll, type Routine, resultOf, sleep } from "../actor/interpreter.ts";
import { type Effect, marked } from "../effect.ts";
import { areHealed } from "../verdict/survivable.ts";
import { listsOf, type Means, recentNs } from "./member-move.ts";

/** The next removal follows after this long, even if the previous command still hangs. */
const impatienceMs = 700;
/** Each list of members starts a process in a node. */
const askAgainMs = 1000;

/**
 * Removes members as a hurried operator does: without waiting for the outcome, and without undoing anything. Any such
 * command may take effect later, so only the members' own lists say who has left.
 */
export class Operator {
  readonly #means: Means;
  /** The nodes whose `leave` or `join` was not confirmed. It may still take effect. */
  readonly doubted: Set<NodeName> = new Set();
  readonly #time = { nowMs: () => this.#means.clock.now() / 1e6 };
  #hasListed = false;
  #isAsking = false;
  #runningCount = 0;
  /** When the latest command ended. */
  #endedNs = 0;
  /** Whether the load is over, so that no write will come, and no node will be erased. */
  #isEnding = false;
  /** Whether the last attempt to learn the members is over. */
  hasSettled = false;

  constructor(means: Means) {
    this.#means = means;
  }

  /** Runs `leave` on `via` for each node in turn. `onEnd` gets each command's outcome. */
  *remove(
    nodes: readonly NodeName[],
    via: NodeName,
    onEnd: (node: NodeName, error: Error | null) => void,
  ): Routine {
    const { members, roster, clock, effects } = this.#means;
    // After an earlier removal, the node may already have a majority.
    const wasKnown = !roster.isInDoubt;
    for (const node of nodes) {
      // A list that never names a node would confirm its removal, and a member would lose its data.
      const problem = this.#hasListed ? null : yield* this.learn(node);
      if (problem !== null) return onEnd(node, new Error(problem));
      // A command that hangs may succeed after the heal, and so might the next one.
      const isHarmless = wasKnown && this.#runningCount === 0 && this.isCutOff(via, effects());
      if (this.spareCount(via) <= 0 && !isHarmless) return;
      this.doubted.add(node);
      this.#runningCount += 1;
      members.allowExit(node, true);
      roster.doubt(true);
      members.run("leave", { node, outside: [...roster.outside] }, via, (error) => {
        this.#runningCount -= 1;
        this.#endedNs = clock.now();
        onEnd(node, error);
      });
      yield* poll(
        this.#time,
        () => this.#runningCount === 0,
        this.#time.nowMs() + impatienceMs,
        20,
      );
    }
  }

  /** How many more members this node's role can spare, if every open removal succeeds. */
  spareCount(node: NodeName): number {
    const { roster } = this.#means;
    const isLeaving = (one: NodeName): boolean => roster.isInDoubt && this.doubted.has(one);
    const staying = roster.membersLike([node]).filter((one) => !isLeaving(one));
    return staying.length - roster.leastLike(node);
  }

  /** Whether the node reaches no majority even after one removal. A correct system then keeps its members, whatever that node is told. */
  isCutOff(node: NodeName, effects: readonly Effect[]): boolean {
    const { roster } = this.#means;
    const peers = roster.membersLike([node]);
    const lost = marked(effects, "cut").flatMap(({ from, to }) => (from === node ? to : []));
    const group = roster.topology().groups.find(({ nodes }) => nodes.includes(node));
    const reached = peers.filter((peer) => !lost.includes(peer));
    return group?.quorum === "majority" && reached.length < majoritySize(peers.length - 1);
  }

  /** Whether the lists have confirmed that the node is outside. */
  hasLeft(node: NodeName): boolean {
    return this.#means.roster.outside.has(node) && !this.doubted.has(node);
  }

  /** Updates the roster for this node's role. Returns why the members are unknown, or null. */
  *learn(node: NodeName): Routine<string | null> {
    const { roster, control, members, hasWrittenSince } = this.#means;
    const endedNs = this.#endedNs;
    // A later write has either committed the change or overruled it.
    const isOpen = (): boolean =>
      this.#runningCount > 0 ||
      endedNs !== this.#endedNs ||
      !(this.#isEnding || hasWrittenSince(endedNs));
    if (isOpen()) return "no write has succeeded since the latest change";
    if (this.#isAsking) return "the members' lists did not agree yet";
    this.#isAsking = true;
    const before = roster.membersLike([node]);
    const [error, lists] = yield* listsOf(this.#means, node, before);
    const agreed = agreedList(before, lists, this.doubted);
    if (agreed === undefined) yield* sleep(askAgainMs);
    this.#isAsking = false;
    if (agreed === undefined || isOpen())
      return error?.message ?? "the members' lists disagree, or differ from the known members";
    this.#hasListed = true;
    roster.doubt(false);
    for (const gone of before.filter((one) => !agreed.includes(one))) {
      this.doubted.delete(gone);
      roster.set(gone, "outside");
      if (members.planOf(gone)?.joinCommand)
        yield* resultOf((done) => control.kill(gone, () => done()));
    }
    return null;
  }

  /** Learns the members once more after the load. If they stay unknown, the roster stays in doubt. */
  *settle(): Routine {
    const { roster, clock, effects, recoveryMs, hasWrittenSince, isGivenUp } = this.#means;
    this.#isEnding = true;
    const isHealed = (): boolean => isGivenUp() || areHealed(effects());
    const isFinal = isHealed() && hasWrittenSince(Math.max(this.#endedNs, clock.now() - recentNs));
    const open = [...new Map([...this.doubted].map((one) => [roster.peersOf(one), one])).values()];
    if (open.length > 0) yield* poll(this.#time, isHealed);
    const deadline = new Deadline(clock, recoveryMs);
    while (open[0] !== undefined && !deadline.isDue() && !isGivenUp()) {
      if ((yield* this.learn(open[0])) === null) open.shift();
      else yield* sleep(100);
    }
    const isKnown = open.length === 0;
    // Nothing is required of a node that may yet leave.
    for (const node of isKnown && isFinal ? [] : this.doubted) roster.set(node, "outside");
    roster.doubt(!isKnown);
    this.hasSettled = true;
  }
}

/**
 * The list that a majority of its own nodes reports, and that none of them contradicts. A node that has removed most others by
 * itself agrees with itself too, so the list must keep at least half of the earlier members.
 */
function agreedList(
  before: readonly NodeName[],
  lists: ReadonlyMap<NodeName, readonly NodeName[]>,
  doubted: ReadonlySet<NodeName>,
): readonly NodeName[] | undefined {
  const agreed = [...lists.values()].filter((list) => {
    const own = list.flatMap((node) => (lists.has(node) ? String(lists.get(node)) : []));
    const gone = before.filter((node) => !list.includes(node));
    return (
      own.length >= majoritySize(list.length) &&
      own.every((one) => one === String(list)) &&
      gone.length < majoritySize(before.length) &&
      gone.every((node) => doubted.has(node)) &&
      list.every((node) => before.includes(node))
    );
  });
  return new Set(agreed.map(String)).size === 1 ? agreed[0] : undefined;
}

import { messageOf } from "porcupine-ts/internal";
import { BrokenCommand } from "../../cluster/interfaces/members.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { Interpreter, type Routine } from "../actor/interpreter.ts";
import type { Fault, Instance } from "../fault.ts";
import { drawEntry } from "../targets/draw-words.ts";
import { drawNodes } from "../targets/select-nodes.ts";
import { type Means, MemberMove } from "./member-move.ts";
import type { Operator } from "./operator.ts";

// With `via`, that member runs the system file's `join` or `leave` command, even if it is cut off. The roster tracks who is a
// member. It is in doubt, and a node is doubted, until the output of the `members` command confirms the outcome.

/** More removals of unknown outcome would only repeat the same commands. */
const openMax = 3;

type Methods = Pick<Fault, "resolve" | "inject" | "heal" | "judge">;
type Change = {
  readonly outcomes: string[];
  /** The nodes whose `leave` exited with code 0. */
  readonly accepted: NodeName[];

  join?: MemberMove | undefined;
  problem: string | null;
  broken?: Error;
};

/** The `membership` fault with `via`. Its heal restores nothing: it completes a join, or learns which removals took effect. */
export function hurriedChanges(means: Means, operator: Operator): Methods {
  const { clock, roster } = means;
  const interpreter = new Interpreter(clock);
  /** By the instance's detail, which a probe gets unchanged. */
  const changes = new WeakMap<object, Change>();

  function changeOf(detail: object): Change {
    const change = changes.get(detail) ?? { outcomes: [], accepted: [], problem: null };
    changes.set(detail, change);
    return change;
  }

  function* inject({ targets, detail }: Instance): Routine {
    const change = changeOf(detail);
    const [via, [node = ""]] = [String(detail["via"]), targets];
    const inside = targets.filter((one) => !roster.outside.has(one));
    if (roster.isMoving) change.outcomes.push("another node was joining");
    else if (detail["as"] === "removed")
      yield* operator.remove(inside, via, (one, error) => {
        if (error === null) change.accepted.push(one);
        if (error instanceof BrokenCommand) change.broken = error;
        change.outcomes.push(error?.message ?? `${via} accepted leave ${one}`);
      });
    else {
      // The join erases the node's data.
      const problem = yield* operator.learn(node);
      if (problem === null && !roster.isChanging && roster.outside.has(node))
        change.join = new MemberMove(means, "join", node, via);
      else change.outcomes.push(problem ?? `${node} could not join now`);
      if (change.join) yield* complete(change, node);
    }
  }

  /** Sets `problem` unless the change is complete. */
  function* complete(change: Change, node: NodeName): Routine {
    const { join } = change;
    change.problem = null;
    try {
      if (join && !join.isRefused && roster.outside.has(node)) {
        yield* join.attempt();
        // A join that was given up may still take effect.
        operator.doubted[join.isRefused ? "add" : "delete"](node);
        if (join.isRefused) roster.doubt(true);
      }
      if (roster.isInDoubt && !operator.hasSettled) change.problem = yield* operator.learn(node);
    } catch (error) {
      if (error instanceof BrokenCommand) change.broken = error;
      if (join?.hasBegun) change.problem = `${join}: ${messageOf(error)}`;
      else change.join = undefined;
    }
  }

  return {
    resolve: (...draw) => drawChange(means, operator, ...draw),
    inject: (_context, instance, done) =>
      interpreter.spawn(inject(instance), () => done(changeOf(instance.detail).broken ?? null)),
    heal(_context, { targets: [node = ""], detail }, done) {
      const change = changeOf(detail);
      interpreter.spawn(complete(change, node), () =>
        done(change.problem === null ? null : new Error(change.problem)),
      );
    },
    judge({ targets, detail }) {
      const change = changeOf(detail);
      const isAdded = detail["as"] === "added";
      // Another change may have moved the same node.
      const own = change.join?.isRefused === false ? targets : change.accepted;
      const moved = own.filter((node) =>
        isAdded ? !roster.outside.has(node) : operator.hasLeft(node),
      );
      const proof = moved.map(
        (node) => `\`members\` confirmed ${isAdded ? "join" : "leave"} ${node}`,
      );
      if (change.join?.isRefused) proof.push(`\`members\` never listed ${targets[0]}`);
      const unknown = operator.hasSettled && roster.isInDoubt ? "the members stayed unknown" : [];
      return {
        effective: moved.length > 0 || null,
        leavesTrace: true,
        healed: change.problem === null,
        evidence: () => [...change.outcomes, ...proof, change.problem ?? unknown].flat().join("; "),
      };
    },
  };
}

function drawChange(
  { members, roster }: Means,
  operator: Operator,
  ...[view, parameters, rng]: Parameters<Fault["resolve"]>
): Instance | string {
  const open = view.effects.filter(({ joined }) => joined);
  if (open.length >= openMax || open.some(({ away, joined = [] }) => away ?? joined.length > 0))
    return "another membership change was in progress";
  const able = (node: NodeName) => (members.planOf(node)?.members ? null : "has no `members`");
  const senders = drawNodes(parameters["via"], view, rng, able);
  if (typeof senders === "string") return senders;
  const via = rng.pick(senders);
  const peers = roster.membersLike([via]);
  const outside = roster.peersOf(via).filter((node) => !peers.includes(node));
  const isCutOff = !roster.isInDoubt && operator.isCutOff(via, view.effects);
  const room = isCutOff ? peers.length : operator.spareCount(via);
  const isGrowing = room <= 0 || (room < peers.length && outside.length > 0 && rng.chance(1, 2));
  const as = String(drawEntry(parameters["as"] ?? (isGrowing ? "added" : "removed"), rng));
  if (as === "added") {
    if (outside.length === 0 || roster.isChanging)
      return "no node is known to be outside the cluster";
    const targets = [rng.pick(outside)];
    return { targets, detail: { as, via }, effect: { joined: targets } };
  }
  if (as !== "removed") return `\`via\` cannot be combined with \`as: ${as}\``;
  if (room <= 0) return "fewer members would remain than the system `needs`";
  const whyNot = (node: NodeName) =>
    node !== via && peers.includes(node) ? null : `is no peer of ${via}`;
  const drawn = drawNodes(parameters["nodes"], view, rng, whyNot, "all");
  if (typeof drawn === "string") return drawn;
  return {
    targets: rng.shuffle(drawn).slice(0, room),
    detail: { as, via },
    effect: { joined: [] },
  };
}

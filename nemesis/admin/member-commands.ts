import { messageOf } from "porcupine-ts/internal";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { Interpreter, type Routine, sleep } from "../actor/interpreter.ts";
import type { Effect } from "../effect.ts";
import type { Fault, Instance, Observation } from "../fault.ts";
import { fault as membership } from "../faults/membership.ts";
import { drawEntry } from "../targets/draw-words.ts";
import { drawNodes, whyAsleep } from "../targets/select-nodes.ts";
import { hurriedChanges } from "./hurried-changes.ts";
import { type Means, MemberMove } from "./member-move.ts";
import type { Operator } from "./operator.ts";

// A move is one `join` or `leave` command for one node. A spare is a node that starts outside the cluster. The roster tracks
// who is a member. An entry with `via` is not undone at its heal, and goes to `hurriedChanges`.

/** After this long, the heal completes the change. A script may have to heal another fault first. */
const patienceMs = 20_000;
const pauseMs = 500;
const inProgress = "another membership change was in progress";

/** The first half of the moves makes the change, and the second half restores the original members. */
type Change = { readonly moves: readonly MemberMove[]; doneCount: number; problem: string };

/** The `membership` fault of one run of a system file with `join` and `leave`. */
export function membershipByCommands(means: Means, operator: Operator): Fault {
  const [undone, hurried] = [undoneChanges(means, operator), hurriedChanges(means, operator)];
  const methodsOf = ({ via }: Observation) => (via === undefined ? undone : hurried);
  return {
    ...undone,
    resolve: (view, parameters, rng) => methodsOf(parameters).resolve(view, parameters, rng),
    inject: (context, one, done) => methodsOf(one.detail).inject(context, one, done),
    heal: (context, one, done) => methodsOf(one.detail).heal(context, one, done),
    judge: (one, looks) => methodsOf(one.detail).judge(one, looks),
  };
}

/** Makes one change at a time, and restores the original members at its heal. */
function undoneChanges(means: Means, operator: Operator): Fault {
  const { clock, control, members, roster } = means;
  const interpreter = new Interpreter(clock);
  /** By the instance's detail, which a probe gets unchanged. */
  const changes = new WeakMap<object, Change>();
  let current: Change | undefined;
  for (const spare of roster.outside) {
    // The spare is not running. The kill claims it, so that no other fault's heal starts it.
    if (members.planOf(spare)?.joinCommand) control.kill(spare, () => undefined);
  }

  /** Returns whether the first `count` moves are complete. */
  function* advance(change: Change, count: number): Routine<boolean> {
    if (current === undefined || isRestored(current)) current = change;
    if (current !== change) return false;
    for (const move of change.moves.slice(change.doneCount, count)) {
      try {
        yield* move.attempt();
      } catch (error) {
        change.problem = `${move}: ${messageOf(error)}`;
        return false;
      }
      if (move.isRefused) operator.doubted.add(move.node);
      change.doneCount += 1;
    }
    return true;
  }

  function* inject({ detail, effect }: Instance): Routine {
    const change = { moves: movesOf(means, effect), doneCount: 0, problem: inProgress };
    changes.set(detail, change);
    const untilNs = clock.now() + patienceMs * (clock.timeoutScale ?? 1) * 1e6;
    while (!(yield* advance(change, change.moves.length / 2)) && clock.now() < untilNs)
      yield* sleep(pauseMs);
    if (current === change && !hasBegun(change)) current = undefined;
  }

  return {
    ...membership,
    resolve: (...draw) => drawChange(means, ...draw),
    effectOf,
    fit: (instance) => whyImpossible(means, instance) ?? instance,
    inject: (_context, instance, done) => interpreter.spawn(inject(instance), done),
    heal(_context, { detail }, done) {
      const change = changes.get(detail);
      if (change === undefined || !hasBegun(change)) return done(null);
      interpreter.spawn(advance(change, Infinity), () =>
        done(isRestored(change) ? null : new Error(change.problem)),
      );
    },
    probe: (_context, _instance, done) => done(null, {}),
    judge({ targets, detail }) {
      const change = changes.get(detail) ?? { moves: [], doneCount: 0, problem: "" };
      const isVerified = targets.every((node) => members.planOf(node)?.members);
      const forth = change.moves.slice(0, change.moves.length / 2);
      const isChanged =
        hasBegun(change) && change.doneCount >= forth.length && forth.some((one) => !one.isRefused);
      return {
        effective: (isChanged && isVerified) || null,
        ...(forth.length > 0 &&
          forth.every((one) => one.isRefused && one.hasBegun) && {
            excluded: `the system refused ${change.problem}`,
          }),
        leavesTrace: true,
        healed: !hasBegun(change) || isRestored(change),
        evidence: () => describe(change, isVerified),
      };
    },
  };
}

function hasBegun({ moves }: Change): boolean {
  return moves.some((move) => move.hasBegun);
}

function isRestored({ moves, doneCount }: Change): boolean {
  return doneCount === moves.length;
}

/** A node leaves before its replacement joins, because a new member raises the quorum before it can vote. */
function movesOf(means: Means, { away = [], joined = [] }: Effect): MemberMove[] {
  const leave = (node: NodeName) => new MemberMove(means, "leave", node);
  const join = (node: NodeName) => new MemberMove(means, "join", node);
  return [...away.map(leave), ...joined.map(join), ...joined.map(leave), ...away.map(join)];
}

function effectOf({ targets, detail }: Omit<Instance, "effect">): Effect {
  if (detail["via"] !== undefined) return { joined: detail["as"] === "added" ? targets : [] };
  if (detail["as"] === "added") return { away: [], joined: targets };
  return { away: targets, joined: (detail["spares"] ?? []) as NodeName[] };
}

function drawChange(
  { members, roster }: Means,
  ...[view, parameters, rng]: Parameters<Fault["resolve"]>
): Instance | string {
  if (view.effects.some(({ joined }) => joined !== undefined)) return inProgress;
  const { spares: all = [] } = view.topology;
  const needsSpare = parameters["as"] === "added" || parameters["as"] === "replaced";
  const whyNot = (node: NodeName) => {
    if (!members.planOf(node)) return "has no `join` and `leave`";
    const hasSpare = roster.peersOf(node).some((peer) => all.includes(peer));
    return needsSpare && !hasSpare ? "has no `spares`" : whyAsleep(view)(node);
  };
  const among = parameters["as"] === "added" ? { ...view, nodes: roster.nodes } : view;
  const drawn = drawNodes(parameters["nodes"], among, rng, whyNot);
  if (typeof drawn === "string") return drawn;
  const peers = roster.peersOf(rng.pick(drawn));
  const chosen = rng.shuffle(drawn.filter((node) => peers.includes(node)));
  const spares = [...new Set([...chosen, ...peers])].filter((node) => all.includes(node));
  const removed = roster.membersLike(peers).length - roster.leastLike(peers[0] ?? "");
  const added = spares.length;
  const limits: Record<string, number> = { removed, added, replaced: Math.min(removed, added) };
  const possible = Object.keys(limits).filter((word) => Number(limits[word]) > 0);
  const as = String(
    drawEntry(parameters["as"] ?? (possible.length > 0 ? possible : "removed"), rng),
  );
  const count = Math.min(chosen.length, limits[as] ?? 1);
  if (count <= 0 && as !== "removed" && added === 0) return `${chosen[0]} has no \`spares\``;
  if (count <= 0) return "fewer members would remain than the system `needs`";
  const targets = (as === "added" ? spares : chosen).slice(0, count);
  const detail = { as, ...(as === "replaced" && { spares: spares.slice(0, count) }) };
  return { targets, detail, effect: effectOf({ targets, detail }) };
}

/** A script with fixed times may name any nodes. */
function whyImpossible({ members, roster }: Means, { detail, effect }: Instance): string | null {
  const [{ away = [], joined = [] }, { spares = [] }] = [effect, roster.topology()];
  if (detail["as"] === "learner") return "only the built-in Raft has learners";
  if (detail["via"] !== undefined) return null;
  if (!joined.every((node) => spares.includes(node))) return "only a spare can be added";
  const fixed = away.find((node) => spares.includes(node) || !members.planOf(node));
  return fixed === undefined ? null : `${fixed} is a spare, or has no \`join\` and \`leave\``;
}

function describe(change: Change, isVerified: boolean): string {
  const ended = change.moves.slice(0, change.doneCount);
  const done = ended.filter((move) => !move.isRefused).join(", ");
  const proof = isVerified
    ? `\`members\` confirmed ${done}`
    : `${done} exited with code 0, which proves no change. Add \`members\` to the system file`;
  const isIncomplete = !isRestored(change) || ended.some((move) => move.isRefused);
  return [done && proof, isIncomplete && change.problem].filter(Boolean).join("; ");
}

// A site is a participant in two-phase commit: a Raft group that owns a share of the keys. `notifyAgain` relays a message
// through every node. `env.reach` marks a step at which the `crash` fault can kill the node.
import type { NodeEnv } from "../../../interfaces/node-env.ts";
import type { Groups } from "./groups.ts";
import type { Site, ToCoordinator, ToSite } from "./messages.ts";
import type { SiteRules } from "./rules.ts";
import { SiteMachine } from "./site-machine.ts";

/**
 * Starts one replica of a site. As leader, it logs the coordinator's messages and responds when it applies them, so a vote is
 * durable before it is sent. Call the returned function periodically.
 */
export function startParticipant(
  env: NodeEnv,
  groups: Groups,
  site: Site,
  rules: SiteRules,
): () => void {
  const machine = new SiteMachine(site, rules, env.trace);
  const raft = groups.join(site, machine, log);
  /** The messages that are currently being logged. Their duplicates are dropped. */
  const logging = {
    prepare: new Set<number>(),
    commit: new Set<number>(),
    abort: new Set<number>(),
  };
  /** When this leader first saw each transaction prepared, in milliseconds. */
  let doubts = new Map<number, number>();
  /** Outcomes that did not fit into this leader's log. They take the next free places, because they release locks. */
  const postponed = new Map<number, ToSite>();

  function log(message: ToSite): void {
    const ids = logging[message.type];
    const part = machine.partOf(message.id);
    // A transaction that waits for locks cannot vote yet. It votes without another PREPARE when it gets them.
    if (ids.has(message.id) || (message.type === "prepare" && part?.results === null)) return;
    ids.add(message.id);
    if (message.type === "prepare") env.reach("before-prepared");
    const isRepeated = (message.type === "prepare") === (part !== undefined);
    raft.propose(message, (refusal, replies) => {
      ids.delete(message.id);
      for (const reply of replies ?? []) answer(reply, isRepeated);
      if (raft.state()?.role !== "leader") postponed.clear();
      else if (refusal === null) logPostponed();
      else if (message.type !== "prepare") postponed.set(message.id, message);
    });
  }

  function logPostponed(): void {
    const [next] = postponed.values();
    if (next !== undefined && postponed.delete(next.id)) log(next);
  }

  function answer(reply: ToCoordinator, isRepeated: boolean): void {
    env.reach(reply.type === "vote" ? "before-vote" : "before-acknowledge");
    if (isRepeated) groups.notifyAgain("coordinator", reply);
    else groups.notify("coordinator", reply);
    if (reply.type === "vote") env.reach("after-vote");
  }

  return () => {
    const nowMs = env.clock.now() / 1e6;
    const prepared =
      raft.state()?.role === "leader" ? machine.open.filter(({ results }) => results !== null) : [];
    doubts = new Map(prepared.map(({ id }) => [id, doubts.get(id) ?? nowMs]));
    for (const [id, sinceMs] of doubts) {
      const next = rules.inDoubt(nowMs - sinceMs);
      if (next === "ask") groups.notifyAgain("coordinator", { type: "ask", id, site });
      else if (next === "abort") log({ type: "abort", id });
    }
  };
}

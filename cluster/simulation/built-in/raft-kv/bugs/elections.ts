import type {
  Json,
  Network,
  NodeEnv,
  NodeName,
  Server,
  Timer,
} from "../../../../interfaces/node-env.ts";
import type { Bug } from "../../../../interfaces/program.ts";
import { fieldsOf } from "../../body-fields.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Message } from "../../raft/core/messages.ts";
import { notLeader } from "../../responses.ts";
import type { Rules } from "../program.ts";

/** The node persists its term but not its vote (fig. 2, persistent state). */
export const M1: Bug<Rules> = {
  breaks: "votes are never persisted",
  clientMaySee: "a lost write",
  shownBy: "restart a voter between the requests of two candidates in the same term",
  plant: plantRule("raft", "savedHardState", ({ currentTerm }) => ({
    currentTerm,
    votedFor: null,
  })),
};

/** The node persists neither its term nor its vote, so it starts in term 0 regardless of its log. */
export const M2: Bug<Rules> = {
  breaks: "the current term is not persisted",
  clientMaySee: "a lost write",
  shownBy: "kill a majority while one node is isolated, write, then reconnect that node",
  plant: plantRule("raft", "savedHardState", () => ({ currentTerm: 0, votedFor: null })),
};

/**
 * The winner of an election clears its vote, so it could vote again in the term that it leads.
 *
 * A rival's late request is still rejected, because the winner appends a no-op in the step in which it wins. Its log then ends
 * in its own term, and no rival's log does (§5.4.1). Only the invariant check detects this bug.
 */
export const M3: Bug<Rules> = {
  breaks: "a leader votes again in the term that it won",
  clientMaySee: "nothing here; lost writes in other Raft implementations",
  shownBy: "any successful election",
  plant: plantRule("raft", "voteUnder", (raft, leader) =>
    leader === raft.id ? null : raft.votedFor,
  ),
};

/** Grants a vote to any candidate, however old its log is (§5.4.1). */
export const M5: Bug<Rules> = {
  breaks: "voters do not check that the candidate's log is up to date",
  clientMaySee: "a lost write",
  shownBy: "isolate a node, write, and let the node start an election when it reconnects",
  plant: plantRule("raft", "isUpToDate", () => true),
};

/** Accepts AppendEntries from a deposed leader. */
export const M11: Bug<Rules> = {
  breaks: "a follower accepts AppendEntries from an earlier term",
  clientMaySee: "an acknowledged write replaced by a failed or unknown write",
  shownBy: "pause or isolate a leader that has clients, write to the new leader, then heal",
  plant: plantRule("raft", "isDeposed", () => false),
};

/** A node without a leader starts an election immediately, and the other nodes let it depose their leader (§9.6). */
export const M48: Bug<Rules> = {
  breaks: "pre-vote and leader stickiness are disabled",
  clientMaySee: "an outage in a one-way partition, or a stale lease read",
  shownBy: "let one node send messages but receive none",
  plant: plantRule("raft", "consentRound", (_, order) => order?.round ?? Number.MAX_SAFE_INTEGER),
};

const answerWithinMs = 300;

/** Sends requests one at a time. Each waits until the previous peer has responded or the wait has timed out. */
function sendOneByOne({ network, clock }: NodeEnv): Network {
  const queue: { readonly to: NodeName; readonly frame: Json }[] = [];
  let asked: NodeName | null = null;
  let timer: Timer | null = null;

  function goOn(): void {
    timer?.cancel();
    const next = queue.shift();
    asked = next?.to ?? null;
    if (next === undefined) return;
    timer = clock.setTimer(answerWithinMs, goOn);
    network.send(next.to, next.frame);
  }

  return {
    send: (to, frame) => {
      if ((frame as Message).type.endsWith("Reply")) return network.send(to, frame);
      queue.push({ to, frame });
      if (asked === null) goOn();
    },
    onFrame: (handler) =>
      network.onFrame((from, frame) => {
        handler(from, frame);
        if (from === asked) goOn();
      }),
  };
}

/** A single thread sends requests to peers and waits for each response, so a dead peer delays the others. */
export const M50: Bug<Rules> = {
  breaks: "each request to a peer blocks until the previous request finishes",
  clientMaySee: "an outage while one node is down",
  shownBy: "kill or isolate one node for longer than the recovery limit",
  wrap: (env) => ({ ...env, network: sendOneByOne(env) }),
};

/** A node obeys a request to take over leadership, however old the request is (§3.10). */
export const M51: Bug<Rules> = {
  breaks: "a node obeys TimeoutNow after the leadership transfer was aborted",
  clientMaySee: "an unnecessary election, or a stale lease read",
  shownBy: "delay TimeoutNow until the transfer is aborted",
  guided:
    "TimeoutNow must be delayed beyond the end of its transfer, and the lease holder must not learn that it was deposed",
  plant: plantRule("raft", "isHandingOver", () => true),
};

function withFirstLeader(server: Server): Server["serve"] {
  let first: NodeName | null = null;
  return (handler) =>
    server.serve((request, respond) =>
      handler(request, (response) => {
        if (response.status !== notLeader().status) return respond(response);
        first ??= fieldsOf(response.body)["leader"] as NodeName | null;
        respond(notLeader(first));
      }),
    );
}

/** Two nodes can end up redirecting their clients to each other, while the other nodes serve theirs. */
export const M53: Bug<Rules> = {
  breaks: "a follower redirects clients to the first leader that it knew, until it restarts",
  clientMaySee: "nodes that never serve a request again",
  shownBy: "change the leader twice without a restart",
  guided: "two nodes must name each other, and a client must start at one of them",
  wrap: (env) => ({ ...env, server: { serve: withFirstLeader(env.server) } }),
};

/** A candidate that receives a message from the leader of its term changes its vote to that leader. */
export const S4: Bug<Rules> = {
  breaks: "a node changes its vote within a term",
  clientMaySee: "nothing, because the first candidate has already given up",
  shownBy: "two candidates in the same term",
  plant: plantRule("raft", "voteUnder", (raft, leader) =>
    raft.votedFor === raft.id ? leader : raft.votedFor,
  ),
};

import type { Json, Network, NodeEnv, NodeName, Timer } from "../../../interfaces/node-env.ts";
import type { Bug } from "../../../interfaces/program.ts";
import type { Message } from "../../../raft/core/messages.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";

/** The node persists its term but not its vote (fig. 2, persistent state). */
export const M1: Bug<Rules> = {
  breaks: "a vote is not on disk when the reply leaves, nor later",
  clientMaySee: "an acknowledged write is lost: two leaders of one term commit different entries",
  shownBy: "two candidates of one term, and a voter that is killed and back between their requests",
  plant: plantRule("raft", "savedHardState", ({ currentTerm }) => ({
    currentTerm,
    votedFor: null,
  })),
};

/** The node persists neither its term nor its vote, so it starts in term 0 regardless of its log. */
export const M2: Bug<Rules> = {
  breaks: "the current term is not on disk",
  clientMaySee:
    "an acknowledged write is lost: a term is led twice, or a later entry has an earlier term",
  shownBy: "kill a majority while one node stays cut off, write, then join it again",
  plant: plantRule("raft", "savedHardState", () => ({ currentTerm: 0, votedFor: null })),
};

/**
 * The winner of an election clears its vote, so it could vote again in the term that it leads.
 *
 * A rival's late request is still rejected, because the winner appends a no-op in the step in which it wins. Its log then ends
 * in its own term, and no rival's log does (§5.4.1). Only the invariant check detects this bug.
 */
export const M3: Bug<Rules> = {
  breaks: "a leader votes again in the term that it has won",
  clientMaySee: "nothing here; elsewhere two leaders of one term, and lost writes",
  shownBy: "any election that is won",
  plant: plantRule("raft", "voteUnder", (raft, leader) =>
    leader === raft.id ? null : raft.votedFor,
  ),
};

/** Grants a vote to any candidate, however old its log is (§5.4.1). */
export const M5: Bug<Rules> = {
  breaks: "a vote does not ask whether the candidate's log is up to date",
  clientMaySee: "an acknowledged write is lost",
  shownBy: "isolate a node, write, and let it run for leader when it is back",
  plant: plantRule("raft", "isUpToDate", () => true),
};

/** Accepts AppendEntries from a deposed leader. */
export const M11: Bug<Rules> = {
  breaks: "an AppendEntries of an earlier term is accepted",
  clientMaySee: "an acknowledged write is overwritten by one that failed or is unknown",
  shownBy: "pause or isolate the leader with clients at it, write elsewhere, and bring it back",
  plant: plantRule("raft", "isDeposed", () => false),
};

/** A node without a leader starts an election immediately, and the other nodes let it depose their leader (§9.6). */
export const M48: Bug<Rules> = {
  breaks: "no pre-vote, and no loyalty to a leader that is heard",
  clientMaySee:
    "few answers while one node is cut off from the others in one direction; with leases a stale read",
  shownBy: "a node that hears nobody, and whom everybody hears",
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
  breaks: "a request to a peer waits until the one before it is answered or given up",
  clientMaySee: "no answers for as long as one node is down",
  shownBy: "kill or cut off one node for longer than the recovery bound",
  wrap: (env) => ({ ...env, network: sendOneByOne(env) }),
};

/** A node obeys a request to take over leadership, however old the request is (§3.10). */
export const M51: Bug<Rules> = {
  breaks: "TimeoutNow is honoured after its transfer was given up",
  clientMaySee: "a needless election; with lease reads a stale read",
  shownBy: "a transfer whose order is held up until it was given up",
  guided:
    "it takes an order that is held up for longer than its transfer lasts, and then a leader with a lease that does not hear that it was deposed",
  plant: plantRule("raft", "isHandingOver", () => true),
};

/** A candidate that receives a message from the leader of its term changes its vote to that leader. */
export const S4: Bug<Rules> = {
  breaks: "a vote changes within its term",
  clientMaySee: "nothing by itself: the vote that moves was cast for a candidate that has given up",
  shownBy: "two candidates of one term",
  plant: plantRule("raft", "voteUnder", (raft, leader) =>
    raft.votedFor === raft.id ? leader : raft.votedFor,
  ),
};

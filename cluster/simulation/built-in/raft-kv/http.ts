/**
 * The client API is `GET|PUT /kv/KEY`, `POST /kv/KEY/append` and `GET /status`. The admin API is `POST /transfer` and `POST
 * /members`.
 *
 * A client must distinguish two errors. 421 `not-leader` means that nothing was appended. 503 `outcome-unknown` means that the
 * node lost leadership after it appended the command, which may still take effect.
 */
import type { Json, NodeEnv, NodeName, Request, Response } from "../../../interfaces/node-env.ts";
import { fieldsOf } from "../body-fields.ts";
import type { MemberChange, Refusal } from "../raft/core/inputs-and-effects.ts";
import type { Raft } from "../raft/core/raft-state.ts";
import type { RaftNode } from "../raft/raft-node.ts";
import { badRequest, notLeader, outcomeUnknown, starting } from "../responses.ts";
import type { Reply } from "../versioned-store/machine-rules.ts";
import type { Command, KvMachine } from "../versioned-store/state-machine.ts";
import {
  answerGet,
  answerReply,
  parseStoreCall,
  type StoreCall,
} from "../versioned-store/store-requests.ts";

type Respond = (response: Response) => void;

export function createHandler(
  env: NodeEnv,
  node: RaftNode<Reply>,
  machine: KvMachine,
): (request: Request, respond: Respond) => void {
  function refuse(refusal: Refusal): Response {
    if (refusal === "outcome-unknown") return outcomeUnknown;
    if (refusal !== "not-leader") return { status: 409, body: { error: refusal } };
    return notLeader(node.state()?.leader);
  }

  function confirm(refusal: Refusal | null): Response {
    return refusal === null ? { status: 200, body: {} } : refuse(refusal);
  }

  function get(key: string, respond: Respond): void {
    node.read((refusal) =>
      respond(refusal === null ? answerGet(machine.get(key)) : refuse(refusal)),
    );
  }

  function execute(command: Command, respond: Respond): void {
    node.propose(command, (refusal, reply) => {
      if (refusal !== null) respond(refuse(refusal));
      else if (reply !== null) respond(answerReply(reply));
    });
  }

  return (request, respond) => {
    const call = parseRequest(request);
    switch (call.f) {
      case "get":
        return get(call.key, respond);
      case "put":
      case "append":
        return execute(call, respond);
      case "transfer":
        return node.transfer(call.to, (refusal) => respond(confirm(refusal)));
      case "members":
        return node.changeMembers(call, (refusal) => respond(confirm(refusal)));
      case "status":
        return respond(status(env, node));
      case "bad":
        return respond(badRequest(call.expected));
    }
  };
}

function status(env: NodeEnv, node: RaftNode<Reply>): Response {
  const raft = node.state();
  if (raft === null) return starting;
  const { log, configuration } = raft;
  return {
    status: 200,
    body: {
      role: raft.role,
      term: raft.currentTerm,
      leader: raft.leader,
      commitIndex: raft.commitIndex,
      lastApplied: raft.lastApplied,
      wallMs: env.clock.wallMs(),
      firstLogIndex: log.snapshotIndex + 1,
      lastLogIndex: log.lastIndex,
      snapshotIndex: log.snapshotIndex,
      voters: configuration.members.voters,
      learners: configuration.members.learners,
      settled: isSettled(raft),
    },
  };
}

/** Whether the configuration and an entry of the leader's own term are committed, which voids leftovers of old terms. */
function isSettled({ role, configuration, commitIndex, log, currentTerm }: Raft): boolean {
  const isCommitted = configuration.index <= commitIndex;
  return role === "leader" && isCommitted && log.termAt(commitIndex) === currentTerm;
}

type Call =
  | StoreCall
  | { readonly f: "status" }
  | { readonly f: "transfer"; readonly to: NodeName }
  | ({ readonly f: "members" } & MemberChange);

const expected =
  "GET or PUT /kv/KEY, POST /kv/KEY/append, the key percent-encoded, GET /status, POST /transfer or /members";

/** Never throws. An invalid request becomes `bad`, with a description of what was expected. */
function parseRequest(request: Request): Call {
  const { method, path, body } = request;
  if (method === "GET" && path === "/status") return { f: "status" };
  if (method === "POST" && path === "/transfer") return parseTransfer(body);
  if (method === "POST" && path === "/members") return parseChange(body);
  return parseStoreCall(request) ?? { f: "bad", expected };
}

function parseTransfer(body: Json | undefined): Call {
  const { to } = fieldsOf(body);
  if (typeof to === "string") return { f: "transfer", to };
  return { f: "bad", expected: '{"to":node}' };
}

function parseChange(body: Json | undefined): Call {
  const fields = Object.entries(fieldsOf(body));
  const [change, node] = fields.length === 1 ? (fields[0] ?? []) : [];
  const isKnown = change === "add" || change === "promote" || change === "remove";
  if (isKnown && typeof node === "string") return { f: "members", change, node };
  return { f: "bad", expected: '{"add":node}, {"promote":node} or {"remove":node}' };
}

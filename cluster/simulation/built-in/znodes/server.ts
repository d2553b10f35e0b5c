// As in ZooKeeper, an xid numbers the calls of a client, and a zxid is a position in the order of all writes.
import type { Json, NodeEnv, Response } from "../../../interfaces/node-env.ts";
import type { NodeConfig } from "../../../interfaces/program.ts";
import { raftOptionsDefault } from "../raft/core/raft-options.ts";
import type { RaftRules } from "../raft/core/raft-state.ts";
import { type RaftNode, startRaftNode } from "../raft/raft-node.ts";
import { notLeader, outcomeUnknown } from "../responses.ts";
import { type Call, type Command, localReads, type Result } from "./api.ts";
import type { ServerRules, TreeRules } from "./rules.ts";
import { Tree } from "./tree.ts";
import { Watches } from "./watches.ts";

/** The program's replaceable rules, grouped by component. */
export type Rules = {
  readonly raft: RaftRules;
  readonly tree: TreeRules;
  readonly server: ServerRules;
};

type ToLeader =
  | { readonly type: "forward"; readonly call: Omit<Command, "term"> }
  | { readonly type: "heard"; readonly sessions: readonly [session: string, xid: number][] };

type Waiting = {
  readonly call: Call;
  readonly respond: (response: Response) => void;
  ticks: number;
};

const tickMs = 200;
/** A session expires after this many ticks without a request. */
const sessionTicks = 8;
/** A forwarded call that is not applied within this many ticks gets the response `outcome-unknown`. */
const waitTicks = 10;

/** One server. It serves reads from its own tree, and responds to a write when it applies the write from the log. */
export class Server {
  readonly raft: RaftNode<null>;
  readonly #env: NodeEnv;
  readonly #rules: ServerRules;
  readonly #tree: Tree;
  readonly #watches: Watches;
  /** Keyed by session. */
  readonly #waiting = new Map<string, Waiting>();
  /** The sessions that sent this server a request since the last tick, with the request's xid. */
  readonly #heard = new Map<string, number>();
  /** On the leader: for each session, the number of ticks since any server received a request from it. */
  readonly #silences = new Map<string, number>();
  /** On the leader: the xid that last renewed each session. Otherwise, repeats of an old message would keep a session alive. */
  readonly #renewedBy = new Map<string, number>();
  /** On the leader: the sessions that have timed out, and whose expiry is not yet in the log. */
  readonly #overdue = new Set<string>();

  constructor(env: NodeEnv, { nodes, options }: NodeConfig, rules: Rules) {
    this.#env = env;
    this.#rules = rules.server;
    this.#watches = new Watches(rules.server);
    this.#tree = new Tree(rules.tree, {
      onChange: (key, type) => this.#watches.fire(key, type),
      onResult: (command, result) => this.#onResult(command, result),
      onRestore: () => {
        this.#watches.onRestore();
        // The snapshot may contain the effects of the waiting calls.
        for (const waiting of this.#waiting.values()) this.#giveUp(waiting);
      },
    });
    const onFrame: NodeEnv["network"]["onFrame"] = (toRaft) =>
      env.network.onFrame((from, frame) => {
        const { type } = frame as ToLeader;
        if (type === "forward" || type === "heard") this.#lead(frame as ToLeader);
        else toRaft(from, frame);
      });
    this.raft = startRaftNode(
      { ...env, network: { ...env.network, onFrame } },
      {
        nodes,
        rules: rules.raft,
        options: { ...raftOptionsDefault, ...options },
        machine: this.#tree,
        trace: "plain",
      },
    );
    this.#tick();
  }

  serve(call: Call, respond: Waiting["respond"]): void {
    const { f, key, session, seen } = call;
    const state = this.raft.state();
    const waiting = { call, respond, ticks: 0 };
    if (state?.leader == null || !this.#rules.mayServe(this.#tree.zxid, seen)) {
      respond(notLeader());
    } else if (f !== "open" && !this.#tree.sessions.has(session)) {
      this.#answer(waiting, { error: "expired" });
    } else if (localReads.includes(f) || (f === "sync-get" && !this.#rules.logsSync(state.role))) {
      this.#answer(waiting, this.#tree.read(key));
    } else {
      this.#waiting.set(session, waiting);
      this.#tellLeader({ type: "forward", call });
    }
    this.#heard.set(session, Math.max(call.xid, this.#heard.get(session) ?? 0));
  }

  #onResult({ f, session, xid }: Command, result: Result): void {
    if (f === "expire") {
      this.#watches.forget(session);
      this.#renewedBy.delete(session);
    }
    const waiting = this.#waiting.get(session);
    if (waiting?.call.xid !== xid) return;
    this.#waiting.delete(session);
    this.#answer(waiting, result);
  }

  #answer({ call, respond }: Waiting, result: Result): void {
    const { f, key, session } = call;
    const watched = f === "watch" && result["value"] !== null ? key : null;
    const events =
      f === "open" || result.error === "expired" ? [] : this.#watches.answer(call, watched);
    const told = { session, zxid: this.#tree.zxid, ...result };
    respond(events === null ? outcomeUnknown : { status: 200, body: { told, events } });
  }

  #giveUp({ call, respond }: Waiting): void {
    this.#waiting.delete(call.session);
    respond(outcomeUnknown);
  }

  #tellLeader(message: ToLeader): void {
    const leader = this.raft.state()?.leader ?? null;
    if (leader === this.#env.node) this.#lead(message);
    else if (leader !== null) this.#env.network.send(leader, message);
  }

  #lead(message: ToLeader): void {
    if (message.type === "heard") {
      for (const [session, xid] of message.sessions) this.#renew(session, xid);
      return;
    }
    // A full log accepts no proposals. Expiries go first, because clients would otherwise take all the room that opens up.
    this.#expireOverdue();
    this.#propose(message.call);
  }

  /** Returns whether the command was appended. */
  #propose({ f, key, value, ifVersion, session, xid }: Omit<Command, "term">): boolean {
    const command: Json = {
      f,
      key,
      value,
      ifVersion,
      session,
      xid,
      term: this.raft.state()?.currentTerm ?? 0,
    };
    // If the proposal is rejected, the sender gets no response and forwards the command again.
    let isAppended = true;
    this.raft.propose(command, (refusal) => {
      isAppended = refusal !== "not-leader";
    });
    return isAppended;
  }

  #renew(session: string, xid: number): void {
    if (!this.#tree.sessions.has(session) || xid <= (this.#renewedBy.get(session) ?? 0)) return;
    this.#renewedBy.set(session, xid);
    this.#silences.delete(session);
  }

  #tick(): void {
    this.#env.clock.setTimer(tickMs, () => this.#tick());
    if (this.#heard.size > 0) this.#tellLeader({ type: "heard", sessions: [...this.#heard] });
    this.#heard.clear();
    for (const waiting of this.#waiting.values()) {
      waiting.ticks += 1;
      if (waiting.ticks > waitTicks) this.#giveUp(waiting);
      else if (waiting.ticks > 1) this.#tellLeader({ type: "forward", call: waiting.call });
    }
    if (this.raft.state()?.role === "leader") this.#expireSilent();
    else for (const ofLeader of [this.#silences, this.#renewedBy, this.#overdue]) ofLeader.clear();
  }

  #expireSilent(): void {
    for (const session of this.#tree.sessions.keys()) {
      const ticks = (this.#silences.get(session) ?? 0) + 1;
      this.#silences.set(session, ticks);
      if (ticks <= sessionTicks) continue;
      this.#silences.delete(session);
      this.#overdue.add(session);
    }
    this.#expireOverdue();
  }

  #expireOverdue(): void {
    for (const session of this.#overdue) {
      if (!this.#propose({ f: "expire", key: "", session, xid: -1 })) return;
      this.#overdue.delete(session);
    }
  }
}

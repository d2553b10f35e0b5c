import type { Json, NodeEnv, NodeName } from "../../../interfaces/node-env.ts";
import {
  type RaftNode,
  type RaftNodeSetup,
  type StateMachine,
  startRaftNode,
} from "../raft/raft-node.ts";
import type { Group, ToCoordinator, ToSite } from "./messages.ts";

type Message = ToSite | ToCoordinator;

/** A Raft message within a group, or a message for the leader of a group. */
type Frame = { readonly type: string; readonly group: Group } & (
  | { readonly raft: Json }
  | { readonly message: Message; readonly isRelayed: boolean }
);

type OnFrame = (from: NodeName, frame: Json) => void;
type Member = {
  readonly group: Group;
  readonly raft: RaftNode<unknown>;
  readonly onFrame: OnFrame;
  readonly onMessage: (message: never) => void;
};

/** One node's replicas of several Raft groups. They share its network and disk, and their leaders exchange messages. */
export class Groups {
  readonly #env: NodeEnv;
  readonly #setup: Omit<RaftNodeSetup<unknown>, "machine">;
  /** There are so few members that a linear search is faster than a map. */
  readonly #members: Member[] = [];
  /** Messages for leaders on this node. They are queued because Raft must not be called from its own callbacks. */
  readonly #inbox: (readonly [Member, Message])[] = [];

  constructor(env: NodeEnv, setup: Omit<RaftNodeSetup<unknown>, "machine">) {
    this.#env = env;
    this.#setup = setup;
    env.network.onFrame((from, json) => {
      const frame = json as Frame;
      if ("raft" in frame) this.#memberOf(frame.group)?.onFrame(from, frame.raft);
      else if (frame.isRelayed || this.#leaderOf(frame.group) === env.node)
        this.notify(frame.group, frame.message);
      this.deliver();
    });
  }

  /** Starts this node's replica of a group. `onMessage` receives the group's messages while the replica is the leader. */
  join<Reply>(
    group: Group,
    machine: StateMachine<Reply>,
    onMessage: Member["onMessage"],
  ): RaftNode<Reply> {
    // A report has one lane for each node, so trace only the coordinator's group.
    const trace = group === "coordinator" ? "plain" : "none";
    let onFrame: OnFrame = () => undefined;
    const env = this.#envOf(group, (handler) => {
      onFrame = handler;
    });
    const raft = startRaftNode(env, { ...this.#setup, machine, trace });
    this.#members.push({ group, raft, onFrame, onMessage });
    return raft;
  }

  /** Sends a message to the leader of a group, if a leader is known. The message may be lost. */
  notify(group: Group, message: Message): void {
    const leader = this.#leaderOf(group);
    if (leader === this.#env.node) this.#inbox.push([this.#memberOf(group) as Member, message]);
    else if (leader !== null)
      this.#env.network.send(leader, { type: message.type, group, message, isRelayed: false });
  }

  /** Like `notify`, but relayed by every node, because two leaders may each have a majority but no link to each other. */
  notifyAgain(group: Group, message: Message): void {
    const { node, network } = this.#env;
    if (this.#leaderOf(group) === node) {
      this.notify(group, message);
      return;
    }
    const frame = { type: message.type, group, message, isRelayed: true };
    for (const other of this.#setup.nodes) if (other !== node) network.send(other, frame);
  }

  /** Delivers the queued messages to leaders on this node. Call it at the end of every event that the node handles. */
  deliver(): void {
    for (let next = this.#inbox.shift(); next !== undefined; next = this.#inbox.shift()) {
      next[0].onMessage(next[1] as never);
    }
  }

  #leaderOf(group: Group): NodeName | null {
    return this.#memberOf(group)?.raft.state()?.leader ?? null;
  }

  #memberOf(group: Group): Member | null {
    for (const member of this.#members) if (member.group === group) return member;
    return null;
  }

  #envOf(group: Group, onFrame: (handler: OnFrame) => void): NodeEnv {
    const { network, disk, log } = this.#env;
    // Cache the names. Each write looks up its file, which is faster with a string that was looked up before.
    const names: Record<string, string> = {};
    const nameOf = (file: string): string => {
      names[file] ??= `${group}-${file}`;
      return names[file];
    };
    // Reuse the frame for a message to several followers, so that it is encoded only once.
    let frame = { type: "", group, raft: null as Json };
    return {
      ...this.#env,
      network: {
        send: (to, raft) => {
          if (frame.raft !== raft) frame = { type: (raft as Frame).type, group, raft };
          network.send(to, frame);
        },
        onFrame,
      },
      disk: {
        read: (file, done) => disk.read(nameOf(file), done),
        replace: (file, records, done) => disk.replace(nameOf(file), records, done),
        append: (file, record, done) =>
          disk.append(nameOf(file), record, (error) => {
            done(error);
            this.deliver();
          }),
      },
      log: (line) => log(`${group}: ${line}`),
    };
  }
}

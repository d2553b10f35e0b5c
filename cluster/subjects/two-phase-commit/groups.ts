import type { Json, NodeEnv, NodeName } from "../../interfaces/node-env.ts";
import {
  type RaftNode,
  type RaftNodeSetup,
  type StateMachine,
  startRaftNode,
} from "../../raft/raft-node.ts";
import type { Group, ToCoordinator, ToSite } from "./messages.ts";

type Message = ToSite | ToCoordinator;

/** Of Raft within a group, or for the leader of one. */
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

/** The replicas of several Raft groups on one node: they share its network and its disk, and their leaders talk. */
export class Groups {
  readonly #env: NodeEnv;
  readonly #setup: Omit<RaftNodeSetup<unknown>, "machine">;
  /** There are few, so that looking at each is faster than a map. */
  readonly #members: Member[] = [];
  /** For leaders on this node: Raft must not be called from its own callbacks. */
  readonly #inbox: (readonly [Member, Message])[] = [];

  constructor(env: NodeEnv, setup: Omit<RaftNodeSetup<unknown>, "machine">) {
    this.#env = env;
    this.#setup = setup;
    env.network.onFrame((from, json) => {
      const frame = json as Frame;
      if ("raft" in frame) this.#memberOf(frame.group)?.onFrame(from, frame.raft);
      else if (frame.isRelayed || this.#leaderOf(frame.group) === env.node)
        this.tell(frame.group, frame.message);
      this.deliver();
    });
  }

  /** Starts this node's replica of a group; `onMessage` hears what it is told while it leads. */
  join<Reply>(
    group: Group,
    machine: StateMachine<Reply>,
    onMessage: Member["onMessage"],
  ): RaftNode<Reply> {
    // A node has one lane in a report, which shows who coordinates.
    const trace = group === "coordinator" ? "plain" : "none";
    let onFrame: OnFrame = () => undefined;
    const env = this.#envOf(group, (handler) => {
      onFrame = handler;
    });
    const raft = startRaftNode(env, { ...this.#setup, machine, trace });
    this.#members.push({ group, raft, onFrame, onMessage });
    return raft;
  }

  /** To the leader of a group, if one is known. It may be lost. */
  tell(group: Group, message: Message): void {
    const leader = this.#leaderOf(group);
    if (leader === this.#env.node) this.#inbox.push([this.#memberOf(group) as Member, message]);
    else if (leader !== null)
      this.#env.network.send(leader, { type: message.type, group, message, isRelayed: false });
  }

  /** The same through every node: two leaders may each have a majority, and no link between them. */
  tellAgain(group: Group, message: Message): void {
    const { node, network } = this.#env;
    if (this.#leaderOf(group) === node) {
      this.tell(group, message);
      return;
    }
    const frame = { type: message.type, group, message, isRelayed: true };
    for (const other of this.#setup.nodes) if (other !== node) network.send(other, frame);
  }

  /** Hands over what leaders on this node were told. To be called at the end of whatever the node does. */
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
    // Each write looks its file up, which is quick for a text that was looked up before.
    const names: Record<string, string> = {};
    const nameOf = (file: string): string => {
      names[file] ??= `${group}-${file}`;
      return names[file];
    };
    // What goes to several followers stays one frame, which is encoded once.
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

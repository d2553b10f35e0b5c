import type { NodeName } from "../../../../../interfaces/node-env.ts";
import type { NodeProgram } from "../../../../../interfaces/program.ts";
import type { RaftRules } from "../../../../built-in/raft/core/raft-state.ts";
import { raftRules } from "../../../../built-in/raft/core/safety-rules.ts";
import { type RaftNode, startRaftNode } from "../../../../built-in/raft/raft-node.ts";
import { raftOptionsOf } from "../../../../built-in/raft-kv/options.ts";

/** A node in the lab: its Raft instance, and the commands that it has applied, in order. */
export type LogNode = { readonly raft: RaftNode<number>; readonly applied: readonly string[] };

/**
 * The service of lab 3, which is only a log of commands. The reply to a command is the number of commands applied so far,
 * including it. `onStart` receives each incarnation. `onApply` receives each command with its zero-based position.
 */
export function replicatedLog(
  onStart: (node: NodeName, state: LogNode) => void,
  onApply: (node: NodeName, place: number, command: string) => void,
): NodeProgram<RaftRules> {
  return {
    rules: raftRules,
    start: (env, config, rules) => {
      const applied: string[] = [];
      const raft = startRaftNode<number>(env, {
        nodes: config.nodes,
        rules,
        options: raftOptionsOf(config.options),
        machine: {
          apply: (command) => {
            applied.push(command as string);
            onApply(env.node, applied.length - 1, command as string);
            return applied.length;
          },
          digest: (reply) => reply,
          snapshot: () => JSON.stringify(applied),
          restore: (snapshot) => {
            applied.splice(0, applied.length, ...(JSON.parse(snapshot) as readonly string[]));
          },
        },
      });
      onStart(env.node, { raft, applied });
    },
  };
}

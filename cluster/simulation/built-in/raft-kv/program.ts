import type { NodeProgram } from "../../../interfaces/program.ts";
import type { RaftRules } from "../raft/core/raft-state.ts";
import { raftRules } from "../raft/core/safety-rules.ts";
import { startRaftNode } from "../raft/raft-node.ts";
import { type MachineRules, machineRules } from "../versioned-store/machine-rules.ts";
import { createKvMachine } from "../versioned-store/state-machine.ts";
import { createHandler } from "./http.ts";
import { raftOptionsOf, sessionsMaxOf } from "./options.ts";

/** The program's replaceable rules, grouped by component. */
export type Rules = { readonly raft: RaftRules; readonly machine: MachineRules };

/** A replicated, versioned key-value store. Puts and appends go through Raft, and gets use ReadIndex. */
export const program: NodeProgram<Rules> = {
  rules: { raft: raftRules, machine: machineRules },
  start: (env, config, rules) => {
    const machine = createKvMachine(rules.machine, sessionsMaxOf(config.options));
    const node = startRaftNode(env, {
      nodes: config.nodes,
      rules: rules.raft,
      options: raftOptionsOf(config.options),
      machine,
    });
    env.server.serve(createHandler(env, node, machine));
  },
};

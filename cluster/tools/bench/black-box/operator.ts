import type { Lead } from "../../../../nemesis/fault.ts";
import { leaderAmong, queryAll } from "../../../../nemesis/probes/view-cluster.ts";
import type { Control, Done, RunScript } from "../../../interfaces/control.ts";
import { containersOf } from "../../../interfaces/deployment.ts";
import type { MemberControl } from "../../../interfaces/members.ts";
import type { ClientEnv } from "../../../interfaces/node-env.ts";
import type { AdminCommand, ProgramSystem } from "../../../interfaces/system.ts";
import { requestsOf } from "../../../run/lifecycle/stages/nemesis-requests.ts";
import type { RunPlan } from "../../../run/planning/plan-run.ts";

/** Adds the commands of `systems/raft-kv-maintenance.yaml`, as an operator's tool would implement them with the nodes' API. */
export function withOperator(
  control: Control,
  { system }: RunPlan,
  builtIn: ProgramSystem,
  env: ClientEnv,
): { readonly control: Control; readonly runOrder?: RunScript } {
  const { membership, spares = [] } = containersOf(system) ?? {};
  if (membership === undefined) return { control };
  const { status, order } = requestsOf(builtIn, env);
  const findLead = (on: string, done: (lead: Lead | null) => void): void =>
    queryAll(control.nodes, new Set(), { status, clock: env.clock }, (all) =>
      // A node that believes that it leads serves a command itself. Any other forwards it.
      done(leaderAmong({ [on]: all[on] ?? { kind: "silent" } }) ?? leaderAmong(all)),
    );
  const toLeader = (on: string, command: AdminCommand, done: Done): void =>
    findLead(on, (lead) => {
      if (lead === null) return done(new Error("no leader"));
      order(lead.leader, command, (end) =>
        done(end.kind === "done" ? null : new Error(end.reason)),
      );
    });
  const members: MemberControl = {
    planOf: () => membership,
    run(command, { node }, on, done) {
      if (command === "leave") toLeader(on, { order: "remove", node }, done);
      // An earlier attempt may have added the learner already.
      else
        toLeader(on, { order: "add", node }, () => toLeader(on, { order: "promote", node }, done));
    },
    list: (_move, on, done) =>
      findLead(on, (lead) => {
        const listed = lead?.members;
        if (listed?.isSettled) done(null, listed.voters);
        else done(new Error("no leader reports committed members"), []);
      }),
    allowExit: () => undefined,
    renew: (_move, done) => done(null),
  };
  const nodes = control.nodes.filter((node) => !spares.includes(node));
  return {
    control: { ...control, nodes, members },
    runOrder: (node, _name, done) => toLeader(node, { order: "transfer", node }, done),
  };
}

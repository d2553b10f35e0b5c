import type { Json } from "../../../interfaces/node-env.ts";
import type { NodeProgram } from "../../../interfaces/program.ts";
import { fieldsOf } from "../body-fields.ts";
import { raftOptionsDefault } from "../raft/core/raft-options.ts";
import type { RaftRules } from "../raft/core/raft-state.ts";
import { raftRules } from "../raft/core/safety-rules.ts";
import { badRequest, raftStatus } from "../responses.ts";
import { Coordinator } from "./coordinator.ts";
import { Groups } from "./groups.ts";
import { keysMax, type Step, sites } from "./messages.ts";
import { startParticipant } from "./participant.ts";
import { type CoordinatorRules, coordinatorRules, type SiteRules, siteRules } from "./rules.ts";
import { createSiteMap } from "./site-map.ts";

/** The program's replaceable rules, grouped by component. */
export type Rules = {
  readonly raft: RaftRules;
  readonly coordinator: CoordinatorRules;
  readonly site: SiteRules;
};

const tickMs = 100;
const expected = `GET /status, or POST /txn with steps [r|w|append|add, key, value] on 1 to ${keysMax} keys`;

/** Two-phase commit across three sites. Every node has a replica of each site and of the coordinator's log. */
export const program: NodeProgram<Rules> = {
  rules: { raft: raftRules, coordinator: coordinatorRules, site: siteRules },
  start(env, { nodes, options }, rules) {
    const groups = new Groups(env, {
      nodes,
      rules: rules.raft,
      options: { ...raftOptionsDefault, ...options },
    });
    const coordinator = new Coordinator(env, groups, rules.coordinator, createSiteMap(options));
    const participants = sites.map((site) => startParticipant(env, groups, site, rules.site));
    const tick = (): void => {
      env.clock.setTimer(tickMs, tick);
      coordinator.tick();
      for (const tickSite of participants) tickSite();
      groups.deliver();
    };
    tick();
    env.server.serve(({ path, body }, respond) => {
      const { steps, call = null } = fieldsOf(body);
      if (path === "/status") respond(raftStatus(env, coordinator.raft.state()));
      else if (path === "/txn" && areSteps(steps)) coordinator.begin(steps, call, respond);
      else respond(badRequest(expected));
      groups.deliver();
    });
  },
};

function areSteps(steps: Json | undefined): steps is readonly Step[] {
  const isStep = (step: Json): boolean =>
    Array.isArray(step) &&
    step.length === 3 &&
    ["r", "w", "append", "add"].includes(step[0]) &&
    typeof step[1] === "string";
  return (
    Array.isArray(steps) &&
    steps.length > 0 &&
    steps.every(isStep) &&
    (steps.length <= keysMax || new Set(steps.map(([, key]) => key)).size <= keysMax)
  );
}

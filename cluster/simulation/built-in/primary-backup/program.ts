import type { NodeEnv, NodeName, Request } from "../../../interfaces/node-env.ts";
import type { NodeProgram } from "../../../interfaces/program.ts";
import { badRequest, notLeader, starting } from "../responses.ts";
import { type MachineRules, machineRules } from "../versioned-store/machine-rules.ts";
import { createKvMachine } from "../versioned-store/state-machine.ts";
import { parseStoreCall, type StoreCall } from "../versioned-store/store-requests.ts";
import { startArbiter } from "./arbiter.ts";
import { readLog } from "./operation-log.ts";
import { Replica } from "./replica.ts";
import { type ArbiterRules, arbiterRules, type ReplicaRules, replicaRules } from "./rules.ts";
import { StampedStore } from "./stamped-store.ts";

/** The program's replaceable rules, grouped by component. */
export type Rules = {
  readonly arbiter: ArbiterRules;
  readonly replica: ReplicaRules;
  readonly machine: MachineRules;
};

/** A hot standby. The first node is the arbiter, and the other two are the primary and the backup. */
export const program: NodeProgram<Rules> = {
  rules: { arbiter: arbiterRules, replica: replicaRules, machine: machineRules },
  start: (env, { nodes }, rules) => {
    const [arbiter = env.node, ...servers] = nodes;
    if (env.node === arbiter) serveArbiter(env, startArbiter(env, servers, rules.arbiter));
    else serveStore(env, nodes, rules);
  },
};

function serveArbiter(env: NodeEnv, viewOf: ReturnType<typeof startArbiter>): void {
  env.server.serve(({ method, path }, respond) => {
    const view = viewOf();
    const leader = view?.primary ?? null;
    if (method !== "GET" || path !== "/status") {
      respond(notLeader(leader));
    } else if (view === null) {
      respond(starting);
    } else {
      const wallMs = env.clock.wallMs();
      respond({ status: 200, body: { role: "follower", term: view.number, leader, wallMs } });
    }
  });
}

function serveStore(env: NodeEnv, nodes: readonly NodeName[], rules: Rules): void {
  let replica: Replica | null = null;
  readLog(env, (recovered) => {
    const machine = new StampedStore(createKvMachine(rules.machine));
    replica = new Replica(env, { nodes, rules: rules.replica, machine }, recovered);
  });
  env.server.serve((request, respond) => {
    const call = parse(request);
    if (replica === null || replica.view === null) respond(starting);
    else if (call === "status") respond({ status: 200, body: statusOf(env, replica) });
    else if (call.f === "bad") respond(badRequest(call.expected));
    else replica.perform(call, respond);
  });
}

function parse(request: Request): StoreCall | "status" {
  if (request.method === "GET" && request.path === "/status") return "status";
  const expected = "GET or PUT /kv/KEY, POST /kv/KEY/append, the key percent-encoded, GET /status";
  return parseStoreCall(request) ?? { f: "bad", expected };
}

function statusOf(env: NodeEnv, { view, role, answered, executed }: Replica) {
  return {
    role,
    term: view?.number ?? 0,
    leader: view?.primary ?? null,
    commitIndex: answered,
    lastApplied: executed,
    wallMs: env.clock.wallMs(),
  };
}

import type { Json } from "../../../interfaces/node-env.ts";
import type { NodeProgram } from "../../../interfaces/program.ts";
import { fieldsOf, isCount } from "../body-fields.ts";
import { raftRules } from "../raft/core/safety-rules.ts";
import { badRequest, raftStatus } from "../responses.ts";
import { type Call, localReads, logged } from "./api.ts";
import { serverRules, treeRules } from "./rules.ts";
import { type Rules, Server } from "./server.ts";

export type { Rules };

const functions: ReadonlySet<unknown> = new Set(["open", ...localReads, ...logged]);
const expected = "GET /status, or POST /znodes with f, key, session, xid, connection and seen";

/** A coordination service on Raft: sessions, watches, ephemeral and sequential znodes, and reads from any server. */
export const program: NodeProgram<Rules> = {
  rules: { raft: raftRules, tree: treeRules, server: serverRules },
  start(env, config, rules) {
    const server = new Server(env, config, rules);
    env.server.serve(({ path, body }, respond) => {
      if (path === "/status") respond(raftStatus(env, server.raft.state()));
      else if (path === "/znodes" && isCall(body)) server.serve(body, respond);
      else respond(badRequest(expected));
    });
  },
};

function isCall(body: Json | undefined): body is Call {
  const { f, key, session, xid, connection, seen } = fieldsOf(body);
  return (
    functions.has(f) &&
    typeof key === "string" &&
    typeof session === "string" &&
    isCount(xid) &&
    isCount(connection) &&
    isCount(seen)
  );
}

import type { Json, NodeEnv, NodeName } from "../../../interfaces/node-env.ts";
import type { NodeProgram } from "../../../interfaces/program.ts";
import { fieldsOf, isCount } from "../body-fields.ts";
import { raftOptionsDefault } from "../raft/core/raft-options.ts";
import type { RaftRules } from "../raft/core/raft-state.ts";
import { raftRules } from "../raft/core/safety-rules.ts";
import { startRaftNode } from "../raft/raft-node.ts";
import { badRequest, raftStatus } from "../responses.ts";
import { Chunkserver } from "./chunkserver.ts";
import { Master } from "./master.ts";
import {
  type ChunkCall,
  type MasterCall,
  type Send,
  type ToChunkserver,
  type ToMaster,
  tickMs,
} from "./messages.ts";
import { Metadata } from "./metadata.ts";
import { type FileRules, fileRules } from "./rules.ts";

/** The program's replaceable rules, grouped by component. */
export type Rules = { readonly raft: RaftRules; readonly files: FileRules };

const chunksMax = 10_000;
const expected = `GET /status, POST /master with f, key and a count up to ${chunksMax}, or POST /chunk with f, id and version`;

/** A GFS-style file system. Every node is a chunkserver and replicates the operation log, whose leader is the master. */
export const program: NodeProgram<Rules> = {
  rules: { raft: raftRules, files: fileRules },
  start(env, { nodes, options }, rules) {
    const receive = (from: NodeName, frame: ToMaster | ToChunkserver): void =>
      frame.type === "heartbeat" || frame.type === "copied"
        ? master.receive(from, frame)
        : chunkserver.receive(from, frame);
    const send: Send = (to, frame) => {
      if (to === env.node) env.clock.setTimer(0, () => receive(to, frame));
      else env.network.send(to, frame);
    };
    // Only Raft frames have a term.
    const onFrame: NodeEnv["network"]["onFrame"] = (toRaft) =>
      env.network.onFrame((from, frame) =>
        "term" in fieldsOf(frame) ? toRaft(from, frame) : receive(from, frame as never),
      );
    const metadata = new Metadata();
    const raft = startRaftNode(
      { ...env, network: { ...env.network, onFrame } },
      {
        nodes,
        rules: rules.raft,
        options: { ...raftOptionsDefault, ...options },
        machine: metadata,
        trace: "plain",
      },
    );
    const master = new Master({ env, nodes, raft, metadata, rules: rules.files, send });
    const chunkserver = new Chunkserver(env, rules.files, send, () => raft.state()?.leader ?? null);
    const tick = (): void => {
      env.clock.setTimer(tickMs, tick);
      chunkserver.tick();
      master.tick();
    };
    tick();
    env.server.serve(({ path, body }, respond) => {
      if (path === "/status") respond(raftStatus(env, raft.state()));
      else if (path === "/chunk" && isChunkCall(body)) chunkserver.serve(body, respond);
      else if (path === "/master" && isMasterCall(body)) master.serve(body, respond);
      else if (path === "/orders/flip-bit") {
        chunkserver.store.flipBit();
        respond({ status: 200, body: null });
      } else respond(badRequest(expected));
    });
  },
};

function isChunkCall(body: Json | undefined): body is ChunkCall {
  const { f, id, version, offset = 0, text = "" } = fieldsOf(body);
  return (
    ["append", "write", "read", "read-tail"].includes(String(f)) &&
    [id, version, offset].every(isCount) &&
    typeof text === "string"
  );
}

function isMasterCall(body: Json | undefined): body is MasterCall {
  const { f, key, count } = fieldsOf(body);
  return (
    ["create", "delete", "stat", "locate"].includes(String(f)) &&
    typeof key === "string" &&
    isCount(count) &&
    count <= chunksMax
  );
}

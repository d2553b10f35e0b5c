import type { Disk, FileContent, Json, NodeEnv } from "../../../../interfaces/node-env.ts";
import type { Bug } from "../../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Snapshot } from "../../raft/core/persistent-state.ts";
import { machineRules } from "../../versioned-store/machine-rules.ts";
import { createKvMachine } from "../../versioned-store/state-machine.ts";
import type { Rules } from "../program.ts";

function withDisk(env: NodeEnv, ports: Partial<Disk>): NodeEnv {
  return { ...env, disk: { ...env.disk, ...ports } };
}

/** Empties a file when the node reads it, if its content matches `isGivenUp`. */
function emptyFiles(env: NodeEnv, isGivenUp: (content: FileContent) => boolean): NodeEnv {
  return withDisk(env, {
    read: (file, done) =>
      env.disk.read(file, (content) => {
        if (isGivenUp(content)) env.disk.replace(file, [], () => done({ kind: "absent" }));
        else done(content);
      }),
  });
}

/** A write counts as durable when it is submitted, without waiting for the fsync. On a real disk, the fsync is skipped. */
export const M21: Bug<Rules> = {
  breaks: "a node acknowledges entries before they are on disk",
  clientMaySee: "a lost write after a power loss",
  shownBy: "cut the power of a majority, or of one node while another is unavailable",
  wrap: (env) =>
    withDisk(env, {
      append: (file, record, onDurable) => {
        // A real fsync would finish long before a power loss could interrupt it.
        if (env.disk.appendUnsynced) return env.disk.appendUnsynced(file, record, onDurable);
        env.disk.append(file, record, (error) => {
          if (error !== null) env.fatal(`cannot write ${file}: ${error.message}`);
        });
        env.clock.setTimer(0, () => onDurable(null));
      },
    }),
};

/** A failed write counts as successful, as in fsyncgate. */
export const M22: Bug<Rules> = {
  breaks: "disk errors are ignored",
  clientMaySee: "a lost write, or a node that cannot restart",
  shownBy: "fail one disk write, then restart the node",
  wrap: (env) =>
    withDisk(env, {
      append: (file, record, onDurable) => env.disk.append(file, record, () => onDurable(null)),
    }),
};

/** A log with a torn last write is dropped entirely, including the term and vote. */
export const M23: Bug<Rules> = {
  breaks: "a node discards its whole log if the last record is torn",
  clientMaySee: "a lost write",
  shownBy: "tear a node's last write in a power loss while another node is unavailable",
  wrap: (env) => emptyFiles(env, (content) => content.kind === "records" && content.tornBytes > 0),
};

const snapshotFile = "snapshot";
const stateFile = "state";

/** Stores the snapshot's state in a separate file. */
function splitSnapshot(disk: Disk): Partial<Disk> {
  return {
    read: (file, done) =>
      disk.read(file, (content) => {
        const [index] = content.kind === "records" ? content.records : [];
        if (file !== snapshotFile || content.kind !== "records" || index === undefined) {
          return done(content);
        }
        disk.read(stateFile, (state) => {
          const [data = createKvMachine(machineRules).snapshot()] =
            state.kind === "records" ? state.records : [];
          done({ ...content, records: [{ ...(index as object), data } as Json] });
        });
      }),
    replace: (file, records, onDurable) => {
      if (file !== snapshotFile) return disk.replace(file, records, onDurable);
      const { data, ...index } = records[0] as unknown as Snapshot;
      disk.replace(snapshotFile, [index], (error) => {
        if (error !== null) onDurable(error);
        else disk.replace(stateFile, [data], onDurable);
      });
    },
  };
}

/** The index of a snapshot and its state are in two files, and the index is written first. */
export const M24: Bug<Rules> = {
  breaks: "the applied index and the state are not saved atomically",
  clientMaySee: "a lost write or a stale read",
  shownBy: "crash a node between the two writes, then make it the leader",
  wrap: (env) => withDisk(env, splitSnapshot(env.disk)),
};

/** A node that cannot read its log discards it, and continues under the same name with an empty disk. */
export const M25: Bug<Rules> = {
  breaks: "a node with an empty disk keeps its name and its vote",
  clientMaySee: "a lost write",
  shownBy: "restart a node with bit rot or a disk error, then kill the leader",
  wrap: (env) => emptyFiles(env, ({ kind }) => kind === "error" || kind === "corrupt"),
};

/** At startup, a node treats its whole log as committed and applies it. */
export const M26: Bug<Rules> = {
  breaks: "a node applies uncommitted entries when it restarts",
  clientMaySee: "a failed or unknown write that appears and disappears",
  shownBy: "kill and restart a leader that has unreplicated entries",
  plant: plantRule("raft", "initialCommit", (log) => log.lastIndex),
};

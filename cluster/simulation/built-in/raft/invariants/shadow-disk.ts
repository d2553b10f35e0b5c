import type { Disk, Json, NodeEnv, TraceRecord } from "../../../../interfaces/node-env.ts";
import { raftRules } from "../core/safety-rules.ts";
import type { Invariants } from "../invariants.ts";
import { type Recovered, recover } from "../storage.ts";
import type { StartRecord } from "./rules/start-rules.ts";

/** The least number of `persisted` records between two routine inspections. */
const gapMin = 64;

/**
 * Verifies what a node claims to be durable, without waiting for a crash at the right moment.
 *
 * The returned environment keeps a copy of the writes that the disk has acknowledged, which is what a power loss could leave.
 * It recovers from that copy after each new vote or term, between the files of a compaction, and at intervals in between.
 */
export function withShadowDisk(env: NodeEnv, invariants: Invariants): NodeEnv {
  const files = new Map<string, Json[]>();
  let isStarted = false;
  let gap = 0;
  /** The files that were replaced since the last `persisted` record. */
  let replaced = 0;
  let claimed: TraceRecord | null = null;

  function inspect(): void {
    // All later inspections would repeat the first finding.
    if (!isStarted || invariants.violationCount() > 0) return;
    const found = recoverFrom(env, files);
    invariants.inspectDisk(env.node, found);
    // Recovery reads the whole log, so a longer log is inspected less often.
    if (typeof found !== "string") gap = gapMin + found.lastLogIndex - found.snapshotIndex;
  }

  const disk: Disk = {
    read: (file, done) =>
      env.disk.read(file, (content) => {
        if (content.kind === "records") files.set(file, [...content.records]);
        done(content);
      }),
    append: (file, record, done) =>
      env.disk.append(file, record, (error) => {
        if (error === null && files.get(file)?.push(record) === undefined)
          files.set(file, [record]);
        done(error);
      }),
    replace: (file, records, done) =>
      env.disk.replace(file, records, (error) => {
        if (error === null) {
          files.set(file, [...records]);
          if (++replaced === 1) inspect();
        }
        done(error);
      }),
  };
  const trace = (record: TraceRecord): void => {
    env.trace(record);
    if (record.kind === "start") isStarted = true;
    if (record.kind !== "persisted") return;
    const isSame =
      record["durableTerm"] === claimed?.["durableTerm"] &&
      record["votedFor"] === claimed?.["votedFor"];
    claimed = record;
    replaced = 0;
    if (--gap <= 0 || !isSame) inspect();
  };
  return { ...env, disk, trace };
}

/** Returns what a node would find in these files, or why it could not start. */
function recoverFrom(env: NodeEnv, files: ReadonlyMap<string, Json[]>): StartRecord | string {
  const disk: Disk = {
    read: (file, done) => done({ kind: "records", records: files.get(file) ?? [], tornBytes: 0 }),
    append: (_file, _record, done) => done(null),
    replace: (_file, _records, done) => done(null),
  };
  const fatal = (message: string): never => {
    throw new Error(message);
  };
  let found: StartRecord | string = "its recovery did not finish";
  try {
    recover({ ...env, disk, fatal, log: () => undefined }, raftRules, (recovered) => {
      found = summarize(recovered);
    });
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
  return found;
}

function summarize({ hardState, snapshot, entries }: Recovered): StartRecord {
  const snapshotIndex = snapshot?.lastIncludedIndex ?? 0;
  const snapshotTerm = snapshot?.lastIncludedTerm ?? 0;
  return {
    term: hardState.currentTerm,
    votedFor: hardState.votedFor,
    snapshotIndex,
    snapshotTerm,
    lastLogIndex: snapshotIndex + entries.length,
    lastLogTerm: entries.at(-1)?.term ?? snapshotTerm,
  };
}

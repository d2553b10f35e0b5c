import type { BugInfo, OwnSubject } from "../../interfaces/subject.ts";
import type { BugRepro } from "../../interfaces/witness.ts";
import { repros as gfs } from "../../subjects/gfs/witnesses.ts";
import * as kvsrv from "../../subjects/kvsrv/witnesses.ts";
import * as primaryBackup from "../../subjects/primary-backup/witnesses.ts";
import * as raftKv from "../../subjects/raft-kv/witnesses.ts";
import { repros as twoPhaseCommit } from "../../subjects/two-phase-commit/witnesses.ts";
import { repros as znodes } from "../../subjects/znodes/witnesses.ts";
import { runRepro } from "./run-witness.ts";

/** A witness relies on timing, so it may need another seed. */
export const seeds: readonly number[] = [1, 2, 3, 4, 5, 6, 7, 8];

/** The witnesses of each subject that has any. */
export const reprosOf: Readonly<Record<string, Readonly<Record<string, BugRepro>>>> = {
  kvsrv,
  "raft-kv": raftKv,
  "primary-backup": primaryBackup,
  "two-phase-commit": twoPhaseCommit,
  znodes,
  gfs,
};

/** Runs the subjects' witnesses. The result for a bug is whether one of a few seeds exposes it, or null if it has no witness. */
export function runRepros(
  subjects: ReadonlyMap<string, OwnSubject>,
): (bug: BugInfo) => boolean | null {
  return (bug) => {
    const subject = [...subjects.values()].find(({ bugs }) => bugs.includes(bug));
    const repro = subject && reprosOf[subject.name]?.[bug.id];
    if (subject === undefined || repro === undefined) return null;
    return seeds.some((seed) =>
      runRepro({ repro, subject, bug, seed }).findings.some(({ kind }) => kind === repro.shows),
    );
  };
}

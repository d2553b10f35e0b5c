import type { BugRepro } from "../../../interfaces/bug-repro.ts";
import type { BugInfo, ProgramSubject } from "../../../interfaces/subject.ts";
import { repros as gfs } from "../../built-in/gfs/repros.ts";
import * as kvsrv from "../../built-in/kvsrv/repros.ts";
import * as primaryBackup from "../../built-in/primary-backup/repros.ts";
import * as raftKv from "../../built-in/raft-kv/repros.ts";
import { repros as twoPhaseCommit } from "../../built-in/two-phase-commit/repros.ts";
import { repros as znodes } from "../../built-in/znodes/repros.ts";
import { runRepro } from "./run-repro.ts";

/** A repro relies on timing, so it may need another seed. */
export const seeds: readonly number[] = [1, 2, 3, 4, 5, 6, 7, 8];

/** The repros of each subject that has any. */
export const reprosOf: Readonly<Record<string, Readonly<Record<string, BugRepro>>>> = {
  kvsrv,
  "raft-kv": raftKv,
  "primary-backup": primaryBackup,
  "two-phase-commit": twoPhaseCommit,
  znodes,
  gfs,
};

/** Runs the subjects' repros. The result for a bug is whether one of a few seeds exposes it, or null if it has no repro. */
export function runRepros(
  subjects: ReadonlyMap<string, ProgramSubject>,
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

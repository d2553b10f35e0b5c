import type { BugInfo, OwnSubject } from "../../interfaces/subject.ts";
import type { Witness } from "../../interfaces/witness.ts";
import { witnesses as gfs } from "../../subjects/gfs/witnesses.ts";
import * as kvsrv from "../../subjects/kvsrv/witnesses.ts";
import * as primaryBackup from "../../subjects/primary-backup/witnesses.ts";
import * as raftKv from "../../subjects/raft-kv/witnesses.ts";
import { witnesses as twoPhaseCommit } from "../../subjects/two-phase-commit/witnesses.ts";
import { witnesses as znodes } from "../../subjects/znodes/witnesses.ts";
import { runWitness } from "./run-witness.ts";

/** A witness relies on timing, so it may need another seed. */
export const seeds: readonly number[] = [1, 2, 3, 4, 5, 6, 7, 8];

/** The witnesses of each subject that has any. */
export const witnessesOf: Readonly<Record<string, Readonly<Record<string, Witness>>>> = {
  kvsrv,
  "raft-kv": raftKv,
  "primary-backup": primaryBackup,
  "two-phase-commit": twoPhaseCommit,
  znodes,
  gfs,
};

/** Runs the subjects' witnesses. The result for a bug is whether one of a few seeds exposes it, or null if it has no witness. */
export function playWitnesses(
  subjects: ReadonlyMap<string, OwnSubject>,
): (bug: BugInfo) => boolean | null {
  return (bug) => {
    const subject = [...subjects.values()].find(({ bugs }) => bugs.includes(bug));
    const witness = subject && witnessesOf[subject.name]?.[bug.id];
    if (subject === undefined || witness === undefined) return null;
    return seeds.some((seed) =>
      runWitness({ witness, subject, bug, seed }).findings.some(
        ({ kind }) => kind === witness.shows,
      ),
    );
  };
}

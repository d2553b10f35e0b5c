import type { Bug, NodeProgram } from "../../interfaces/program.ts";
import type { BugInfo, OwnSubject } from "../../interfaces/subject.ts";
import type { Witness } from "../../interfaces/witness.ts";
import type { RaftRules } from "../../raft/core/raft-state.ts";
import { witnesses as gfs } from "../../subjects/gfs/witnesses.ts";
import { witnesses as kvsrv } from "../../subjects/kvsrv/witnesses.ts";
import { witnesses as primaryBackup } from "../../subjects/primary-backup/witnesses.ts";
import { witnesses as raftKv } from "../../subjects/raft-kv/witnesses.ts";
import { witnesses as twoPhaseCommit } from "../../subjects/two-phase-commit/witnesses.ts";
import { witnesses as znodes } from "../../subjects/znodes/witnesses.ts";
import { chooseElectionTimeouts } from "./choose-election-timeouts.ts";
import { runWitness } from "./run-witness.ts";

/** A witness relies on timing, so it may need another seed. */
const seedsMax = 8;

type Rules = { readonly raft: RaftRules };

/** The witnesses of each subject that has any. */
const witnessesOf: Readonly<Record<string, Readonly<Record<string, Witness>>>> = {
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
  const plays = new Map<BugInfo, () => boolean>();
  for (const subject of subjects.values()) {
    const program = subject.program as NodeProgram<Rules>;
    for (const info of subject.bugs) {
      const witness = witnessesOf[subject.name]?.[info.id];
      if (witness === undefined) continue;
      const bug = info.bug as Bug<Rules> | null;
      const planted = { ...subject, openClient: info.openClient ?? subject.openClient };
      plays.set(info, () =>
        isShown({ witness, program, subject: planted, bug, chooseElectionTimeouts }),
      );
    }
  }
  return (bug) => plays.get(bug)?.() ?? null;
}

function isShown(request: Omit<Parameters<typeof runWitness<Rules>>[0], "seed">): boolean {
  for (let seed = 1; seed <= seedsMax; seed++) {
    const { findings } = runWitness({ ...request, seed });
    if (findings.some(({ kind }) => kind === request.witness.shows)) return true;
  }
  return false;
}

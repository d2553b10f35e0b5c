import type { ProgramSubject } from "../interfaces/subject.ts";
import { subject as gfs } from "../subjects/gfs/subject.ts";
import { subject as kvsrv } from "../subjects/kvsrv/subject.ts";
import { subject as primaryBackup } from "../subjects/primary-backup/subject.ts";
import { subject as raftKv } from "../subjects/raft-kv/subject.ts";
import { subject as twoPhaseCommit } from "../subjects/two-phase-commit/subject.ts";
import { subject as znodes } from "../subjects/znodes/subject.ts";
import { loadOwn } from "./load-own.ts";

const builtIn: readonly ProgramSubject[] = [
  kvsrv,
  raftKv,
  primaryBackup,
  twoPhaseCommit,
  znodes,
  gfs,
];

/** Every system that can be tested, in the order of `whitewater list systems`. */
export async function loadSubjects(): Promise<readonly ProgramSubject[]> {
  const folder = new URL("../subjects/", import.meta.url);
  const own = await loadOwn<{ subject: ProgramSubject }>(
    folder,
    (name) => `${name}/subject`,
    builtIn,
  );
  return [...builtIn, ...own.map(({ subject }) => subject)];
}

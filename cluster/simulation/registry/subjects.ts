import type { ProgramSubject } from "../../interfaces/subject.ts";
import { subject as gfs } from "../built-in/gfs/subject.ts";
import { subject as kvsrv } from "../built-in/kvsrv/subject.ts";
import { subject as primaryBackup } from "../built-in/primary-backup/subject.ts";
import { subject as raftKv } from "../built-in/raft-kv/subject.ts";
import { subject as twoPhaseCommit } from "../built-in/two-phase-commit/subject.ts";
import { subject as znodes } from "../built-in/znodes/subject.ts";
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
  const folder = new URL("../built-in/", import.meta.url);
  const own = await loadOwn<{ subject: ProgramSubject }>(
    folder,
    (name) => `${name}/subject`,
    builtIn,
  );
  return [...builtIn, ...own.map(({ subject }) => subject)];
}

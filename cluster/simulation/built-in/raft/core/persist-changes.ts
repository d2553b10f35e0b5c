import type { Compaction, Persist } from "./inputs-and-effects.ts";
import type { HardState } from "./persistent-state.ts";
import type { Raft } from "./raft-state.ts";

/**
 * Returns what must be persisted: everything that changed, including the term and vote unless `isSame`. This is computed in one
 * place so that no handler can forget it. A vote lost in a crash could be cast twice in one term (§5.2).
 */
export function persistChanges(raft: Raft, isSame: boolean): Persist | null {
  const change = raft.log.takeChange();
  if (isSame && change === null && !raft.isSnapshotNew) return null;

  const { currentTerm, votedFor } = raft;
  const latest = raft.persisting.at(-1) ?? raft.durable;
  const hardState = isSame ? latest.hardState : { currentTerm, votedFor };
  const { lastIndex } = raft.log;
  raft.persistSequence += 1;
  const cut = change?.truncateFrom ?? null;
  if (cut !== null) {
    // A write in flight still contains the truncated entries, so it proves nothing about their replacements.
    for (const one of [raft.durable, ...raft.persisting]) {
      one.lastIndex = Math.min(one.lastIndex, cut - 1);
    }
  }
  const saved = raft.rules.savedHardState(hardState);
  const compaction = takeCompaction(raft, saved);
  raft.persisting.push({ sequence: raft.persistSequence, hardState, lastIndex });
  return {
    sequence: raft.persistSequence,
    hardState: isSame ? null : saved,
    truncateFrom: cut,
    first: change?.first ?? lastIndex + 1,
    entries: change?.entries ?? [],
    compaction,
  };
}

function takeCompaction(raft: Raft, hardState: HardState): Compaction | null {
  const { snapshot, isSnapshotNew } = raft;
  if (snapshot === null || !isSnapshotNew) return null;
  raft.isSnapshotNew = false;
  return { snapshot, hardState, entries: raft.log.entries() };
}

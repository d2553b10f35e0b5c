import type { Op } from "../history/history.ts";
import { type Change, type Feed, hasHappened, type Key, type Sighting } from "./feed.ts";
import type { Violation } from "./violations.ts";

// Rules of the `change-feed` checker for revisions. A sighting is a revision in a response that changed nothing, such as that of
// a read. Revisions are compared within a lane, which is all keys, or one key with `order: per-key`.

/** An operation that has a revision. `settled` is the moment from which it binds later operations. */
type Mark = {
  readonly key: Key;
  readonly call: Op;
  readonly settled: number;
  readonly revision: number;
  readonly isWrite: boolean;
};

/** Finds the revisions that two writes share, and those that go back in time. */
export function checkRevisions({ changes, sightings, promises }: Feed): Violation[] {
  const numbered = changes.filter((one) => hasHappened(one) && !Number.isNaN(one.revision));
  const writes = numbered.map((one) => markOf(one, one.write.settled));
  if (!promises.isLinearizable) return [...shared(writes), ...backward(writes, writes)];
  const seen = sightings.map(sightingMark);
  // A feed may be a little ahead of the reads, so only a response binds them.
  const acknowledged = numbered.flatMap((one) =>
    seen.length > 0 && one.write.end?.type === "ok" ? markOf(one, one.write.end.index) : [],
  );
  return [
    ...shared(writes),
    ...backward([...writes, ...seen], writes),
    ...backward([...acknowledged, ...seen], seen),
  ];
}

function markOf({ key, write, revision }: Change, settled: number): Mark {
  return { key, call: write.call, settled, revision, isWrite: true };
}

function sightingMark({ key, call, end, revision }: Sighting): Mark {
  return { key, call, settled: end.index, revision, isWrite: false };
}

function shared(writes: readonly Mark[]): Violation[] {
  const sorted = writes.toSorted((a, b) => a.key.lane - b.key.lane || a.revision - b.revision);
  const found: Violation[] = [];
  sorted.forEach(({ key, call, revision }, at) => {
    const other = sorted[at - 1];
    if (other?.revision !== revision || other.key.lane !== key.lane || other.call === call) return;
    const reason = `${nameOf(other.call)} and ${nameOf(call)} both got revision ${revision}`;
    found.push({ name: "shared-revision", key, reason, blamed: call, related: [other.call] });
  });
  return found;
}

/** Compares each of `later` with the highest revision that was settled when it began. */
function backward(earlier: readonly Mark[], later: readonly Mark[]): Violation[] {
  const settled = earlier.toSorted((a, b) => a.settled - b.settled || 0);
  const highest: Mark[] = [];
  const found: Violation[] = [];
  let next = 0;
  for (const one of later.toSorted((a, b) => a.call.index - b.call.index)) {
    const { key, call, revision, isWrite } = one;
    for (; Number(settled[next]?.settled) < call.index; next++) {
      const mark = settled[next] as Mark;
      if (!(mark.revision <= Number(highest[mark.key.lane]?.revision)))
        highest[mark.key.lane] = mark;
    }
    const top = highest[key.lane];
    if (top === undefined || revision > top.revision) continue;
    // Two writes with one revision are reported as sharing it.
    if (revision === top.revision && (!isWrite || top.isWrite)) continue;
    const reason = `${nameOf(call)} got revision ${revision}, although ${nameOf(top.call)} had got ${top.revision} before it began`;
    found.push({ name: "backward-revision", key, reason, blamed: call, related: [top.call] });
  }
  return found;
}

/** `the put of k1 (op 17)`. */
function nameOf({ f, key, index }: Op): string {
  return `the ${f}${key === undefined ? "" : ` of ${key}`} (op ${index})`;
}

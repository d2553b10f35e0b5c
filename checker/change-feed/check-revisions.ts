import type { Op } from "../history/history.ts";
import { type Change, type Feed, hasHappened, type Sighting } from "./feed.ts";
import type { Violation } from "./violations.ts";

// Rules of the `change-feed` checker for revisions. A sighting is a revision in a response that changed nothing, such as that of
// a read. Revisions are compared within a lane, which is all keys, or one key with `order: per-key`.

/** An operation that has a revision. */
type Mark = Change | Sighting;

const isWrite = (mark: Mark): mark is Change => "write" in mark;
const callOf = (mark: Mark): Op => (isWrite(mark) ? mark.write.call : mark.call);
const respondedAt = (mark: Mark): number => Number((isWrite(mark) ? mark.write : mark).end?.index);
const settledAt = (mark: Mark): number => (isWrite(mark) ? mark.write.settled : mark.end.index);

/** Finds the revisions that two writes share, and those that go back in time. */
export function checkRevisions({ changes, sightings, promises }: Feed): Violation[] {
  const writes = changes.filter((one) => hasHappened(one) && !Number.isNaN(one.revision));
  if (!promises.isLinearizable) return [...shared(writes), ...backward(writes, settledAt, writes)];
  // A feed may be a little ahead of the reads, so only a response binds them.
  const acknowledged = writes.filter(({ write }) => write.end?.type === "ok");
  return [
    ...shared(writes),
    ...backward([...writes, ...sightings], settledAt, writes),
    ...backward([...acknowledged, ...sightings], respondedAt, sightings),
  ];
}

function shared(writes: readonly Change[]): Violation[] {
  const sorted = writes.toSorted((a, b) => a.key.lane - b.key.lane || a.revision - b.revision);
  const found: Violation[] = [];
  sorted.forEach(({ key, write, revision }, at) => {
    const other = sorted[at - 1];
    if (other?.revision !== revision || other.key.lane !== key.lane || other.write === write)
      return;
    const [first, blamed] = [other.write.call, write.call];
    const reason = `${nameOf(first)} and ${nameOf(blamed)} both got revision ${revision}`;
    found.push({ name: "shared-revision", key, reason, blamed, related: [first] });
  });
  return found;
}

/**
 * Compares each of `later`, which are in the order of their calls, with the highest revision that bound it when it began.
 * `bindsFrom` is the moment from which one of `earlier` does so.
 */
function backward(
  earlier: readonly Mark[],
  bindsFrom: (mark: Mark) => number,
  later: readonly Mark[],
): Violation[] {
  const binding = earlier.toSorted((a, b) => bindsFrom(a) - bindsFrom(b) || 0);
  const highest: Mark[] = [];
  const found: Violation[] = [];
  let next = 0;
  for (const one of later) {
    const { key, revision } = one;
    const call = callOf(one);
    for (let mark = binding[next]; mark && bindsFrom(mark) < call.index; mark = binding[++next]) {
      if (!(mark.revision <= Number(highest[mark.key.lane]?.revision)))
        highest[mark.key.lane] = mark;
    }
    const top = highest[key.lane];
    if (top === undefined || revision > top.revision) continue;
    // Two writes with one revision are reported as sharing it.
    if (revision === top.revision && (!isWrite(one) || isWrite(top))) continue;
    const reason = `${nameOf(call)} got revision ${revision}, although ${nameOf(callOf(top))} had got ${top.revision} before it began`;
    found.push({ name: "backward-revision", key, reason, blamed: call, related: [callOf(top)] });
  }
  return found;
}

/** `the put of k1 (op 17)`. */
function nameOf({ f, key, index }: Op): string {
  return `the ${f}${key === undefined ? "" : ` of ${key}`} (op ${index})`;
}

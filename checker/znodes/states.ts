import { isSameJson } from "../base/json.ts";
import type { Op } from "../history/history.ts";
import { type Answer, givenBy, isAbsent, writes, type ZnodeHistory } from "./answers.ts";
import { type Contradiction, describe } from "./contradiction.ts";

// The rules of the `znodes` checker for the contents of a key. An `Answer` has the arguments (`given`) and the response (`told`)
// of an operation. Its zxid is its position in the order of all writes, and `mzxid` is the zxid of the write that a read saw.

/** A key's state since a given response. `znode` is null if there is no znode. */
type State = { readonly by: Answer; readonly znode: Znode | null };
/** `owner` is the session of an ephemeral znode, null for any other znode, and undefined if unknown. */
type Znode = {
  readonly value: unknown;
  readonly version: number | undefined;
  readonly owner: string | null | undefined;
};

/**
 * Follows each key through its responses in zxid order. A read must show the last write, a conditional write succeeds iff the
 * version matches, and an ephemeral znode stays while its session writes. If a write of unknown outcome may have come between
 * two responses, the later response is trusted.
 */
export function* checkStates(history: ZnodeHistory): Generator<Contradiction> {
  const { answers, written, unplaced } = history;
  const lastWrites = new Map(written.map((write) => [write.session, write]));
  const onKeys = answers.filter(({ call }) => call.f !== "create-sequential");
  for (const [key, own] of Map.groupBy(onKeys, ({ key }) => key)) {
    own.sort((a, b) => a.zxid - b.zxid || Number(b.kind === "write") - Number(a.kind === "write"));
    const unknown = (unplaced.get(key) ?? []).filter(({ f }) => writes.includes(f));
    yield* checkKey(own, unknown, lastWrites);
  }
}

function* checkKey(
  own: readonly Answer[],
  unknown: readonly Op[],
  lastWrites: ReadonlyMap<string, Answer>,
): Generator<Contradiction> {
  const hasEphemerals = [...own.map(({ call }) => call), ...unknown].some(
    ({ f }) => f === "create-ephemeral",
  );
  let state: State | null = null;
  for (const answer of own) {
    const { ifVersion } = answer.given;
    const { version } = answer.told;
    const isMismatch =
      ifVersion !== undefined && version !== undefined && version !== ifVersion + 1;
    if (answer.kind === "write" && isMismatch) {
      const why = "succeeded although the znode had a different version";
      yield { kind: "duplicate-version", wrong: answer, others: [], why };
    }
    if (state !== null && !fits(answer, state.znode)) {
      const between = unknown.filter(({ index }) => index < answer.end.index);
      if (!isExplained(answer, state, between)) yield* contradict(answer, state, lastWrites);
      state = null;
    }
    state = stateAfter(answer, hasEphemerals ? undefined : null) ?? state;
  }
}

function foundNothing({ kind, call, end, told }: Answer): boolean {
  if (kind === "read") return isAbsent(told);
  return kind === "refusal" ? end.error === "ErrNoKey" : call.f.startsWith("create");
}

/** Whether a key that holds `znode` would give this response. */
function fits(answer: Answer, znode: Znode | null): boolean {
  if (znode === null || foundNothing(answer)) return znode === null && foundNothing(answer);
  const { kind, end, told } = answer;
  const { ifVersion } = answer.given;
  const has = (version: number | undefined): boolean =>
    version === undefined || (znode.version ?? version) === version;
  if (kind === "read")
    return isSameJson(told.value ?? null, znode.value ?? null) && has(told.version);
  if (kind === "refusal")
    return end.error === "exists" || ifVersion === undefined || znode.version !== ifVersion;
  return has(told.version === undefined ? ifVersion : told.version - 1);
}

function isExplained(answer: Answer, { by }: State, unknown: readonly Op[]): boolean {
  if (foundNothing(answer)) return unknown.some(({ f }) => f === "delete");
  if (answer.kind !== "read") return unknown.some(({ f }) => f !== "delete");
  const { value, mzxid = Infinity } = answer.told;
  return (
    mzxid > by.zxid &&
    unknown.some((call) => isSameJson(givenBy(call).value ?? null, value ?? null))
  );
}

function* contradict(
  wrong: Answer,
  { by, znode }: State,
  lastWrites: ReadonlyMap<string, Answer>,
): Generator<Contradiction> {
  if (znode === null || znode.owner === null || !foundNothing(wrong)) {
    const kind = by.kind === "write" && foundNothing(wrong) ? "lost-write" : "unordered";
    const why = `does not follow from ${describe(by)}, and there is no write between them`;
    yield { kind, wrong, others: [by], why };
    return;
  }
  // The znode may have been deleted when its session ended.
  const alive = lastWrites.get(znode.owner ?? "");
  if (alive === undefined || alive.zxid < wrong.zxid) return;
  const why = `did not find the ephemeral znode of session ${znode.owner}, although that session was still alive: ${describe(alive)}`;
  const kind = wrong.kind === "write" ? "broken-lock" : "wrong-ephemeral";
  yield { kind, wrong, others: [by, alive], why };
}

/** Null if the response does not reveal the state. `defaultOwner` is the owner to use if the response names none. */
function stateAfter(by: Answer, defaultOwner: Znode["owner"]): State | null {
  const { kind, call, given, told, session } = by;
  if (kind === "write" ? call.f === "delete" : foundNothing(by)) return { by, znode: null };
  if (kind === "refusal") return null;
  if (kind === "read") {
    const owner = told.owner === undefined ? defaultOwner : (told.owner?.toString() ?? null);
    return { by, znode: { value: told.value, version: told.version, owner } };
  }
  if (call.f === "set")
    return { by, znode: { value: given.value, version: told.version, owner: defaultOwner } };
  return {
    by,
    znode: { value: given.value, version: 0, owner: call.f === "create" ? null : session },
  };
}

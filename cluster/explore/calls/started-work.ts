// A request may rightly arrive between two commits of a worker. To judge such a race, the checker needs to know what each has written.
import type { TrialLine } from "porcupine-ts";
import { writtenWordsOf } from "porcupine-ts/internal";
import type { SeenCall } from "../../interfaces/named-calls.ts";
import { isCommit, isWrite } from "../plan/conflicts.ts";

/** The calls of a worker, on either side of its hold. */
type Halves = { readonly before: readonly SeenCall[]; readonly rest: readonly SeenCall[] };

export type Meeting = {
  readonly worker: Halves;
  /** In a control: the worker's calls from the place of the hold on. */
  readonly usualRest: readonly SeenCall[];
  readonly request: readonly SeenCall[];
  /** The position of the request's call that waited for the worker's lock, or -1. */
  readonly blockedAt: number;
};

export function wordsOfMeeting(meeting: Meeting): Pick<TrialLine, "committed" | "requested"> {
  return {
    committed: [...new Set(committedWords(meeting))],
    requested: [...new Set(updatedWords(meeting.request))],
  };
}

/** What the worker had committed when the request arrived. A request that waits for its lock arrives after the next commit. */
function committedWords({ worker, usualRest, request, blockedAt }: Meeting): string[] {
  const earlier = durableWords(worker.before);
  const blocked = request[blockedAt];
  if (blocked === undefined) return earlier;
  const isRelease = ({ kind, callee }: SeenCall) => kind === "write" && callee === blocked.callee;
  // After its last commit, a worker has finished, so the request must leave the state of a control.
  if (usualRest.findLastIndex(isWrite) <= usualRest.findIndex(isRelease)) return [];
  const awaited = worker.rest.slice(0, worker.rest.findIndex(isRelease) + 1);
  // The commit may have overwritten what the request wrote before it waited.
  const exposed = updatedWords(request.slice(0, blockedAt)).map((word) => word.toLowerCase());
  const later = durableWords([...worker.before, ...awaited]);
  return [...earlier, ...later.filter((word) => !exposed.includes(word.toLowerCase()))];
}

/** The words of the writes up to the last commit. */
function durableWords(calls: readonly SeenCall[]): string[] {
  const durable = calls.slice(0, calls.findLastIndex(({ kind }) => kind === "write") + 1);
  return durable.filter(isWrite).flatMap(writtenWordsOf);
}

/** An insertion overwrites nothing, unless it is an upsert. */
function updatedWords(calls: readonly SeenCall[]): string[] {
  const onlyInserts = ({ name, text }: SeenCall) =>
    /^insert/i.test(name) && !/\bupdate\b/i.test(text);
  return calls
    .filter((call) => isWrite(call) && !isCommit(call) && !onlyInserts(call))
    .flatMap(writtenWordsOf);
}

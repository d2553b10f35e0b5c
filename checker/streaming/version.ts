import { never } from "../history/operations.ts";
import { beforeAll, type StreamOperation, type Token } from "./stream-operation.ts";

/** One version of a key, and when it can have begun. */
export type Version = {
  number: number;
  /** The earliest start that the constraints so far allow; `never` means not yet, if ever. */
  least: number;
  /** A lower bound other than the writers' calls, and the operation that it comes from. */
  low: number;
  lowFrom: StreamOperation | null;
  /** The return of the first operation that proves this version or a later one; otherwise `never`. */
  bound: number;
  boundFrom: StreamOperation | null;
  /** Set once the version has been read, or its write has been acknowledged. */
  value: Token | undefined;
  isWritten: boolean;
  /** Puts that may have created it. */
  writers: StreamOperation[];
  /**
   * Rejected puts that expected the previous version. If this version began after such a put's return, the previous version
   * began after its call.
   */
  links: readonly StreamOperation[];
};

export const noLinks: readonly StreamOperation[] = [];

/** Creates a version that no operation has written, seen or is waiting for yet. */
export function create(number: number, least: number): Version {
  return {
    number,
    least,
    low: beforeAll,
    lowFrom: null,
    bound: never,
    boundFrom: null,
    value: undefined,
    isWritten: false,
    writers: [],
    links: noLinks,
  };
}

/** The first moment from `low` on at which one of the writers may have taken effect. */
export function leastOf({ number, writers, low }: Version): number {
  if (number === 0) return low;
  let least = never;
  for (let place = 0; place < writers.length; place++) {
    const { call, return: end } = writers[place] as StreamOperation;
    const from = call > low ? call : low;
    if (end >= low && from < least) least = from;
  }
  return least;
}

import type { Op } from "../../history/history.ts";
import { isServed } from "../../history/served.ts";
import { majorityIn, type Stretch } from "./excuses.ts";

/** Reads a history line by line. */
export type UnservedTimes = {
  push(op: Op): void;
  /** Called once, after the last line. */
  end(): readonly Stretch[];
};

/**
 * Finds the periods in which clients were waiting and none was served, in time order. A period ends when an operation is
 * served or, if clients pause before that, with the last unserved one. Time without a connected majority is excluded.
 */
export function unservedTimes(): UnservedTimes {
  const times: Stretch[] = [];
  let lastNs = 0;
  let hasMajority = true;
  let inFlight = 0;
  /** When the period began; null while no client is waiting. */
  let sinceNs: number | null = null;
  /** When the period's last operation ended without being served. */
  let failedNs: number | null = null;
  /** When clients resumed after a pause; null once one of the new operations also went unserved. */
  let resumedNs: number | null = null;

  function end(atNs: number | null): void {
    if (sinceNs !== null && resumedNs !== null && failedNs !== null) {
      times.push({ fromNs: sinceNs, toNs: failedNs });
      sinceNs = resumedNs;
    }
    if (sinceNs !== null && atNs !== null) times.push({ fromNs: sinceNs, toNs: atNs });
    [sinceNs, failedNs, resumedNs] = [null, null, null];
  }

  function push(op: Op): void {
    const { process, type, time } = op;
    lastNs = time;
    const majority = majorityIn(op);
    if (majority !== null && majority !== hasMajority) {
      hasMajority = majority;
      end(time);
      if (majority && inFlight > 0) sinceNs = time;
    }
    if (process === "nemesis") return;
    if (type === "invoke") {
      if (sinceNs !== null && inFlight === 0) resumedNs ??= time;
      if (hasMajority) sinceNs ??= time;
      inFlight++;
      return;
    }
    inFlight--;
    if (isServed(op)) {
      end(time);
      if (hasMajority && inFlight > 0) sinceNs = time;
    } else if (sinceNs !== null) {
      [failedNs, resumedNs] = [time, null];
    }
  }
  return {
    push,
    end: () => {
      end(inFlight > 0 ? lastNs : failedNs);
      return times;
    },
  };
}

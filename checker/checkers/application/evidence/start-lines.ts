import { plural } from "../../../base/plural.ts";

// What a history records about `explore.starts`, which kills a service after each write of its first start, such as a step of a
// migration, and then starts it again. A control is a boot without a kill. The status `held` means that the write passed.

/** A write of a service's first start. */
export type StartWrite = {
  /** Such as `start:migrate:db:INSERT versions 3fa2#2`. */
  readonly name: string;
  readonly caller: string;
  readonly callee: string;
  /** The name of the call, and its position among the calls with that name, from 1. */
  readonly call: string;
  readonly occurrence: number;
  readonly text: string;
};

/** The value of the line `start-writes`. `leftOut` has a clause for each thing that gets no trial. */
export type StartWritesLine = {
  readonly writes: readonly StartWrite[];
  readonly leftOut: readonly string[];
  /** Whether the run passes only if it tries them all. Absent in a sample, and in earlier releases. */
  readonly needsAll?: true;
};

/** The value of a line `start-trial`: one boot with empty data. */
export type StartLine = {
  /** Its number in the logs. */
  readonly boot: number;
  /** The name of the write that the kill waited for. A control has none. */
  readonly write?: string;
  readonly isKilled: boolean;
  /** Why the application did not start, or did not work. */
  readonly problem?: string;
  /** The host or the driver caused the problem, or a check could not decide. */
  readonly isOfHost?: boolean;
};

type StartStatus = { status: "held" | "broken" | "undecided" | "untested"; reason?: string };

/** A write is `broken` if two of its kills failed with a control between them, and all controls between them passed. */
export function statusOfStart(name: string, boots: readonly StartLine[]): StartStatus {
  const own = boots.filter(({ write }) => write === name);
  const failed = own.filter(({ problem }) => problem !== undefined);
  const blamed = failed.filter(({ isKilled, isOfHost }) => isKilled && !isOfHost);
  const [first = 0, last = 0] = [blamed[0]?.boot, blamed.at(-1)?.boot];
  const controls = boots.filter(({ write, boot }) => !write && first < boot && boot < last);
  if (controls.length > 0 && controls.every(({ problem }) => problem === undefined))
    return { status: "broken" };
  if (failed[0]) {
    const share = `${failed.length} of ${plural(own.length, "fresh start")}`;
    return {
      status: "undecided",
      reason: `${share} failed, but the kill may not be the cause: ${failed[0].problem}`,
    };
  }
  if (own.some(({ isKilled }) => isKilled)) return { status: "held" };
  const reason = own[0] ? "a later start did not make that write" : "the budget ended first";
  return { status: "untested", reason };
}

import type { Verdict } from "porcupine-ts";
import { mergeVerdicts } from "porcupine-ts/internal";

// These types are part of result.schema.json, like those in result.ts.

/**
 * `required`: the files ask for it, and the plan arranges it. `optional`: it depends on chance. `excluded`: the files opt out, or
 * the setup cannot observe it.
 */
export type Need = "required" | "optional" | "excluded";

/** Something that a run should show. */
export type Claim = {
  /** The same in every run: a family, then what it is about, such as `fault/kill` or `failover/shard:b`. */
  readonly id: string;
  /** A noun phrase, such as `failover in shard b`. */
  readonly text: string;
  readonly need: Need;
  /** The setting that decides `need`. */
  readonly source: string;
  /** For the family `check`: the name of the check that settles it. */
  readonly check?: string;
  /** Set for an untested optional claim that some other run of a campaign must test. */
  readonly isOwed?: true;
};

/** A claim, and what the run showed of it. */
export type SettledClaim = Claim &
  (
    | {
        readonly status: "held";
        /**
         * The number of operations, faults or events that show it.
         * @minimum 1
         */
        readonly witnesses: number;
        readonly evidence: string;
        /** For the family `state`: how many of the witnesses came under each kind of fault. */
        readonly underFaults?: Readonly<Record<string, number>>;
      }
    | {
        readonly status: "violated" | "undecided";
        /** The summary of the check. */
        readonly reason: string;
      }
    | {
        readonly status: "untested";
        /** The same for all runs with this cause. */
        readonly code: string;
        /** What was missing, and what to change. */
        readonly reason: string;
      }
  );

export type ClaimStatus = SettledClaim["status"];

type Standing = Pick<SettledClaim, "need" | "status">;

/** Whether the claim keeps a run from being `valid`, although nothing contradicts it. */
export function isMissing({ need, status }: Standing): boolean {
  return need === "required" && status === "untested";
}

/** The verdict of a run. Without a claim that held, it is `vacuous`. */
export function verdictOf(claims: readonly Standing[]): Verdict {
  const verdicts = { held: "valid", violated: "invalid", undecided: "unknown" } as const;
  return mergeVerdicts(
    claims.flatMap(({ need, status }): Verdict[] => {
      if (status !== "untested") return [verdicts[status]];
      return isMissing({ need, status }) ? ["vacuous"] : [];
    }),
  );
}

/** A claim that no evidence was counted for. The reason is also its source. */
export function leftOutClaim(
  id: string,
  text: string,
  reason: string,
  need: Need = "optional",
): SettledClaim {
  return { id, text, need, source: reason, status: "untested", code: "left-out", reason };
}

/** `failover` for `failover/shard:b`. */
export function familyOf({ id }: Pick<Claim, "id">): string {
  return id.split("/", 1)[0] ?? id;
}

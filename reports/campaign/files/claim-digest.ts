import type { ClaimStatus, Need, SettledClaim } from "../../claims/claim.ts";
import { groupBy } from "../../group-by.ts";
import { fieldsOf, isListOf, isNumber, isRecord, isText } from "../../schema/shapes.ts";

/** The status of a claim, or its need if it was not tested. `owed` is optional for the run, but required of the campaign. */
export type Standing = Exclude<ClaimStatus, "untested"> | Need | "owed";

/** How often a run reached a state: in all, and under each kind of fault. */
export type Reached = {
  readonly count: number;
  readonly underFaults: Readonly<Record<string, number>>;
};

/** `reason` says why the claim was not tested. For an excluded claim, it is the setting. */
type Words = { readonly text: string; readonly reason?: string };

/** The compact form in which `campaign.json` stores a run's claims: what it should have shown, such as a failover. */
export type ClaimDigest = {
  readonly ids: Readonly<Partial<Record<Standing, readonly string[]>>>;
  /** By id. See `withoutRepeatedWords`. */
  readonly words?: Readonly<Record<string, Words>>;
  /** By the id of a state's claim. */
  readonly reached?: Readonly<Record<string, Reached>>;
};

export type ClaimEntry = Words & { readonly id: string; readonly standing: Standing };

export function claimDigest(claims: readonly SettledClaim[]): ClaimDigest {
  const digest = digestOfEntries(
    claims.map((claim) => {
      const { id, text, need, source } = claim;
      if (claim.status !== "untested") return { id, text, standing: claim.status };
      const standing = claim.isOwed ? "owed" : need;
      return { id, text, standing, reason: need === "excluded" ? source : claim.reason };
    }),
  );
  const reached = claims.flatMap((claim) =>
    claim.status === "held" && claim.underFaults
      ? [[claim.id, { count: claim.witnesses, underFaults: claim.underFaults }]]
      : [],
  );
  return reached.length === 0 ? digest : { ...digest, reached: Object.fromEntries(reached) };
}

export function digestOfEntries(entries: readonly ClaimEntry[]): ClaimDigest {
  const ids = groupBy(entries, ({ standing }) => standing).map((same) => {
    return [same[0].standing, [...new Set(same.map(({ id }) => id))]];
  });
  const words = entries.map(({ id, standing: _, ...own }) => [id, own]);
  return { ids: Object.fromEntries(ids), words: Object.fromEntries(words) };
}

type WithClaims = { readonly subject?: string; readonly claims?: ClaimDigest };

/**
 * Returns a function that drops the words of a run's claims, unless one of its statuses is new for its system. The words are
 * several times as large as the ids, and a campaign can have 100,000 runs.
 */
export function withoutRepeatedWords(): <Run extends WithClaims>(run: Run) => Run {
  const seen = new Set<string>();
  return (run) => {
    if (run.claims === undefined) return run;
    const [{ words: _, ...claims }, before] = [run.claims, seen.size];
    for (const [standing, own] of Object.entries(claims.ids)) {
      for (const id of own) seen.add(`${run.subject} ${standing} ${id}`);
    }
    return seen.size > before ? run : { ...run, claims };
  };
}

export function isClaimDigest(value: unknown): value is ClaimDigest {
  const { ids, words = {}, reached = {} } = fieldsOf(value);
  const hasOnly = (all: unknown, is: (one: unknown) => boolean) =>
    isRecord(all) && Object.values(all).every(is);
  const isReached = ({ count, underFaults }: Record<string, unknown>) =>
    isNumber(count) && hasOnly(underFaults, isNumber);
  return (
    hasOnly(ids, (own) => isListOf(own, isText)) &&
    hasOnly(words, (one) => hasOnly(one, isText)) &&
    hasOnly(reached, (one) => isReached(fieldsOf(one)))
  );
}

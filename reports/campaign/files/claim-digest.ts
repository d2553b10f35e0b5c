import type { ClaimStatus, Need, SettledClaim } from "../../claims/claim.ts";
import { groupBy } from "../../group-by.ts";
import { fieldsOf, isListOf, isRecord, isText } from "../../schema/shapes.ts";

/** The status of a claim, or its need if it was not tested. */
export type Standing = Exclude<ClaimStatus, "untested"> | Need;

/** `reason` says why the claim was not tested. For an excluded claim, it is the setting. */
type Words = { readonly text: string; readonly reason?: string };

/** The claims of a campaign's run. */
export type ClaimDigest = {
  readonly ids: Readonly<Partial<Record<Standing, readonly string[]>>>;
  /** By id. See `withoutRepeatedWords`. */
  readonly words?: Readonly<Record<string, Words>>;
};

export type ClaimEntry = Words & { readonly id: string; readonly standing: Standing };

export function claimDigest(claims: readonly SettledClaim[]): ClaimDigest {
  return digestOfEntries(
    claims.map((claim) => {
      const { id, text, need, source } = claim;
      if (claim.status !== "untested") return { id, text, standing: claim.status };
      return { id, text, standing: need, reason: need === "excluded" ? source : claim.reason };
    }),
  );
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
    const [{ ids }, before] = [run.claims, seen.size];
    for (const [standing, own] of Object.entries(ids)) {
      for (const id of own) seen.add(`${run.subject} ${standing} ${id}`);
    }
    return seen.size > before ? run : { ...run, claims: { ids } };
  };
}

export function isClaimDigest(value: unknown): value is ClaimDigest {
  const { ids, words = {} } = fieldsOf(value);
  const hasOnly = (all: unknown, is: (one: unknown) => boolean) =>
    isRecord(all) && Object.values(all).every(is);
  return (
    hasOnly(ids, (own) => isListOf(own, isText)) && hasOnly(words, (one) => hasOnly(one, isText))
  );
}

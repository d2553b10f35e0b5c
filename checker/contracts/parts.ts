import type { CheckPart, CheckResult } from "./checker.ts";

// A part is one aspect that a `valid` result may leave untested, such as the agreement of the replicas. Its witnesses are the
// operations or keys that did test it. A part without any adds a caveat to the summary.

/** A result before `withParts`. `shown` has the witnesses of each part, or a clause that says why the part has none. */
export type ShownResult = CheckResult & {
  readonly shown?: Readonly<Record<string, number | string>>;
};

/** An optional part. It needs no `lacking` if the checker says in `shown` why it has no witnesses. */
export function part(name: string, text: string, lacking = `nothing showed ${text}`): CheckPart {
  return { name, text, lacking };
}

/** Gives a result its parts, and a count for each. Only a `valid` result has witnesses, and its summary says what is lacking. */
export function withParts(
  { shown = {}, ...result }: ShownResult,
  declared: readonly CheckPart[] = [],
): CheckResult {
  if (declared.length === 0) return result;
  const witnesses: Record<string, number> = {};
  const parts = declared.map((one) => {
    const found = result.verdict === "valid" ? (shown[one.name] ?? 0) : "the check did not pass";
    witnesses[one.name] = typeof found === "number" ? found : 0;
    return typeof found === "number" ? one : { ...one, lacking: found };
  });
  const counted = { ...result, parts, witnesses };
  const caveats = caveatsOf(counted);
  if (caveats === "") return counted;
  return { ...counted, summary: result.summary + caveats, bareSummary: result.summary };
}

/** The end of a summary, for readers who have no claims. Empty unless a `valid` result has a part without witnesses. */
function caveatsOf({ verdict, parts = [], witnesses = {} }: CheckResult): string {
  const open = verdict === "valid" ? parts.filter(({ name }) => !witnesses[name]) : [];
  return [...new Set(open.map(({ lacking }) => `; ${lacking}`))].join("");
}

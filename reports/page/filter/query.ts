import { isClientName } from "../../wording/notation.ts";

/** What a term looks at; `any` = key, function, node, outcome, error, argument and result. */
type Field = "any" | (typeof fields)[number];

/** One condition of a search. */
export type Term =
  | {
      readonly field: Exclude<Field, "took">;
      /** Lowercased for substring matches. */
      readonly value: string;
      /** Matches the whole string instead of a substring. */
      readonly isExact: boolean;
      readonly isNegated: boolean;
    }
  | {
      readonly field: "took";
      /** Nanoseconds, exclusive. */
      readonly over: number;
      readonly under: number;
      readonly isNegated: boolean;
    };

export type Query = {
  /** All of them must hold. */
  readonly terms: readonly Term[];
  /** One sentence for each term that could not be parsed. These terms are ignored. */
  readonly problems: readonly string[];
};

const fields = [
  "key",
  "client",
  "group",
  "phase",
  "node",
  "f",
  "outcome",
  "error",
  "value",
  "version",
  "op",
  "took",
] as const;
/** Fields for which a colon means a substring match. */
const inPart: ReadonlySet<Field> = new Set(["any", "error", "value"]);
const numeric: ReadonlySet<Field> = new Set(["client", "version", "op"]);
const units = { ns: 1, us: 1e3, µs: 1e3, ms: 1e6, s: 1e9 } as const;

/**
 * Reads a search: words that must all occur (`"two words"` for a phrase, `-word` for one that must
 * not), and fields: `key:k3 client:7 f:put node:n2 outcome:unknown error:timeout value:v4
 * value=v4 version:5 op:1234 took>100ms took<2s group:readers phase:load`. A word that only looks like a field is a word.
 */
export function parseQuery(text: string): Query {
  const terms: Term[] = [];
  const problems: string[] = [];
  for (const [, sign, took, than, name = took, operator = than, quoted, bare] of text.matchAll(
    /(-?)(?:(took)\s*([<>])\s*|(\w+)([<>:=]))?(?:"([^"]*)"?|(\S+))/giu,
  )) {
    const value = quoted ?? bare ?? "";
    const term = termOf({ name, operator, value, isNegated: sign === "-" });
    if (typeof term === "string") problems.push(term);
    else if (term !== null) terms.push(term);
  }
  return { terms, problems };
}

type Parts = {
  readonly name: string | undefined;
  readonly operator: string | undefined;
  readonly value: string;
  readonly isNegated: boolean;
};

/** Returns an error message if the term cannot be parsed, and null if it is empty. */
function termOf({ name, operator, value, isNegated }: Parts): Term | string | null {
  const field = fields.find((known) => known === name?.toLowerCase());
  const isComparison = operator === ">" || operator === "<";
  if (field === "took") return tookTerm(operator ?? "", value, isNegated);
  if (field === undefined || isComparison) {
    const word = `${name ?? ""}${operator ?? ""}${value}`.toLowerCase();
    return word === "" ? null : { field: "any", value: word, isExact: false, isNegated };
  }
  if (numeric.has(field) && !/^\d+$/.test(value) && !(field === "client" && isClientName(value))) {
    return `${field} expects a number, not "${value}".`;
  }
  if (field === "outcome") return { field, value: value.toLowerCase(), isExact: true, isNegated };
  const isExact = operator === "=" || !inPart.has(field);
  return { field, value: isExact ? value : value.toLowerCase(), isExact, isNegated };
}

function tookTerm(operator: string, value: string, isNegated: boolean): Term | string {
  const [, digits, unit = "ms"] = /^(\d+(?:\.\d+)?)(ns|us|µs|ms|s)?$/u.exec(value) ?? [];
  if (digits === undefined || (operator !== ">" && operator !== "<")) {
    return `took expects a duration such as took>100ms, not "took${operator}${value}".`;
  }
  const ns = Number(digits) * units[unit as keyof typeof units];
  const [over, under] = operator === ">" ? [ns, Infinity] : [-Infinity, ns];
  return { field: "took", over, under, isNegated };
}

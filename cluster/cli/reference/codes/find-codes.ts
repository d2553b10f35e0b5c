import type { Code } from "./codes.ts";

const placeholder = /[A-Z]{4,}/g;

/** The entries for a code or a title, ignoring case. A code with placeholders counts only if no more specific one matches. */
export function findCodes(codes: readonly Code[], word: string): Code[] {
  const named = codes.filter(({ code, title }) =>
    [code, title].some((name) => name?.toLowerCase() === word.toLowerCase()),
  );
  if (named.length > 0) return named;
  const matching = codes.filter(({ code }) => patternOf(code).test(word));
  return matching.toSorted((one, other) => fixedLength(other) - fixedLength(one)).slice(0, 1);
}

function patternOf(code: string): RegExp {
  // Only the names in claims can have a slash, such as a call's path.
  const name = code.includes("/") ? ".+" : "[^/]+";
  return new RegExp(`^${code.split(placeholder).map(RegExp.escape).join(name)}$`, "i");
}

function fixedLength({ code }: Code): number {
  return code.replace(placeholder, "").length;
}

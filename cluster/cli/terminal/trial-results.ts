import { howToAccept, trialResults } from "../../../reports/explanation/by-checker/trial-view.ts";
import { shellWord } from "../../../reports/wording/pasteable.ts";
import type { Output } from "./output.ts";

const resultsShownMax = 10;

/** Prints the findings, the undecided results and the warnings of an exploration. */
export function printTrialResults(
  output: Output,
  result: Parameters<typeof trialResults>[0] & { readonly seed?: number | undefined },
): void {
  const sections = trialResults(result);
  // The seed chooses the arguments, which a finding may need.
  const seed = result.seed === undefined ? "" : ` --seed ${result.seed}`;
  for (const [title, all] of sections) {
    output.say(`\n  ${title}`);
    for (const { number, code, pattern, text, line, only } of all.slice(0, resultsShownMax)) {
      output.paragraph(
        `${number ? `${number}. ` : ""}[${[code, pattern?.toLowerCase() ?? []].flat().join(", ")}] ${text}`,
        "    ",
      );
      if (only) output.say(`      --only ${shellWord(only)}${seed}`);
      if (line && title !== "Accepted") output.say(`      ${line}`);
    }
    if (all.length > resultsShownMax)
      output.say(`    The report has ${all.length - resultsShownMax} more.`);
  }
  if (sections.some(([title, [first]]) => title !== "Accepted" && first?.line))
    output.paragraph(`\n${howToAccept}`, "  ");
}

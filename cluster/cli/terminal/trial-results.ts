import { howToAccept, trialResults } from "../../../reports/explanation/by-checker/trial-view.ts";
import type { Output } from "./output.ts";

const resultsShownMax = 10;

/** Prints the findings, the undecided results and the warnings of an exploration. */
export function printTrialResults(
  output: Output,
  result: Parameters<typeof trialResults>[0],
): void {
  const sections = trialResults(result);
  for (const [title, all] of sections) {
    output.say(`\n  ${title}`);
    for (const { number, code, pattern, text, line, replay } of all.slice(0, resultsShownMax)) {
      output.paragraph(
        `${number ? `${number}. ` : ""}[${[code, pattern?.toLowerCase() ?? []].flat().join(", ")}] ${text}`,
        "    ",
      );
      if (replay) output.say(`      Replay:   ${replay}`);
      if (line && title !== "Accepted") output.say(`      Baseline: ${line}`);
    }
    if (all.length > resultsShownMax)
      output.say(`    The report has ${all.length - resultsShownMax} more.`);
  }
  if (sections.some(([title, [first]]) => title !== "Accepted" && first?.line))
    output.paragraph(`\n${howToAccept}`, "  ");
}

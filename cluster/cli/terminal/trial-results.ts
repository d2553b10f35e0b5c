import { howToAccept, trialResults } from "../../../reports/explanation/by-checker/trial-view.ts";
import { findingCommands } from "../../../reports/wording/finding-commands.ts";
import type { NextTarget } from "../../../reports/wording/next-steps.ts";
import type { Output } from "./output.ts";

const resultsShownMax = 10;

/** Prints the findings, the undecided results and the warnings of an exploration. */
export function printTrialResults(
  output: Output,
  result: Parameters<typeof trialResults>[0],
  place?: NextTarget | null,
): void {
  const sections = trialResults(result);
  for (const [title, all] of sections) {
    output.say(`\n  ${title}`);
    for (const one of all.slice(0, resultsShownMax)) {
      const { number, name, pattern, text, line, replay } = one;
      const cause = pattern ? ` (${pattern.toLowerCase()})` : "";
      output.paragraph(
        number ? `${number}. ${name}${cause}: ${text}` : `[${name}] ${text}`,
        "    ",
      );
      const [again, save] = number && place ? findingCommands(one, place) : [];
      if (replay) output.say(`      Replay:   ${again?.command ?? replay}`);
      if (save) output.say(`      Save:     ${save.command}`);
      if (line && title !== "Accepted") output.say(`      Baseline: ${line}`);
    }
    if (all.length > resultsShownMax)
      output.say(`    The report has ${all.length - resultsShownMax} more.`);
  }
  if (sections.some(([title, [first]]) => title !== "Accepted" && first?.line))
    output.paragraph(`\n${howToAccept}`, "  ");
}

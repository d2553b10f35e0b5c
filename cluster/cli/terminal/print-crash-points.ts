import type { Row } from "../../../reports/summary/blocks.ts";
import { firstFew, plural } from "../../../reports/wording/describe.ts";
import type { RunOutcome } from "../../interfaces/run-outcome.ts";
import type { Output } from "./output.ts";

/**
 * Prints the outcomes of `explore` for a store, after the summary of the deciding run. A crash point is a kill or a power loss at
 * one file operation.
 */
export function printCrashPoints(output: Output, { crashPoints: all, verdict }: RunOutcome): void {
  if (all === undefined) return;
  if (all.length === 0) {
    output.paragraph(
      "\nNo crash point was tried. This run only traced the nodes, and crashed them at ordinary moments.",
      "  ",
    );
    return;
  }
  const row = (
    wanted: string,
    mark: NonNullable<Row["mark"]>,
    say: (names: string[]) => string,
  ) => {
    const label = wanted === "suspect" ? "likely cause" : wanted;
    const names = all.flatMap(({ name, status }) => (status === wanted ? name : []));
    return names.length === 0 ? [] : [{ mark, label, text: say(names) }];
  };
  const rest = verdict === "invalid" ? "Select others with --only" : "Raise --budget";
  output.say(`\n  ${plural(all.length, "crash point")}`);
  output.rows([
    ...row(
      "broken",
      "invalid",
      (names) => `${names}. It also failed alone, and the same crash at random moments did not`,
    ),
    ...row(
      "suspect",
      "invalid",
      (names) => `${names.join("; ")}. No run showed that one point alone is the cause`,
    ),
    ...row("undecided", "unknown", ({ length }) => `${length}, because their run was not valid`),
    ...row("held", "valid", ({ length }) => `${length}`),
    ...row("unreached", "optional", (names) => firstFew(names)),
    ...row("untested", "optional", ({ length }) => `${length}. ${rest}`),
  ]);
}

import type { NextStep } from "../../../reports/wording/next-steps.ts";
import { verbatimRow } from "./layout.ts";
import type { Output } from "./output.ts";

export function printNextSteps(output: Output, steps: readonly NextStep[]): void {
  output.say("\n  Next steps");
  output.rows(steps.map(({ label, command }) => verbatimRow(`  ${label}`, command)));
}

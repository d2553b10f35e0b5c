import type { Verdict } from "porcupine-ts";
import { mergeVerdicts } from "porcupine-ts/internal";
import { plural } from "../../../../reports/wording/describe.ts";
import { errorExitCode, formatError } from "../../terminal/errors.ts";
import { exitCodes, worstExitCode } from "../../terminal/exit-code.ts";
import type { Output } from "../../terminal/output.ts";
import type { CheckRequest } from "./check-request.ts";
import { judgeHistory } from "./judge-history.ts";

/**
 * Checks the histories in order, prints a count of each verdict, and returns the worst exit code. An unusable history is
 * reported, and the others are still checked.
 */
export async function judgeMany(
  names: readonly string[],
  request: CheckRequest,
  output: Output,
): Promise<number> {
  const verdicts: Verdict[] = [];
  const histories: object[] = [];
  for (const name of names) {
    try {
      const { verdict, json } = await judgeHistory(name, request, output);
      verdicts.push(verdict);
      histories.push(json);
    } catch (error) {
      if (errorExitCode(error) !== exitCodes.badInput || !(error instanceof Error)) throw error;
      output.warn(formatError(error, name));
      histories.push({ history: name, error: error.message });
    }
  }
  const refused = names.length - verdicts.length;
  const counts = [...new Set(verdicts)].sort().map((verdict) => {
    return `${verdicts.filter((one) => one === verdict).length} ${verdict}`;
  });
  const totals = [...counts, ...(refused > 0 ? [`${refused} unreadable`] : [])].join(", ");
  output.say(`\n${plural(names.length, "history", "histories")}: ${totals}`);
  output.json({ verdict: verdicts.length === 0 ? null : mergeVerdicts(verdicts), histories });
  const codes = verdicts.map((verdict) => exitCodes[verdict]);
  return worstExitCode([...codes, ...(refused > 0 ? [exitCodes.badInput] : [])]);
}

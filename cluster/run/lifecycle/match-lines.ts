import { createContext, Script } from "node:vm";
import { InputError } from "../../interfaces/errors.ts";
import type { RunEvent } from "../../interfaces/run-events.ts";

/** Only the start of a longer line is matched. */
const lineCharsMax = 4096;
const withinMs = 5000;

/** Returns a filter for log events. It throws an `InputError` if the pattern takes too long. */
export function matchLines(
  pattern: string,
  timeout: number = withinMs,
): (events: readonly RunEvent[]) => RunEvent[] {
  const expression = new RegExp(pattern);
  const matches = ({ line = "" }: RunEvent): boolean =>
    expression.test(line.slice(0, lineCharsMax));
  // Only a script's timeout can interrupt a regular expression that backtracks.
  const script = new Script("filter()");
  const context = createContext();
  return (events) => {
    context["filter"] = () => events.filter(matches);
    try {
      return script.runInContext(context, { timeout });
    } catch (error) {
      if ((error as { code?: unknown }).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
      throw new InputError(
        `the log pattern ${expression} took more than ${timeout / 1000} s to match a node's output. ` +
          "Remove nested repetition such as (a+)+ from it.",
      );
    }
  };
}

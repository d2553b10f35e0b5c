import { type Context, createContext, Script } from "node:vm";

/** The time limit applies to this many lines, so that a long log does not exceed it. */
const batchLines = 1000;
/** Only a script's timeout can interrupt a regular expression that backtracks. */
const script = new Script("filter()");
let context: Context | undefined;

/** The log lines that match a user's pattern. Throws an error that names the pattern if it takes too long. */
export function matchLines(
  pattern: RegExp,
  lines: readonly string[],
  { timeoutMs = 5000, leftMs = Infinity }: { timeoutMs?: number; leftMs?: number } = {},
): string[] {
  context ??= createContext();
  const endMs = performance.now() + leftMs;
  const matches: string[] = [];
  for (let at = 0; at < lines.length; at += batchLines) {
    context["filter"] = () => lines.slice(at, at + batchLines).filter((line) => pattern.test(line));
    const timeout = Math.max(1, Math.ceil(Math.min(timeoutMs, endMs - performance.now())));
    try {
      matches.push(...script.runInContext(context, { timeout }));
    } catch (error) {
      if ((error as { code?: unknown }).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
      const limit = timeout < timeoutMs ? "the check's remaining time" : `${timeoutMs / 1000} s`;
      throw new Error(
        `the log pattern ${pattern} took more than ${limit} to match a node's output. Remove nested repetition such as (a+)+, and any leading .*`,
      );
    }
  }
  return matches;
}

/** Exit codes of every command (fixed: scripts depend on them). */
export const exitCodes = {
  valid: 0,
  invalid: 1,
  unknown: 2,
  vacuous: 3,
  badInput: 64,
  environment: 69,
  ourBug: 70,
  interrupted: 130,
} as const;

export const exitCodeMeanings: Record<keyof typeof exitCodes, string> = {
  valid: "`valid`: no anomaly was found, or a command without a verdict succeeded.",
  invalid: "`invalid`: an anomaly was found.",
  unknown:
    "`unknown`: the result is inconclusive, for example because a checker reached its time or memory limit.",
  vacuous: "`vacuous`: a required claim was not tested, for example because no fault took effect.",
  badInput: "Bad arguments or an invalid input file.",
  environment:
    "Environment failure, such as no Docker, a full disk or a fault that could not be healed.",
  ourBug: "Internal error in Whitewater.",
  interrupted: "Interrupted. Whitewater has cleaned up.",
};

/** An anomaly that was found is never hidden by what went wrong afterwards. */
export const exitCodePrecedence: readonly number[] = [1, 130, 70, 69, 64, 2, 3, 0];

/** The exit code to use if several apply: 1 > 130 > 70 > 69 > 64 > 2 > 3 > 0. */
export function worstExitCode(codes: readonly number[]): number {
  return exitCodePrecedence.find((code) => codes.includes(code)) ?? exitCodes.vacuous;
}

/** Turns a function that returns an exit code into the action of a command. */
export function exitsWith<Args extends unknown[]>(work: (...args: Args) => Promise<number>) {
  return async (...args: Args): Promise<void> => {
    process.exitCode = await work(...args);
  };
}

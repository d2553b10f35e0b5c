/** One mistake in a file, or in a flag that replaces a part of it. */
export type Problem = {
  /** The file name as given, or a flag such as `--nodes`. */
  readonly file: string;
  /** Starts at 1. It is 0 for a flag. */
  readonly line: number;
  readonly column: number;
  /** States the expected value, the actual value and, if there is one, the nearest valid name. */
  readonly message: string;
  /** The mistake outside the file that causes it, such as a missing secret. Several problems may have the same. */
  readonly cause?: string;
};

/**
 * An invalid workload, schedule or campaign file. This is bad input, with exit code 64.
 *
 * It holds every problem in the file, in line order. Nothing has been booted when it is thrown.
 */
export class WorkloadError extends Error {
  override readonly name = "WorkloadError";
  readonly code = "E_WORKLOAD";
  readonly problems: readonly Problem[];

  constructor(problems: readonly Problem[]) {
    super(problems.map(formatProblem).join("\n"));
    this.problems = problems;
  }
}

export function formatProblem({ file, line, column, message }: Problem): string {
  return line === 0 ? `${file}: ${message}` : `${file}:${line}:${column}: ${message}`;
}

/** Throws the problems, if any, ordered by file and line. */
export function throwIfAny(problems: readonly Problem[]): void {
  if (problems.length === 0) return;
  // One mistake is found again in each role or variant that inherits it.
  const distinct = new Map(problems.map((problem) => [JSON.stringify(problem), problem]));
  const byPlace = [...distinct.values()].sort(
    (a, b) => a.file.localeCompare(b.file) || a.line - b.line || a.column - b.column,
  );
  throw new WorkloadError(byPlace);
}

/** Receives a one-line warning about a setting that is valid but probably unintended. */
export type OnWarning = (warning: string) => void;

export function printWarnings(warnings: readonly Problem[], onWarning?: OnWarning): void {
  for (const warning of warnings) onWarning?.(`warning: ${formatProblem(warning)}`);
}

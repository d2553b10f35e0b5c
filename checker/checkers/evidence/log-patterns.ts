/** What programs and their runtimes print when they hit a bug. */
export const defaultPatterns: readonly RegExp[] = [
  /\bpanic: |\bpanicked at /,
  /\b[Ff]atal error: /,
  /\b(FATAL|PANIC)\b/,
  /\blevel"?[:=] ?"?(fatal|panic)\b/,
  /WARNING: DATA RACE/,
  /(ERROR|WARNING): \w+Sanitizer|:\d+: runtime error: /,
  /\b[Aa]ssertion (.{1,200} )?fail(ed|ure)|ASSERTION FAILED|\bAssertionError\b|TRAP: [Ff]ailed/,
  /Segmentation fault|\bSIGSEGV\b|terminate called |BUG REPORT START/,
  /Exception in thread "/,
];

/** PostgreSQL logs FATAL whenever it ends a session, so these messages follow every restart. */
export const routineLines: readonly RegExp[] = [
  /FATAL: {2}(the database system is |terminating |connection to client lost)/,
  /FATAL: {2}could not (connect to the primary|(receive data from|send data to) WAL stream)/,
];

const signatureLengthMax = 80;

/**
 * Names an error independently of its run: the line from the match onward, without timestamps, addresses and other numbers.
 * In a structured log, the message replaces the other fields. A signature has no commas, which separate the parts of a finding's name.
 */
export function signatureOf(line: string, pattern: RegExp): string {
  const message = /\b(?:msg|message)"?[:=] ?"((?:[^"\\]|\\.)+)"/.exec(line)?.[1];
  const words = (message ?? line.slice(line.search(pattern)))
    .slice(0, 1000)
    .replace(/\b(Mon|Tue|Wed|Thu|Fri|Sat|Sun),? (?=\w{3} +\d|\d)/g, "")
    .replace(/\b(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec) +(?=\d)/g, "")
    .replace(/\w*\d\w*/g, "N")
    .replace(/\bN([-+:./, ]+N\b)+/g, "N")
    .replace(/[\s,\p{C}]+/gu, " ");
  return words.trim().slice(0, signatureLengthMax).trim();
}

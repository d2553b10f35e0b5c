// A custom checker. Add it to a workload's `check` list: - { checker: ./checker.mjs }
import { defineChecker } from "whitewater";

// The invariant: a get never returns an older version than a get that ended before it started.
export default defineChecker(({ operations }) => {
  const reads = operations.filter(({ f, type }) => f === "get" && type === "ok");
  if (reads.length === 0) return { verdict: "vacuous", reason: "no get succeeded" };

  for (const read of reads) {
    const { key, start, output } = read;
    const earlier = reads.find(
      (other) => other.end < start && other.key === key && other.output.version > output.version,
    );
    if (earlier === undefined) continue;
    return {
      verdict: "invalid",
      reason: `${key} went back from version ${earlier.output.version} to ${output.version}`,
      operations: [read, earlier], // The report highlights these. The first shows the violation.
    };
  }
  return { verdict: "valid", reason: `${reads.length} reads never went back` };
});

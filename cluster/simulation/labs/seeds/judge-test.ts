import type { Verdict } from "porcupine-ts";
import { stoppedLine, type TestRun } from "./run-test.ts";
import { summarizeStacks } from "./summarize-stacks.ts";

export type Judgement = { readonly verdict: Verdict; readonly sentence: string };

/** The verdict on one run of a Go test. Only the test's own failure or crash is `invalid`. */
export function judgeTest(test: string, { ending, output, virtualSeconds }: TestRun): Judgement {
  const time = `${virtualSeconds.toFixed(1)} s of virtual time`;
  const unknown = (sentence: string): Judgement => ({ verdict: "unknown", sentence });
  if (ending.kind === "unsupported") {
    return unknown(
      `used ${ending.call}, which the simulator does not support. Run it with go test`,
    );
  }
  if (ending.kind === "watchdog") {
    return unknown(
      `was stopped after ${ending.afterMs / 1000} s of real time and ${time}. Look for an endless loop at the busy goroutines. A loop that waits or retries should sleep, and must read shared variables under a lock. If the test is only slow, raise --test-timeout`,
    );
  }
  if (ending.kind === "crash") return unknown(`ended with a ${ending.reason}`);
  if (ending.code !== 0) return { verdict: "invalid", sentence: `failed after ${time}` };
  if (output.includes(`--- PASS: ${test} `)) return { verdict: "valid", sentence: "passed" };
  return { verdict: "vacuous", sentence: "was skipped, or exited without a result" };
}

const excerptLines = 8;

/** The lines that best explain a failure: where a test hangs, the start of a panic or of the tester's message, or else the end. */
export function excerptOf(output: string): string[] {
  const dump = Math.max(output.lastIndexOf(stoppedLine), output.search(/^panic: test timed out/m));
  const places = dump === -1 ? [] : summarizeStacks(output.slice(dump));
  if (places.length > 0)
    return [...output.slice(dump).split("\n", 1), ...places.slice(0, excerptLines)];
  const lines = output.trimEnd().split("\n");
  const first = lines.findIndex((line) => /^(panic|fatal error|Fatal): /.test(line));
  const shown =
    first === -1 ? lines.slice(-excerptLines) : lines.slice(first, first + excerptLines);
  return shown.map((line) => line.replaceAll("\t", "  ").slice(0, 200));
}

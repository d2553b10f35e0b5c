// The output of `npm test`: one line per test file, and each failure as it happens. The failures are repeated at the end,
// because the middle of a long log is often cut.
//
// tap's own reporters throw on some errors (those of esbuild), and then do not even name the failed tests.
import { Parser } from "tap-parser";
import { withSourceLines } from "./source-lines.mjs";

/** How much of each failure is repeated at the end. */
const repeatedLinesMax = 15;

/** Reads the TAP output of processes and prints plain lines. The last line is `N passed, N failed, N skipped`. */
export class Reporter {
  #counts = { passed: 0, failed: 0, skipped: 0 };
  #failures = [];
  #print;

  constructor(print) {
    this.#print = print;
  }

  /** Reads the output of one process, whose top-level tests are `files`. `exit` resolves with its exit code or signal. */
  async read(files, output, exit) {
    const batch = { failed: 0, unfinished: new Set(files) };
    const parser = new Parser();
    this.#watch(parser, [], batch);
    for await (const chunk of output) parser.write(chunk);
    parser.end();
    const diag = { exit: await exit };
    for (const name of batch.unfinished)
      this.#fail({ name: "did not finish", diag }, [name], batch);
    if (diag.exit !== 0 && batch.failed === 0) {
      this.#fail({ name: "the process failed after its tests", diag }, [files.at(-1)], batch);
    }
  }

  /** Prints the summary, and returns whether all tests passed. */
  finish() {
    const { passed, failed, skipped } = this.#counts;
    if (failed > 0) this.#print(`\nFailures:\n${this.#failures.join("\n").replace(/^/gm, "  ")}`);
    this.#print(`\n${passed} passed, ${failed} failed, ${skipped} skipped`);
    return failed === 0;
  }

  /** `path` has the names of the enclosing tests, starting with the file. */
  #watch(parser, path, batch) {
    /** The number of failures when each subtest started. */
    const started = new Map();
    parser.on("child", (child) => {
      started.set(child.name, batch.failed);
      this.#watch(child, [...path, child.name], batch);
    });
    parser.on("assert", (result) => {
      // An assertion after each test summarizes it. It is a new failure only if nothing inside failed, as with a timeout.
      const failedBefore = started.get(result.name);
      const isSummary = started.delete(result.name);
      if (path.length === 0 && batch.unfinished.delete(result.name))
        this.#print(`${result.ok ? "ok  " : "FAIL"} ${result.name}${durationOf(result)}`);
      if (result.skip || result.todo) this.#skip(result, path);
      else if (result.ok) this.#counts.passed += isSummary ? 0 : 1;
      else if (!isSummary || batch.failed === failedBefore) this.#fail(result, path, batch);
    });
    parser.on("bailout", (reason) => this.#fail({ name: `bailed out: ${reason}` }, path, batch));
  }

  #skip({ name, skip }, path) {
    this.#counts.skipped += 1;
    this.#print(
      `skipped: ${[...path, name].join(" > ")}${typeof skip === "string" ? ` (${skip})` : ""}`,
    );
  }

  #fail({ name, diag = {} }, path, batch) {
    this.#counts.failed += 1;
    batch.failed += 1;
    const title = [...path, name].join(" > ");
    const { at, diff, source, stack, ...others } = diag ?? {};
    const where =
      at?.fileName === undefined ? [] : [`at ${at.fileName}:${at.lineNumber}:${at.columnNumber}`];
    const details = Object.keys(others).length === 0 ? [] : [JSON.stringify(others, null, 2)];
    const text = [
      ...where,
      ...(diff === undefined ? details : [diff]),
      ...(stack === undefined ? [] : [stack]),
    ]
      .map((part) => (part === diff ? part : withSourceLines(String(part))))
      .join("\n")
      .trimEnd()
      .replace(/^(?=.)/gm, "  ");
    const repeated = text.split("\n", repeatedLinesMax).join("\n");
    this.#failures.push(`${title}\n${repeated}`.trimEnd());
    this.#print(`\nnot ok: ${title}\n${text}\n`);
  }
}

function durationOf({ time }) {
  return time === undefined ? "" : ` ${(time / 1000).toFixed(1)} s`;
}

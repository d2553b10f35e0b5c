import { dirname, relative, sep } from "node:path";
import { messageOf } from "porcupine-ts/internal";
import type { CheckedHistory } from "../../../../reports/history/render-history.ts";
import type { IndexEntry } from "../../../../reports/history/render-index.ts";
import { exitCodes, worstExitCode } from "../../terminal/exit-code.ts";
import type { Output } from "../../terminal/output.ts";
import { ReportFiles } from "./report-files.ts";

export const reportFlag = [
  "--report <file>",
  "write an HTML report with the verdict, the anomaly and the timeline; with several histories, an index of their reports",
] as const;

/** Writes the reports of one `check` command. A failure is printed and changes the exit code, but never hides a verdict. */
export class CheckReports {
  readonly #files: ReportFiles;
  readonly #names: readonly string[];
  readonly #output: Output;
  readonly #entries: IndexEntry[] = [];
  #hasFailed = false;

  constructor(path: string, names: readonly string[], output: Output) {
    this.#files = new ReportFiles(path, names);
    this.#names = names;
    this.#output = output;
  }

  /** Writes the report of one history, and returns its path. Returns null if that failed. */
  async add(checked: CheckedHistory): Promise<string | null> {
    const { name, result } = checked;
    const { index } = this.#files;
    const file = this.#files.fileFor(name);
    let sentence = result.summary;
    const isWritten = await this.#write(file, async () => {
      // Loaded lazily, so that a check without a report starts quickly.
      const { renderHistory } = await import("../../../../reports/history/render-history.ts");
      const report = await renderHistory(checked);
      ({ sentence } = report);
      if (report.undrawn !== null) this.#output.warn(`warning: ${name}: ${report.undrawn}`);
      return report.html;
    });
    const link = isWritten && index !== null ? linkTo(file, index) : null;
    this.#entries.push({ name, verdict: result.verdict, sentence, link });
    if (isWritten && index === null) this.#announce(file);
    return isWritten ? file : null;
  }

  /** Writes the index of several histories, and returns the command's exit code. */
  async finish(exitCode: number): Promise<number> {
    const { index } = this.#files;
    if (index !== null) {
      const checked = new Set(this.#entries.map(({ name }) => name));
      const sentence = "Check this history alone to see the error.";
      const unreadable = this.#names
        .filter((name) => !checked.has(name))
        .map((name) => ({ name, verdict: null, sentence, link: null }));
      const isWritten = await this.#write(index, async () => {
        const { renderIndex } = await import("../../../../reports/history/render-index.ts");
        return await renderIndex([...this.#entries, ...unreadable]);
      });
      if (isWritten) this.#announce(index);
    }
    return this.#hasFailed ? worstExitCode([exitCode, exitCodes.environment]) : exitCode;
  }

  async #write(file: string, render: () => Promise<string>): Promise<boolean> {
    try {
      await this.#files.write(file, render);
      return true;
    } catch (error) {
      this.#hasFailed = true;
      this.#output.warn(`error: cannot write the report ${file}: ${messageOf(error)}`);
      return false;
    }
  }

  #announce(file: string): void {
    // Padded to line up with the block that ends with the number of operations.
    this.#output.rows([{ label: "Report".padEnd("Operations".length), text: file }]);
  }
}

function linkTo(file: string, index: string): string {
  return relative(dirname(index), file).split(sep).map(encodeURIComponent).join("/");
}

import { refuse } from "../../base/errors.ts";

/** Undoes the number formats of spreadsheets in the time cells of one table. */
export class SpreadsheetTimes {
  /** The first time such as `1.200`, whose separator may group thousands or start the fraction. */
  #ambiguous: { readonly cell: string; readonly line: number } | null = null;
  #smallest = Infinity;
  #largestWhole = 0;
  #isSettled = false;

  /** Returns the cell without thousands separators, and with a decimal point. Throws `HistoryError` if digits were lost. */
  plain(cell: string, line: number): string {
    if (/^\d[.,]\d{1,6}E\+[1-9]\d$/.test(cell)) {
      refuse(line, `a spreadsheet has rounded the time ${cell}. Export it with all its digits.`);
    }
    if (/^[1-9]\d{0,2}[.,]\d{3}$/.test(cell)) {
      this.#ambiguous ??= { cell, line };
      this.#smallest = Math.min(this.#smallest, Number(cell.replace(",", ".")));
      return cell.replace(",", ".");
    }
    const [, whole = "", separator, rest = ""] =
      /^([1-9]\d{0,2}([.,'\s])\d{3}(?:\2\d{3})*)((?!\2)[.,]\d+)?$/.exec(cell) ?? [];
    if (separator !== undefined) {
      // Among such times, `1.200` must be 1200, and it has been read as a fraction.
      this.#largestWhole = Infinity;
      return whole.replaceAll(separator, "") + rest.replace(",", ".");
    }
    if (/^\d{1,3}$/.test(cell)) this.#largestWhole = Math.max(this.#largestWhole, Number(cell));
    else if (/^\d{4}/.test(cell) || /^\d+[.,]\d/.test(cell)) this.#isSettled = true;
    return cell.replace(/^(\d+),(?=\d)/, "$1.");
  }

  /** Throws `HistoryError` if the order of the times depends on what a separator means. */
  end(): void {
    if (this.#ambiguous === null || this.#largestWhole < this.#smallest) return;
    if (this.#isSettled && this.#largestWhole !== Infinity) return;
    const { cell, line } = this.#ambiguous;
    const advice = "Export the times without thousands separators, or give each its unit.";
    refuse(line, `the time ${cell} may be a fraction or a number of thousands. ${advice}`);
  }
}

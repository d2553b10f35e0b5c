import { writeCsv, writeDefaultRun, writeEdn } from "../testing/default-run.ts";
import { generateLarge } from "../testing/large-histories.ts";
import { writeLarge } from "../testing/transactions/write-large.ts";
import { writeHist1, writeJsonLines } from "../testing/write-history.ts";
import { corpora, timeCorpus } from "./explanation.ts";
import { measure, measureRun, measureTransactions, stream } from "./measure.ts";
import { type Row, rows } from "./rows.ts";

// Runs one row or corpus, given by its index in the list, in a fresh process. Prints the results as JSON.

const [task, place = "0", path = "", library = ""] = process.argv.slice(2);
if (task === "verdict" || task === "explain") {
  const timed = timeCorpus(entryOf(corpora).load(path), task === "explain", await import(library));
  process.stdout.write(JSON.stringify(timed));
} else if (task === "write") writeFile(entryOf(rows), path);
else {
  const row = entryOf(rows);
  const measurer = task === "stream" ? stream : task === "measure" ? measure : measureRun;
  const result = task === "transactions" ? measureTransactions(path) : await measurer(row, path);
  process.stdout.write(JSON.stringify(result));
}

function entryOf<T>(list: readonly T[]): T {
  const entry = list[Number(place)];
  if (entry === undefined) throw new RangeError(`no row ${place}`);
  return entry;
}

/** Writes the file that a row reads. */
function writeFile({ what }: Row, path: string): void {
  if (what.kind === "transactions") writeLarge(path, what.shape);
  else if (what.kind === "run") writeDefaultRun(path, what.shape);
  else if (what.kind === "csv") writeCsv(path, what.shape);
  else if (what.kind === "edn") writeEdn(path, what.shape);
  else if (what.kind === "streamed") {
    const write = what.format === "hist1" ? writeHist1 : writeJsonLines;
    write(path, what.shape.model, generateLarge(what.shape));
  } else throw new RangeError(`a ${what.kind} row needs no file`);
}

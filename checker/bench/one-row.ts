import { generateLarge } from "../testing/large-histories.ts";
import { writeLarge } from "../testing/transactions/write-large.ts";
import { writeHist1, writeJsonLines } from "../testing/write-history.ts";
import { measure, measureTransactions, stream } from "./measure.ts";
import { type Row, rows } from "./rows.ts";

// Runs one row, given by its index in the list, in a fresh process. Prints the results as JSON.

const [task, place = "0", path = ""] = process.argv.slice(2);
const row = rows[Number(place)];
if (row === undefined) throw new RangeError(`no row ${place}`);
if (task === "write") writeFile(row, path);
else {
  const measurer = task === "stream" ? stream : measure;
  const result = task === "transactions" ? measureTransactions(path) : await measurer(row, path);
  process.stdout.write(JSON.stringify(result));
}

/** Writes the file that a row reads. */
function writeFile({ what }: Row, path: string): void {
  if (what.kind === "transactions") writeLarge(path, what.shape);
  else if (what.kind === "streamed") {
    const write = what.format === "hist1" ? writeHist1 : writeJsonLines;
    write(path, what.shape.model, generateLarge(what.shape));
  } else throw new RangeError("only a streamed row reads a file");
}

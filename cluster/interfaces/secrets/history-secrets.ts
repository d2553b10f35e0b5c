import { existsSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { learnGuesses, sign } from "./guess-secrets.ts";
import { dataOf, hasPositions } from "./mask-data.ts";
import { hideSecretBytes, knowsSecrets, secretForms } from "./secrets.ts";

// A history keeps what the store returned, so that checking it again gives the same verdict. The run therefore notes where its
// secrets are. A later command can then mask them without the variables, and also knows the tokens of logins.

const placesFile = "secret-places.json";
/** A history can be larger than a string. */
const pieceBytes = 2 ** 24;

/** Byte ranges in a history of this size. */
type Places = { readonly bytes: number; readonly ranges: readonly (readonly number[])[] };

/** Takes the space for the note while the disk still has some. */
export function reserveNote(runDir: string): void {
  writeFileSync(join(runDir, placesFile), " ".repeat(4096));
}

/** Notes the first place of each secret in the run's history. Returns whether there is any. */
export function noteSecrets(runDir: string): boolean {
  const file = join(runDir, placesFile);
  const history = readFileSync(join(runDir, "history.jsonl"));
  const hasGuess = learnFromLines(history);
  if (!knowsSecrets()) {
    rmSync(file, { force: true });
    return false;
  }
  const headerEnd = history.indexOf("\n");
  const ranges = [...secretForms].flatMap((form) => {
    const escaped = Buffer.from(JSON.stringify(form).slice(1, -1));
    const from = history.indexOf(escaped, headerEnd);
    return from < 0 ? [] : [[from, from + escaped.length]];
  });
  const places: Places = { bytes: history.length, ranges };
  const note = `${JSON.stringify(places)}\n`;
  writeFileSync(file, note, { flag: existsSync(file) ? "r+" : "w" });
  truncateSync(file, note.length);
  if (hasGuess || ranges.length > 0) return true;
  // A weak secret gets no place, because a later command would mask it everywhere.
  for (let at = headerEnd; at < history.length; at += pieceBytes) {
    const piece = history.subarray(at, at + pieceBytes + 1000);
    if (!hideSecretBytes(piece).equals(piece)) return true;
  }
  return false;
}

/** Learns the secrets that only their names reveal. A check may compare one with a value elsewhere, so both must get its mask. */
function learnFromLines(history: Buffer): boolean {
  let hasGuess = false;
  for (
    let at = 0, end = history.indexOf(10);
    end >= 0;
    at = end + 1, end = history.indexOf(10, at)
  ) {
    const line = history.toString("utf8", at, end);
    const op = sign.test(line) && JSON.parse(line);
    if (op && !hasPositions(op) && learnGuesses(dataOf(op))) hasGuess = true;
  }
  return hasGuess;
}

/** The secrets in the run's history. Null if the run did not note them, or if the history has changed since. */
export function notedSecrets(runDir: string): string[] | null {
  const file = join(runDir, "history.jsonl");
  try {
    const { bytes, ranges }: Places = JSON.parse(readFileSync(join(runDir, placesFile), "utf8"));
    if (bytes !== statSync(file).size) return null;
    const history = ranges.length === 0 ? Buffer.of() : readFileSync(file);
    return ranges.map(([from, to]) => JSON.parse(`"${history.toString("utf8", from, to)}"`));
  } catch {
    return null; // A damaged note says as little as a missing note.
  }
}

/** Whether the masked copy has replaced the history, as in the upload of a generated workflow. `shown` is the history that reports use. */
export function isHistoryMasked(runDir: string, shown: string): boolean {
  const file = join(runDir, "history.jsonl");
  if (basename(shown) === basename(file)) return false;
  return !existsSync(file) || readFileSync(shown).equals(readFileSync(file));
}

/** Whether the folder is that of a run, which may have been downloaded with only its masked history. */
export function hasHistory(folder: string): boolean {
  return ["history.jsonl", "history.masked.jsonl"].some((name) => existsSync(join(folder, name)));
}

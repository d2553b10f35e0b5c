import { readFileSync, statSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { hideSecretBytes, knowsSecrets, secretForms } from "./secrets.ts";

// A history keeps what the store returned, so that checking it again gives the same verdict. The run therefore notes where its
// secrets are. A later command can then mask them without the variables, and also knows the tokens of logins.

const placesFile = "secret-places.json";
/** A history can be larger than a string. */
const pieceBytes = 2 ** 24;

/** Byte ranges in a history of this size. */
type Places = { readonly bytes: number; readonly ranges: readonly (readonly number[])[] };

/** Notes the first place of each secret in the run's history. Returns whether there is any. */
export function noteSecrets(runDir: string): boolean {
  if (!knowsSecrets()) return false;
  const history = readFileSync(join(runDir, "history.jsonl"));
  const headerEnd = history.indexOf("\n");
  const ranges = [...secretForms].flatMap((form) => {
    const escaped = Buffer.from(JSON.stringify(form).slice(1, -1));
    const from = history.indexOf(escaped, headerEnd);
    return from < 0 ? [] : [[from, from + escaped.length]];
  });
  const places: Places = { bytes: history.length, ranges };
  writeFileSync(join(runDir, placesFile), `${JSON.stringify(places)}\n`);
  if (ranges.length > 0) return true;
  // A weak secret gets no place, because a later command would mask it everywhere.
  for (let at = headerEnd; at < history.length; at += pieceBytes) {
    const piece = history.subarray(at, at + pieceBytes + 1000);
    if (!hideSecretBytes(piece).equals(piece)) return true;
  }
  return false;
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
  return basename(shown) !== basename(file) && readFileSync(shown).equals(readFileSync(file));
}

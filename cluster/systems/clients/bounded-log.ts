import { appendFileSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { redactText } from "../../interfaces/secrets/guess-secrets.ts";
import { maskText } from "../../interfaces/secrets/mask-data.ts";

/** How much of one client program's standard error is kept. */
const logLengthMax = 2 ** 20;

/** Appends to a file until it reaches the size limit. */
export function boundedLog(file: string): (text: string) => void {
  let left = logLengthMax;
  return (text) => {
    if (left <= 0) return;
    const end = text.length > left ? "\n... (further output is not saved)\n" : "";
    try {
      mkdirSync(dirname(file), { recursive: true });
      appendFileSync(file, redactText(maskText(text)).slice(0, left) + end);
    } catch {
      // A log that cannot be written must not end a run.
    }
    left -= text.length;
  };
}

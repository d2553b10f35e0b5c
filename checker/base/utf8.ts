import { HistoryError } from "./errors.ts";

const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/**
 * Decodes UTF-8. Throws `HistoryError` for invalid bytes, with the line if `bytes` is a whole file. A replacement character
 * could make different keys or values equal.
 */
export function textOfUtf8(bytes: Uint8Array, isFile = false): string {
  try {
    return decoder.decode(bytes);
  } catch {
    const at = firstForeign(bytes);
    const { line, column } = placeOf(bytes, at);
    const message = `expected UTF-8, got ${foreign(bytes[at])}`;
    if (!isFile) throw new HistoryError(message);
    throw new HistoryError(`line ${line}, column ${column}: ${message}`, { line });
  }
}

/** Most files that are not UTF-8 are Windows-1252, so name that character, which users will recognise. */
function foreign(byte: number | undefined): string {
  if (byte === undefined) return "a truncated character";
  const code = `byte 0x${byte.toString(16).toUpperCase()}`;
  const letter = new TextDecoder("windows-1252").decode(Uint8Array.of(byte));
  const isLetter = /^[^\p{C}]$/u.test(letter);
  const cause = isLetter ? ` ("${letter}" in Windows-1252)` : "";
  return `${code}${cause}: save the file as UTF-8`;
}

/** The position of the first byte that is not part of a valid character. */
function firstForeign(bytes: Uint8Array): number {
  const replaced = new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes);
  const encoder = new TextEncoder();
  let at = 0;
  for (const part of replaced.split("\ufffd")) {
    at += encoder.encode(part).length;
    const isWritten = bytes[at] === 0xef && bytes[at + 1] === 0xbf && bytes[at + 2] === 0xbd;
    if (!isWritten) return at;
    at += 3;
  }
  return at;
}

function placeOf(
  bytes: Uint8Array,
  at: number,
): { readonly line: number; readonly column: number } {
  const lines = decoder.decode(bytes.subarray(0, at)).split("\n");
  return { line: lines.length, column: (lines.at(-1)?.length ?? 0) + 1 };
}

/** Whether a last line was written completely, even if it has other problems. */
export function isWholeJson(bytes: Uint8Array): boolean {
  try {
    JSON.parse(textOfUtf8(bytes));
    return true;
  } catch {
    return false;
  }
}

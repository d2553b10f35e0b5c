const decompress = (kind: string): string => `compressed (${kind}): decompress it first`;
const extract = (kind: string): string => `an archive (${kind}): extract the history first`;

/** The magic bytes of files that are not text, each with its description and its offset. */
const signatures: readonly (readonly [bytes: string, what: string, offset?: number])[] = [
  ["\x1f\x8b", decompress("gzip")],
  ["\x28\xb5\x2f\xfd", decompress("zstd")],
  ["\xfd7zXZ", decompress("xz")],
  ["1AY&SY", decompress("bzip2"), 4],
  ["PK\x03\x04", `${extract("zip")}, or save a spreadsheet as CSV`],
  ["7z\xbc\xaf", extract("7z")],
  ["ustar\0", extract("tar"), 257],
  ["ustar  \0", extract("tar"), 257],
  ["%PDF-", "a PDF document"],
];

/** How much of a file's start shows whether it is text. */
export const sampleBytes = 4096;

/** Says what a file is, or returns null if it is text. `text` is its `start`, converted from UTF-16 if necessary. */
export function describeBinary(start: Uint8Array, text: Uint8Array): string | null {
  const known = signatures.find(([bytes, , offset = 0]) =>
    [...bytes].every((byte, place) => start[offset + place] === byte.charCodeAt(0)),
  );
  if (known !== undefined) return known[1];
  // A crash can leave zeros at the end of a text file.
  const sample = text.subarray(0, text.findLastIndex((byte) => byte !== 0) + 1 || text.length);
  return sample.filter(isControl).length > 2 + sample.length / 50
    ? "binary, or UTF-16 without a byte order mark"
    : null;
}

/** White space and the escape that starts a colour code occur in text. */
export function isControl(byte: number): boolean {
  return byte < 0x09 || (byte > 0x0d && byte < 0x20 && byte !== 0x1b);
}

const shown = 80;

/** The start of a byte range, quoted for an error message. Works for any bytes. */
export function excerpt(bytes: Uint8Array, from: number, to: number): string {
  if (to === from) return "an empty line";
  const isLong = to - from > shown;
  const text = new TextDecoder().decode(bytes.subarray(from, isLong ? from + shown : to));
  return isLong
    ? `${JSON.stringify(text)} and ${to - from - shown} more bytes`
    : JSON.stringify(text);
}

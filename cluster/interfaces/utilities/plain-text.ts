import { stripVTControlCharacters } from "node:util";
import { redactText } from "../secrets/guess-secrets.ts";
import { hideSecrets } from "../secrets/secrets.ts";

export function withoutEscapes(output: string): string {
  return stripVTControlCharacters(output).replaceAll("\r\n", "\n");
}

/** A text without terminal escape codes and known secrets. The codes go first, because one may be in the middle of a secret. */
export function plainText(output: string): string {
  return hideSecrets(withoutEscapes(output));
}

/** A log or a response, prepared for quoting. It may have secrets from files that Whitewater never reads. */
export function quotable(output: string): string {
  return redactText(plainText(output));
}

/** Bytes that are not UTF-8 are decoded as U+FFFD. Text in another encoding has a few of them, and binary data has many. */
const notText = /\uFFFD|[^\P{Cc}\s]/gu;

/** The text, or a placeholder if it is binary data, such as an image or a compressed response. */
export function unlessBinary(text: string): string {
  const count = text.match(notText)?.length ?? 0;
  return count > 2 && count * 8 > text.length ? "(binary data)" : text;
}

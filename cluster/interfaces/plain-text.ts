import { stripVTControlCharacters } from "node:util";
import { hideSecrets } from "./secrets.ts";

/**
 * A program's output, prepared for quoting: without terminal escape codes and without secrets. The codes go first,
 * because one may be in the middle of a secret.
 */
export function plainText(output: string): string {
  return hideSecrets(stripVTControlCharacters(output).replaceAll("\r\n", "\n"));
}

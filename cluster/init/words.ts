import { identifier } from "./quote.ts";

/** Names of fields that usually take any text. */
export const freeText: RegExp =
  /^(name|title|subject|label|ref|reference|description|summary|text|body|content|message|comment|notes?|value)$/;
/** Names of strings that seldom take any text, although their schemas allow it. */
export const restricted: RegExp =
  /(id|type|kind|status|state|colou?r|date|time|zone|currency|country|language|locale|phone|password|secret|token|branch|role|version|sha)$/;

export const harmfulWords: RegExp =
  /\b(passwords?|log ?(in|out)|sign ?(in|out|up)|o?auth2?|tokens?|api keys?|credentials?|[2mt]fa|totp|shutdown|restart|reset)\b/;

/** `api keys` for `/apiKeys`. */
export function wordsOf(path: string): string {
  return identifier(path).replace(/[A-Z]/g, " $&").toLowerCase();
}

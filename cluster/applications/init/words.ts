// The word lists with which `init` guesses the meaning of fields and paths from their names.
import { identifier } from "./quote.ts";

/** Names of fields that usually take any text. */
export const freeText: RegExp =
  /^(name|title|subject|label|ref|reference|description|summary|text|body|content|message|comment|notes?|value)$/;
/** Names of strings that seldom take any text, although their schemas allow it. */
export const restricted: RegExp =
  /(id|type|kind|status|state|colou?r|date|time|zone|currency|country|language|locale|phone|password|secret|token|branch|role|version|sha)$/;

/** A request with one of these words in its path could end the test's session, change its credentials or stop the server. */
export const harmfulWords: RegExp =
  /\b(passwords?|log ?(in|out)|sign ?(in|out|up)|o?auth2?|tokens?|api keys?|credentials?|[2mt]fa|totp|shutdown|restart|reset)\b/;

/** Required fields that often have a unique index. */
export const oftenUnique: RegExp = /^(id|uuid)$|(name|title|slug|key|email|sku|ref|reference)$/;
/** The end of a path that adds an object, as in `/posts/new`. */
export const creationVerb: RegExp = /\/(create|add|new|import|upload)$/;
/** Headers that must differ in each call, or else the server repeats its first response. */
export const requestKey: RegExp = /idempoten|request-?id/i;

export const globalState: RegExp = /^(setting|config|configuration|preference|option)s?$/i;
export const emailAddress: RegExp = /^[^\s@:]+@[\w.-]+$/;
const generatedId = /\b([iu]?ids?|[ug]uid|pk)$/;

/** Whether a field identifies an object or its version. */
export function isIdName(name: string): boolean {
  const words = wordsOf(name);
  return generatedId.test(words) || /\b(slug|key|number|ref|version|rev)$/.test(words);
}

/** The kind of object that a foreign key names: `tasklist` for `task_list_id`. Empty for any other name. */
export function referredNoun(name: string): string {
  const words = wordsOf(name);
  return words.slice(0, generatedId.exec(words)?.index ?? 0).replaceAll(" ", "");
}

/** `api keys` for `/apiKeys`. */
export function wordsOf(path: string): string {
  return identifier(path).replace(/[A-Z]/g, " $&").toLowerCase();
}

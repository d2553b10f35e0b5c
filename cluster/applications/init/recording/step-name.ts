import { canBeVariable } from "../../../systems/compile-template.ts";
import { isBuiltInName } from "../../../systems/template-names.ts";
import { nounOf } from "../openapi/endpoints.ts";
import { identifier } from "../quote.ts";
import { wordsOf } from "../words.ts";
import { graphqlOf } from "./graphql.ts";
import type { Exchange } from "./read-har.ts";
import { actionOf, type Recording } from "./select-requests.ts";

const verbs =
  /^(add|archive|cancel|close|create|delete|edit|get|log|mark|move|publish|remove|rename|restore|save|search|set|update)\b/;

/** The action and its resource: `renameNote` for `POST /notes/7/rename`, and `createNoteTag` for `POST /notes/7/tags`. */
export function stepNameOf(exchange: Exchange, recording: Recording, typed: string[]): string {
  const { labelOf, isSecret } = recording;
  const { name, title = name } = graphqlOf(exchange) ?? {};
  const operation = title && !isSecret(title) && identifier(title);
  if (operation)
    return canBeVariable(operation) && !isBuiltInName(operation) ? operation : `${operation}Item`;
  const [method = "", path = ""] = labelOf(exchange).split(" ");
  const segments = path.replace(/\.\w+$/, "").split("/");
  const isId = (one = "") => /[^a-z_-]/i.test(one) || typed.includes(identifier(one));
  const isWord = (one: string) => !isId(one) && !/^(api|index|)$/.test(one);
  const last = segments.findLast(isWord) ?? "";
  const inPath = verbs.test(wordsOf(last)) ? last : undefined;
  const words = segments.filter((one) => isWord(one) && one !== inPath);
  const isParent = (word: string) =>
    word.endsWith("s") && (isId(segments[segments.indexOf(word) + 1]) || !last.endsWith("s"));
  const nouns = words
    .filter((word) => word === words.at(-1) || isParent(word))
    .map((shape) => nounOf({ shape }));
  const isCreation = last.endsWith("s") && last === segments.findLast(Boolean);
  const usual = { POST: isCreation ? "create" : "post", PUT: "update", PATCH: "update" }[method];
  const action = [actionOf(exchange), inPath, usual].find((one) => one && !isSecret(one));
  const [verb = "", ...rest] = wordsOf(action ?? method).split(" ");
  const object = [...new Set([...nouns, ...rest])].join(" ");
  // A verb alone may be a reserved word.
  return identifier(verb, object || (method === "GET" ? "page" : "item"));
}

// GraphQL usually sends reads and writes as POST, and reports errors with status 200. So `init` must read a recording's bodies.
import { parseJsonOr } from "porcupine-ts/internal";
import { member } from "../quote.ts";
import { wordsOf } from "../words.ts";
import type { Exchange } from "./read-har.ts";

type Operation = {
  /** The first field that it selects. */
  readonly name: string;
  /** The name that the client gave it. */
  readonly title: string | undefined;
  readonly isMutation: boolean;
  /** Empty for a persisted query. */
  readonly text: string;
};

const errorType = /Error|Failure/;
export const flags: readonly string[] = ["success", "ok"];

export function graphqlOf({ sent }: Exchange): Operation | undefined {
  const { query, operationName, extensions } = Object(sent?.json);
  const documents = [sent?.json].flat().map((one) => Object(one).query);
  const text = documents.filter((one) => typeof one === "string").join("\n");
  const declared = /(?:^|\})\s*(?:mutation|query)\s+(\w+)/m.exec(text)?.[1];
  const title = typeof operationName === "string" ? operationName : declared;
  // A persisted query has no document, so only its name can say that it reads.
  if (extensions?.persistedQuery && !query && title) {
    const isMutation = !/^(get|search|query|fetch)\b(?!.*\b(or|and)\b)/.test(wordsOf(title));
    return { name: title, title, isMutation, text };
  }
  const mutation = /(?:^|\})\s*mutation\b[^{]*\{\s*(\w+)/m.exec(text);
  const name = (mutation ?? /(?:^|\bquery\b[^{]*)\{\s*(\w+)/.exec(text.trim()))?.[1];
  return name === undefined ? undefined : { name, title, isMutation: mutation !== null, text };
}

/** Whether a recorded response has `errors`, or the member of a union that stands for an error. */
export function isGraphqlError(one: Exchange): boolean {
  const operation = graphqlOf(one);
  if (!operation) return false;
  const { errors, data } = Object(parseJsonOr(one.text, null));
  const fieldsOfErrors = [...operation.text.matchAll(/\bon\s+(\w+)\s*\{([^{}]*)/g)].flatMap(
    ([, type = "", fields = ""]) => (errorType.test(type) ? fields.split(/\W+/) : []),
  );
  const isError = (payload: unknown) => {
    const keys = Object.keys(payload ?? {});
    const { __typename: type } = Object(payload);
    return type
      ? errorType.test(type)
      : keys[0] && keys.every((key) => fieldsOfErrors.includes(key));
  };
  return errors?.length > 0 || (operation.isMutation && Object.values(data ?? {}).some(isError));
}

/** The conditions under which a response is a success like the recorded one. */
export function likeRecordedResult(one: Exchange): string[] {
  const body = Object(parseJsonOr(one.text, null));
  if (Array.isArray(body)) return ["body.every((one) => !!one.data && !one.errors?.length)"];
  const hasFragments = /^$|\.\.\./.test(graphqlOf(one)?.text ?? "");
  const inner = Object.entries(body.data ?? {}).flatMap(([name, payload]) => {
    const field = (...path: string[]) => member("body", ["data", name, ...path]);
    if (payload === true) return `${field()} === true`;
    if (typeof payload !== "object" || !payload || Array.isArray(payload)) return [];
    // Another member of a union has another type and other fields, whatever its name is.
    const { __typename: type } = Object(payload);
    const isMember = type
      ? `${field("__typename")} === ${JSON.stringify(type)}`
      : `${JSON.stringify(Object.keys(payload))}.every((key) => key in Object(${field()}))`;
    const ofFields = Object.entries(payload).flatMap(([key, value]) => {
      if (flags.includes(key) && value === true) return `${field(key)} === true`;
      return /errors$/i.test(key) ? `!${field(key, "length")}` : [];
    });
    return hasFragments ? [isMember, ...ofFields] : ofFields;
  });
  return ["!!body.data", "!body.errors?.length", ...inner];
}

// Finds the earlier response of a HAR recording from which the browser had a value, such as an id or a CSRF token.
import { parseJsonOr } from "porcupine-ts/internal";
import { fieldValues } from "../../../systems/html-forms.ts";
import { type Leaf, leavesOf } from "../find-value.ts";
import { member } from "../quote.ts";
import { wordsOf } from "../words.ts";
import type { Exchange } from "./read-har.ts";

/** A place in a response, with the expression that reads it. `path` is its place in JSON. */
export type Source = {
  readonly exchange: Exchange;
  readonly name: string;
  readonly expression: string;
  readonly path?: Leaf["path"];
};

type Place = { readonly value: unknown; readonly name?: string; readonly path?: Leaf["path"] };
const parsed = new WeakMap<Exchange, readonly Place[]>();

/** The fields of a response's JSON or forms. */
export function placesIn(exchange: Exchange): readonly Place[] {
  return parsed.getOrInsertComputed(exchange, ({ text }) => {
    const json = parseJsonOr(text, undefined);
    if (json !== undefined) return leavesOf(json);
    return [...fieldValues(text)].map(([name, value]) => ({ name, value }));
  });
}

/** The fields and headers of a response that have exactly this value. */
export function sourcesIn(exchange: Exchange, value: string): Source[] {
  // Most responses need no parsing. Escapes may change the other characters.
  const mayHave = exchange.text.includes(/[\w .-]+/.exec(value)?.[0] ?? "");
  const inBody = (mayHave ? placesIn(exchange) : [])
    .filter((place) => String(place.value) === value)
    .map(({ name = "", path }) =>
      path
        ? { name: path.join(" "), expression: member("body", path), path }
        : { name, expression: `formField(body, ${JSON.stringify(name)})` },
    );
  const inHeaders = [...exchange.responseHeaders]
    .filter(([, one]) => one.replace(/^Bearer /, "") === value)
    .map(([name, one]) => ({
      name,
      expression: member("headers", [name]) + (one === value ? "" : "?.slice(7)"),
    }));
  const pieces = exchange.responseHeaders.get("location")?.split(/[/?&=#]/) ?? [];
  const at = pieces.lastIndexOf(value);
  const inLocation = {
    name: `${pieces[at - 1]} id`,
    expression: `headers.location?.split(/[/?&=#]/).at(${at - pieces.length})`,
  };
  const all = [...inBody, ...inHeaders, ...(at < 0 ? [] : [inLocation])];
  return all.map((one) => ({ exchange, ...one }));
}

/** Finds a token in a script or a link, by the text before it. */
export function sourcesInText(exchange: Exchange, value: string): Source[] {
  const { text } = exchange;
  if (text.trim() === value) return [{ exchange, name: "", expression: "String(body).trim()" }];
  const at = exchange.isPage ? text.indexOf(value) : -1;
  if (at < 0) return [];
  // A word that is cut off or has a digit may belong to another token.
  const before = text.slice(Math.max(at - 30, 0), at).replace(/^(.*[\d\n])?[\w-]*/s, "");
  const pieces = before ? text.split(before) : [];
  return [/^[^"'&<>\s\\]+/, /^[\w-]+/].flatMap((shape) => {
    const count = pieces.findIndex((piece) => shape.exec(piece)?.[0] === value);
    const expression = `body.split(${JSON.stringify(before)})[${count}]?.match(${shape})?.[0]`;
    return count > 0 ? [{ exchange, name: "", expression }] : [];
  });
}

/** For `ownerId` or `owner.id` in an object with its own `id`, the name within that object. */
export function foreignName({ exchange, path = [] }: Source): string | undefined {
  const hasId = (parent: Leaf["path"]) =>
    placesIn(exchange).some((one) => `${one.path}` === `${[...parent, "id"]}`);
  const isPlain = /^(_?id|iid|pk|slug|key|number|ref)$/i.test(`${path.at(-1)}`);
  const steps = isPlain ? path.slice(0, -1) : path;
  const start = steps.findLastIndex((_, at) => hasId(path.slice(0, at)));
  return start < 0 ? undefined : path.slice(start).join(" ");
}

export function nounsOf(text: string): string[] {
  return wordsOf(text)
    .split(" ")
    .filter((word) => !/^(.{1,2}|api|json|php|data)$/.test(word))
    .map((word) => word.replace(/(ies|e?s|[ey])$/, ""));
}

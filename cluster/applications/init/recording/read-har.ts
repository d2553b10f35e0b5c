import { statSync } from "node:fs";
import { unescape as decode } from "node:querystring";
import { parseJsonOr } from "porcupine-ts/internal";
import { listIn, mappingIn } from "../../../../workloads/src/yaml/yaml-source.ts";
import { InputError } from "../../../interfaces/errors.ts";
import { readText } from "../../../interfaces/utilities/read-text.ts";
import { textIn } from "../openapi/schema.ts";

type Pair = [name: string, value: string];

/** A recorded request and its response. */
export type Exchange = {
  /** The position in the recording. */
  readonly at: number;
  readonly method: string;
  readonly url: URL;
  readonly headers: ReadonlyMap<string, string>;
  /** Null for a body that a system file cannot send, or that the recording lacks. */
  readonly sent: { json?: unknown; form?: Pair[]; parts?: Pair[] } | null;
  /** Safari saves a form and its redirect as one request to the last address, whose body has no type. */
  readonly isMerged?: boolean;
  readonly status: number;
  readonly responseHeaders: ReadonlyMap<string, string>;
  /** Those that the request sent, and those that the response set. */
  readonly cookies: readonly Pair[];
  readonly isPage: boolean;
  readonly text: string;
  /** The names of the password fields on the host's pages. */
  readonly passwords?: readonly string[];
};

/** A number cannot hold an integer above 2^53. In `sent.json`, that is a string with this prefix. */
export const largeMark = "\uffff";
const megabytesMax = 200;
const staticType = /^(image|font|audio|video)\/|css|script|wasm|font|event-stream/;
const staticPath = /\.(m?js|css|map|ico|png|jpe?g|gif|svg|webp|woff2?|ttf|webmanifest)$/;

/** The exchanges of a HAR file in their order, without static files and preflights. Throws an `InputError`. */
export function readHar(file: string): Exchange[] {
  if ((statSync(file, { throwIfNoEntry: false })?.size ?? 0) > megabytesMax * 1e6)
    throw new InputError(`${file} is larger than ${megabytesMax} MB. Record a shorter session`);
  const embed = `Record to a file that ends in .har, with Playwright's \`content: "embed"\``;
  if (file.endsWith(".zip")) throw new InputError(`${file} is an archive. ${embed}`);
  // The message of a syntax error would quote the recording.
  const { entries } = mappingIn(mappingIn(parseJsonOr(readText(file), null))["log"]);
  if (!Array.isArray(entries))
    throw new InputError(`${file} is not a complete HAR file: expected JSON with \`log.entries\``);
  if (entries.some((entry) => entry?.response?.content?._file))
    throw new InputError(`${file} has its bodies in other files. ${embed}`);
  const startOf = (entry: unknown) => Date.parse(textIn(mappingIn(entry)["startedDateTime"]));
  return entries.sort((a, b) => startOf(a) - startOf(b)).flatMap(readEntry);
}

function readEntry(entry: unknown, at: number): Exchange[] {
  const { request, response, _resourceType: kind } = mappingIn(entry);
  const [asked, received] = [mappingIn(request), mappingIn(response)];
  const [method, address] = [textIn(asked["method"]), textIn(asked["url"])];
  if (!/^(GET|POST|PUT|PATCH|DELETE) https?:/.test(`${method} ${address}`)) return [];
  if (kind === "ping" || !URL.canParse(address)) return [];
  const url = withListedQuery(new URL(address), pairsIn(asked["queryString"]));
  const { mimeType, text, encoding } = mappingIn(received["content"]);
  if (method === "GET" && (staticType.test(textIn(mimeType)) || staticPath.test(url.pathname)))
    return [];
  const [headers, responseHeaders] = [headersIn(asked), headersIn(received)];
  const listed = pairsIn(asked["cookies"]).map((pair) => pair.join("="));
  if (listed[0] && !headers.has("cookie")) headers.set("cookie", listed.join("; "));
  const cookies = [
    ...(headers.get("cookie")?.split(/[;\n] */) ?? []),
    ...(responseHeaders.get("set-cookie")?.split("\n") ?? []),
  ].map((line): Pair => {
    const [, name = "", value = ""] = /^([^=]*)="?([^;"]*)/.exec(line) ?? [];
    return [name, decode(value)];
  });
  const sent = readBody(asked["postData"], headers);
  const content = {
    status: Number(received["status"]),
    isPage: textIn(mimeType).includes("html") && (kind === "document" || !kind || Boolean(text)),
    text: encoding === "base64" ? Buffer.from(textIn(text), "base64").toString() : textIn(text),
  };
  const type = headers.get("content-type") ?? mappingIn(asked["postData"])["mimeType"];
  const isMerged = sent === null && content.isPage && !type;
  return [{ at, method, url, headers, sent, isMerged, responseHeaders, cookies, ...content }];
}

/** Insomnia saves parameters only in the list. Browsers repeat the address there, and some do not decode it. */
function withListedQuery(url: URL, listed: readonly Pair[]): URL {
  const known = [...url.searchParams.keys(), ...url.search.slice(1).split(/=[^&]*&?|&/)];
  const added = new URLSearchParams(listed.filter(([name]) => !known.includes(name)));
  if (added.size > 0) url.search += `${url.search && "&"}${added}`;
  return url;
}

function readBody(posted: unknown, headers: Exchange["headers"]): Exchange["sent"] {
  const { mimeType, text: written, params } = mappingIn(posted);
  const [type, text] = [headers.get("content-type") ?? textIn(mimeType), textIn(written)];
  const listed = pairsIn(params);
  if (text === "" && listed.length === 0)
    return Number(headers.get("content-length")) > 0 || type.includes("multipart") ? null : {};
  // Chrome leaves `params` encoded and Firefox does not, so the text is more reliable.
  if (type.includes("urlencoded")) return { form: text ? [...new URLSearchParams(text)] : listed };
  if (type.includes("multipart")) {
    if (/; filename="[^"]/.test(text) || listIn(params).some((one) => mappingIn(one)["fileName"]))
      return null;
    const parts = text.split(`--${/boundary="?([^";]+)/.exec(type)?.[1]}`).flatMap((part) => {
      const [, name, value = ""] =
        /; name="([^"]*)"\r\n(?:.+\r\n)*\r\n([\s\S]*)\r\n$/.exec(part) ?? [];
      return name ? [[name, value] as Pair] : [];
    });
    return { parts: text ? parts : listed };
  }
  if (typeof parseJsonOr(text, "") !== "object") return null;
  const exact = text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|[-\d][\d.eE+-]*/g, (token) =>
    /^-?\d+$/.test(token) && !Number.isSafeInteger(+token) ? `"${largeMark}${token}"` : token,
  );
  return { json: JSON.parse(exact) };
}

/** Repeated headers become lines, as Firefox saves them. */
function headersIn({ headers }: Readonly<Record<string, unknown>>): Map<string, string> {
  const all = new Map<string, string>();
  for (const [written, value] of pairsIn(headers)) {
    const name = written.toLowerCase();
    all.set(name, all.has(name) ? `${all.get(name)}\n${value}` : value);
  }
  return all;
}

function pairsIn(list: unknown): Pair[] {
  return listIn(list)
    .map(mappingIn)
    .map(({ name, value }) => [textIn(name), textIn(value)]);
}

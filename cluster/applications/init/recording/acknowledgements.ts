// Infers `ok` and `errorIf` of a system file from a HAR recording. An exchange is one recorded request with its response.
import { parseJsonOr } from "porcupine-ts/internal";
import { evaluate } from "../learn/live-client.ts";
import { embed } from "../quote.ts";
import type { Step } from "../steps.ts";
import { flags, graphqlOf, likeRecordedResult } from "./graphql.ts";
import type { Exchange } from "./read-har.ts";
import type { Recording } from "./select-requests.ts";

/** Whether a part of an address is different in each call. */
type Varies = (text: string) => boolean;

const endsInId = /\/\d+\/?($|[?#])/;
const isRoot = /^(\w+:\/\/[^/]+)?\/($|[?#])/;
const hasError = /[?&=](err|fail|invalid|denied|retry)(?!\w*=(0|false)?(&|$))/i;
const redirects = [302, 303];
const id = String.raw`[\w-]*\d`;
const idsInAddress = new RegExp(String.raw`(\b[a-z]+/|#|\bid=)${id}[\w-]*`, "g");

/**
 * How a step recognizes its success. A form may show its failure only as a message on the usual page. Its response is therefore
 * ambiguous, unless it redirects to an object that did not exist before.
 */
export function acknowledgementOf(
  one: Exchange,
  { exchanges, writes }: Recording,
  varies: Varies,
): Pick<Step, "ok" | "ambiguousOk"> {
  const isForm = redirects.includes(one.status) || (one.isPage && one.status === 200);
  if (!isForm || !writes.includes(one)) return { ok: successOf(one, varies) };
  const isKnown = (text: string) =>
    exchanges.some(
      (other) =>
        (other.at <= one.at && other.url.href.includes(text)) ||
        (other.at < one.at && `${locationOf(other)} ${other.text}`.includes(text)),
    );
  const [named = "", prefix] =
    [...locationOf(one).matchAll(idsInAddress)].find(
      ([text, word = ""]) => !isKnown(text) && !varies(word),
    ) ?? [];
  if (prefix === undefined) return { ok: successOf(one, varies), ambiguousOk: true };
  // A random id has no digit now and then, but the name of a page has no capital.
  const isRandom = /[A-Z]/.test(named);
  const pattern = new RegExp(prefix + (isRandom ? `(${id}|[\\w-]*[A-Z])` : id));
  return { ok: successOf(one, varies, [`${pattern}.test(headers.location)`]) };
}

/** Some APIs report a failure with status 200. A field that a recorded success has filled means something else. */
export function errorConditionOf({ exchanges }: Recording, notes: Set<string>): string | undefined {
  const bodies = exchanges.map(({ text }) => parseJsonOr(text, null)).filter(Boolean);
  const conditions = ["!!body.error", "Object.keys(body.errors ?? {}).length > 0"];
  const unmet = conditions.filter((one) => !bodies.some((body) => evaluate(one, { body })));
  if (unmet.length < conditions.length)
    notes.add("A recorded success has an error field. If failures get status 200, edit `errorIf`.");
  return bodies[0] && unmet[0] ? embed(unmet.join(" || ")) : undefined;
}

function locationOf({ responseHeaders }: Exchange): string {
  return responseHeaders.get("location")?.replace(/^\w+:\/\/[^/]+/, "") ?? "";
}

/** The `ok` of a request for which a status from 200 to 299 is not the acknowledgement. */
export function successOf(
  one: Exchange,
  varies: Varies,
  ofRedirect: string[] = [],
): string | undefined {
  const body = Object(parseJsonOr(one.text, null));
  if (graphqlOf(one) || Object(one.sent?.json).extensions?.persistedQuery)
    return embed(["status === 200", ...likeRecordedResult(one)].join(" && "));
  if (redirects.includes(one.status))
    return embed(
      [`status === ${one.status}`, ...likeLocation(locationOf(one), varies), ...ofRedirect].join(
        " && ",
      ),
    );
  const flag = flags.find((name) => body[name] === true);
  return flag && embed(`status < 300 && body.${flag} === true`);
}

/** A failure may redirect too, but to another page or with a message in the query. */
function likeLocation(recorded: string, varies: Varies): string[] {
  const target = recorded.replace(/\?[^#]*/, "");
  const pieces = target.match(/[/#][^/#]+/g)?.filter((piece) => !varies(piece)) ?? [];
  const [word] = pieces.flatMap((piece) => /^.[a-z]{2,}\b/.exec(piece) ?? []);
  return [
    ...(word ? [`headers.location.includes('${word}')`] : []),
    ...[endsInId, isRoot].flatMap((one) =>
      one.test(target) ? `${one}.test(headers.location)` : [],
    ),
    ...(hasError.test(recorded) ? [] : [`!${hasError}.test(headers.location)`]),
  ];
}

// Searches the responses of reads for the effect of a write. Each result is only a candidate until it is confirmed.
// A source is a value that a write sends or returns. A mark is one of its unique strings in a response.

import { isSecretField } from "../../../interfaces/secrets/secret-names.ts";
import { containsSecret } from "../../../interfaces/secrets/secrets.ts";
import type { Values } from "../../../systems/clients/http-messages.ts";
import { findValue, type Leaf, leavesOf } from "../find-value.ts";
import { locationExpression } from "../openapi/find-ids.ts";
import { identifier, member } from "../quote.ts";
import { freeName, type Request } from "../steps.ts";
import type { Attempt, Check } from "./learned-write.ts";
import { evaluate, type Response } from "./live-client.ts";

const sourcesMax = 80;
/** A worker may end such a state long after the learning. */
const passingState = /ing$|queued|scheduled|requested|submitted|started|progress/i;

/** Adds the values of a response to the step's sources. `within` selects a part of the body. */
export function withReturned(
  attempt: Attempt,
  values: Values,
  { body, headers }: Response,
  within: Leaf["path"] = [],
): Attempt {
  const sources = { ...attempt.sources };
  const labels = new Set(Object.keys(sources));
  const sent = new Map(
    Object.values(sources).map((one) => [evaluate(one.expression, values), one]),
  );
  const add = (name: string, expression: string, value?: unknown) => {
    sources[freeName(identifier(name), labels)] = {
      expression,
      isReturned: true,
      isNumber: typeof value === "number",
      ...sent.get(value),
      name,
    };
  };
  const leaves = leavesOf(body).filter(({ path }) => within.every((step, at) => path[at] === step));
  for (const { path, value } of leaves.slice(0, sourcesMax)) {
    const [name = "id", outer] = path
      .slice(within.length)
      .filter((step) => typeof step === "string")
      .reverse();
    if (value === null || value === "" || isSecretField(name)) continue;
    const isPath = name === "name" && /^[\w-]+(\/[\w-]+)+$/.test(`${value}`);
    add(name, member("body", path) + (isPath ? "?.split('/').at(-1)" : ""), value);
    // As for `{owner}`, which is in `owner.login`.
    if (outer && /^(login|name|slug|id)$/.test(name)) add(outer, member("body", path), value);
  }
  if (headers && "location" in headers) add("id", locationExpression);
  return { ...attempt, sources };
}

/** The condition that a place has a value. The position in a list may change. */
export function equalsAt(owner: string, path: Leaf["path"], expression: string): string {
  const at = path.findIndex((step) => typeof step === "number");
  if (at < 0) return `${member(owner, path)} === ${expression}`;
  const inItem = equalsAt("one", path.slice(at + 1), expression);
  return `${member(owner, path.slice(0, at))}?.some?.((one) => ${inItem}) === true`;
}

/** The places of a write's unique strings in a response, each with the expression for its text. */
export function marksIn(
  { body, isOk }: Response,
  { variable, args, sources }: Attempt,
  values: Values,
): [Leaf["path"], string][] {
  return Object.keys(isOk ? args : {}).flatMap((label) => {
    const text = evaluate(`${variable}.${label}`, values);
    const path = typeof text === "string" && findValue(body, text, sources[label]?.name);
    return path ? [[path, `${variable}.${label}`]] : [];
  });
}

/** The check for all unique strings that a response shows. */
export function checkOfMarks(lookup: Request, marks: readonly [Leaf["path"], string][]): Check[] {
  const expect = marks.map(([path, text]) => equalsAt("body", path, text)).join(" && ");
  return expect === "" ? [] : [{ lookup, expect, by: "value" }];
}

/** For a write without a unique text: the flags, words, counts and links that it has changed. Times and new ids differ for each call. */
export function checksOfChanges(
  lookup: Request,
  before: Response,
  after: Response,
  links: ReadonlyMap<unknown, string>,
): Check[] {
  if (!after.isOk) return [];
  if (!before.isOk) return [{ lookup, expect: `status === ${after.status}`, by: "state" }];
  const isConstant = ({ path, value }: Leaf) =>
    /^([a-z_-]{1,20}|[A-Z][a-z]{1,19}|[A-Z_]{1,20}|\d)$/.test(`${value}`) &&
    !passingState.test(`${value}`) &&
    !/id$/i.test(path.join()) &&
    !isSecretField(path.join()) &&
    !containsSecret(`${value}`);
  return leavesOf(after.body)
    .filter((leaf) => links.has(leaf.value) || (leaf.value !== null && isConstant(leaf)))
    .filter(({ path, value }) => !evaluate(equalsAt("body", path, "value"), { ...before, value }))
    .map(({ path, value }) =>
      equalsAt(
        "body",
        path,
        links.get(value) ?? (typeof value === "string" ? `'${value}'` : `${value}`),
      ),
    )
    .map((expect) => ({ lookup, expect, by: "state" }));
}

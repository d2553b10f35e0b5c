import { isMapping } from "../../workloads/yaml/yaml-source.ts";
import type { Call, CustomOperations, Eventually } from "../interfaces/custom-operations.ts";
import { hideSecrets } from "../interfaces/secrets.ts";
import type { ClientRequest } from "./clients/connections.ts";
import { callValues, fillRequest } from "./clients/http-messages.ts";
import { variablesIn } from "./compile-template.ts";
import { type Context, Converter } from "./converter.ts";
import { parseCustomOperations, writtenOperations } from "./custom-operations.ts";
import { type LookupScope, lookupScopes, ownerOf } from "./lookup-scopes.ts";
import { placeValues } from "./place-values.ts";
import { convertProgramLookup, formatRead } from "./program-lookups.ts";
import type { EventuallyConfig, SystemConfig } from "./system-config.ts";
import { lookupNames, sessionNames } from "./template-names.ts";
import { tokenUse } from "./users.ts";

const names = [...lookupNames, "status", "headers", "body"];

/** The custom operations, with the properties that depend on their templates. */
export function convertCustomOperations(written: SystemConfig, context: Context): CustomOperations {
  const operations = new Map(parseCustomOperations(written));
  const scopes = lookupScopes(written, context);
  const isProgram = written.client !== undefined;
  const hide = written.users || written.journeys ? createNumberingMask() : hideSecrets;
  for (const [f, { eventually, http, tcp, headers, body, form, value }] of writtenOperations(
    written,
  )) {
    const parsed = operations.get(f);
    if (parsed === undefined) continue;
    const hasResult = isProgram || value !== undefined;
    const path = ["operations", f, "eventually"];
    const steps = parsed.journey?.steps ?? [];
    const results = parsed.journey && hasResult ? ["result", f] : ["result"];
    const createdBy = creatorOf(f, written, operations);
    const owner = { f, createdBy, steps, results, hide, scope: scopes.get(f) };
    const compiled = eventually && {
      ...convertEventually(eventually, owner, written, context),
      ...tokenUse(eventually, written),
    };
    if (compiled !== false && compiled?.needsResult && !hasResult) {
      const message = `eventually: uses \`result\`, but ${f} has none. Add an expression such as value: "\${body}" to ${f}`;
      context.report({ path, message, at: "key" });
    }
    if (compiled !== false && compiled?.isInferred && !written.application) {
      const message = "inferred: needs the warm-up of an application. Remove it";
      context.report({ path: [...path, "inferred"], message, at: "key" });
    }
    for (const name of (compiled || undefined)?.ignoredAfter ?? []) {
      if (writtenOperations(written).some(([other, one]) => other === name && one.eventually))
        continue;
      const message = `ignoredAfter: ${name} is not an operation with \`eventually\``;
      context.report({ path: [...path, "ignoredAfter"], message, at: "key" });
    }
    const ignoresKey =
      !isProgram && !uses(["key"], [http, tcp, headers, body, form, written.headers]);
    const hasKey = parsed.hasKey && (!ignoresKey || mayNeedKey(f, written));
    operations.set(f, { ...parsed, hasKey, ignoresKey, eventually: compiled });
  }
  return operations;
}

/** An unused key would only confuse an application's report. But an expression may read it, and `from` passes it on. */
function mayNeedKey(f: string, written: SystemConfig): boolean {
  const users = writtenOperations(written).filter(
    ([name, { args = {} }]) => name === f || Object.values(args).some(isMapping),
  );
  return !written.application || /\bkey\b/.test(JSON.stringify(users));
}

/** See `LookupRule.createdBy`. Earlier steps do not count, because the next pass may rightly get the cart that a fault left open. */
function creatorOf(
  f: string,
  { journeys, client }: SystemConfig,
  operations: CustomOperations,
): string | undefined {
  const steps = journeys?.[operations.get(f)?.journey?.name ?? ""] ?? [];
  const last = steps.findLast(({ eventually }) => eventually);
  if (last?.name !== f || !last.eventually || last.eventually.part) return undefined;
  const { expect: _expect, absent: _absent, headers: _headers, ...asked } = last.eventually;
  const writes = steps.filter(
    ({ name, value }) => name !== f && (value || client) && !operations.get(name)?.isReadOnly,
  );
  return writes.find(({ name }) => uses([name], asked))?.name;
}

/** What a lookup needs to know about its operation. */
type Owner = {
  readonly f: string;
  /** The steps of its journey. */
  readonly steps: readonly string[];
  /** The variables that only an acknowledged call has. */
  readonly results: readonly string[];
  readonly createdBy: string | undefined;
  readonly scope: LookupScope | undefined;
  readonly hide: (request: string) => string;
};

function convertEventually(
  { expect, absent, part, ignoredAfter, inferred, ...asked }: EventuallyConfig,
  { f, steps, results, createdBy, scope, hide }: Owner,
  written: SystemConfig,
  context: Context,
): Eventually {
  const { headers = {}, port } = written;
  const path = ["operations", f, "eventually"];
  const ofCall = ["key", "value", "result", ...steps];
  const convert = new Converter(context);
  const holds = convert.text(expect.trim(), names, [...path, "expect"]);
  const readOf = convertProgramLookup(asked, path, convert);
  const usualAbsent = readOf ? "${body === null}" : "${status === 404}";
  const isAbsent = convert.text(absent?.trim() ?? usualAbsent, names, [...path, "absent"]);
  // A call with an unknown outcome has no result, but it needs its part.
  const partOf = part && convert.text(part, ["key", "value"], [...path, "part"]);
  // The client compiles the same request, and reports its mistakes.
  const quiet = new Converter({ ...context, report: () => undefined });
  const request = quiet.request(asked, path, lookupNames);
  // A header of all requests may select a tenant by the key. Others, such as a request id, do not identify an object.
  const keyed = Object.entries(headers).filter(([, source]) => uses(["key"], source));
  const always = quiet.texts(Object.fromEntries(keyed), names, ["headers"]);
  // An object is the same through every node and with every token.
  const place = { ...placeValues({ node: "node", nodes: ["node"], ip: "ip" }, port), token: "" };
  const valuesOf = (call: Call) => ({ ...place, ...placeholders(written), ...callValues(call) });
  // Unlike a request, a part has no owner in its name, so the parts of two users must differ by themselves.
  const partValues = (call: Call) => ({
    ...valuesOf(call),
    ...placeholders(written, ownerOf(call, "user", written)),
  });
  const format = (call: Call) =>
    readOf ? formatRead(readOf(call)) : formatRequest(fillRequest(request, always, valuesOf(call)));
  return {
    expect,
    ...(inferred && { isInferred: true }),
    ...(absent && { declaresAbsent: true }),
    ...(ignoredAfter && { ignoredAfter }),
    ...(readOf && { readOf }),
    ...(createdBy && { createdBy }),
    ...(partOf && { partOf: (call) => partOf(partValues(call)) }),
    ...(part && !uses([...ofCall, ...sessionNames(written)], part) && { changesField: true }),
    ...(uses(results, [expect, absent]) && { needsResult: "expect" }),
    ...(uses(results, asked) && { needsResult: "request" }),
    ...(scope && { ...scope, isFixed: !uses(ofCall, [asked, keyed]) }),
    requestOf: (call, within = scope?.scope ?? "shared") =>
      hide(format(call)) + ownerOf(call, within, written),
    holds: (call, { values }) => holds({ ...valuesOf(call), ...values }),
    isAbsent: (call, { values }) => isAbsent({ ...valuesOf(call), ...values }),
  };
}

function formatRequest(request: ClientRequest): string {
  if ("line" in request) return request.line;
  const fields = Object.entries(request.headers).map(([name, text]) => `[${name}: ${text}]`);
  return [request.method, request.path, ...fields.sort(), request.body].join(" ").trim();
}

/** Stands in for the values of a session, which are secret and change with each login. */
function placeholders(written: SystemConfig, owner = ""): object {
  const fieldsOf = (name: string) =>
    new Proxy({}, { get: (_, field) => `<${name}.${String(field)}${owner}>` });
  const named = sessionNames(written).map((name) => [name, `<${name}${owner}>`]);
  return { ...Object.fromEntries(named), user: fieldsOf("user"), cookies: fieldsOf("cookies") };
}

/**
 * The id of an object is a secret if it is also in a cookie. A number keeps such requests apart once they are masked. An object
 * keeps its first name, because that cookie may arrive between two of its calls.
 */
function createNumberingMask(): Owner["hide"] {
  const known = new Map<string, string>();
  return (request) => {
    if (!known.has(request)) {
      const text = hideSecrets(request);
      known.set(request, text === request ? text : `${text} #${known.size + 1}`);
    }
    return known.get(request) as string;
  };
}

/** Whether any template in `source` needs one of these variables. */
function uses(variables: readonly string[], source: unknown): boolean {
  return variablesIn(source).some((name) => variables.includes(name));
}

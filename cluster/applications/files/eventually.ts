// Compiles the `eventually` of a system file's writes. It declares a lookup, which is a request that reads the written object,
// and an `expect` that the response must meet in the end. Calls whose lookups have the same text concern the same object.
import type { Path } from "../../../workloads/src/yaml/diagnostic.ts";
import { isMapping } from "../../../workloads/src/yaml/yaml-source.ts";
import type {
  Call,
  CustomOperations,
  Eventually,
  LookupResponse,
  Scope,
} from "../../interfaces/custom-operations.ts";
import { hideSecrets } from "../../interfaces/secrets/secrets.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import type { ClientRequest } from "../../systems/clients/connections.ts";
import { callValues, fillRequest, type Values } from "../../systems/clients/http-messages.ts";
import { type Template, variablesIn } from "../../systems/compile-template.ts";
import { type Context, Converter } from "../../systems/converter.ts";
import { parseCustomOperations, writtenOperations } from "../../systems/custom-operations.ts";
import {
  type FieldPath,
  firstMissing,
  pathsIn,
  statusesIn,
  unguardedPaths,
} from "../../systems/expression-paths.ts";
import { numbersOf, viewerName } from "../../systems/named-users.ts";
import { placeValues } from "../../systems/place-values.ts";
import type { EventuallyConfig, SystemConfig } from "../../systems/system-config.ts";
import {
  lookupNames,
  responseFields,
  sessionNames,
  userNames,
} from "../../systems/template-names.ts";
import { sentParts } from "../../systems/written-requests.ts";
import { explainCondition } from "./explain-condition.ts";
import { convertFind, findProblem } from "./find.ts";
import { type LookupScope, lookupScopes, ownerOf } from "./lookup-scopes.ts";
import { convertProgramLookup, formatRead } from "./program-lookups.ts";

const names = [...lookupNames, ...responseFields];

/** The custom operations, with the properties that depend on their templates. */
export function convertCustomOperations(written: SystemConfig, context: Context): CustomOperations {
  const operations = new Map(parseCustomOperations(written));
  const scopes = lookupScopes(written, context);
  const isProgram = written.client !== undefined;
  const hide = createNumberingMask();
  for (const [f, config] of writtenOperations(written)) {
    const { eventually, requests } = config;
    const parsed = operations.get(f);
    if (parsed === undefined) continue;
    const hasResult =
      isProgram || [config, ...(requests ?? [])].some(({ value }) => value !== undefined);
    const path = ["operations", f, "eventually"];
    const steps = parsed.journey?.steps ?? [];
    const results = parsed.journey && hasResult ? ["result", f] : ["result"];
    const createdBy = creatorOf(f, written, operations);
    const owner = {
      f,
      createdBy,
      steps,
      results,
      hide,
      scope: scopes.get(f),
      viewer: viewerName(config),
    };
    const compiled = eventually && convertEventually(eventually, owner, written, context);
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
    const ignoresKey = !isProgram && !uses(["key"], [...sentParts(config), written.headers]);
    const hasKey = parsed.hasKey && (!ignoresKey || mayNeedKey(f, written));
    const needed = neededResults(f, written, operations);
    const lacks = (call: Call) => firstMissing(needed, callValues(call));
    const operation = {
      ...parsed,
      hasKey,
      ignoresKey,
      eventually: compiled,
      ...(needed[0] && { lacks }),
    };
    operations.set(f, operation);
    const { find } = eventually || {};
    const problem = find && findProblem(find, operation, isProgram);
    if (problem)
      context.report({ path: [...path, "find"], message: `find: ${problem}`, at: "key" });
  }
  return operations;
}

/** The keys of an `eventually` that name the object. */
function requestIn(eventually: EventuallyConfig | false | undefined): object {
  const {
    expect: _expect,
    absent: _absent,
    headers: _headers,
    find: _find,
    ...asked
  } = eventually || {};
  return asked;
}

/**
 * The results of earlier steps without which a step is not sent. A body may rightly pass on a null that the journey has read, so
 * there only the whole result of a write counts, and any value that also names an object in a path or a lookup.
 */
function neededResults(
  f: string,
  { journeys }: SystemConfig,
  operations: CustomOperations,
): FieldPath[] {
  const steps = journeys?.[operations.get(f)?.journey?.name ?? ""] ?? [];
  const ids = steps.flatMap(({ name, http, tcp, eventually }) =>
    unguardedPaths([http, tcp, requestIn(eventually)]).map(([root, ...rest]) =>
      String([root === "result" ? name : root, ...rest]),
    ),
  );
  const writes = steps.flatMap(({ name }) => (operations.get(name)?.isReadOnly ? [] : name));
  const { http, tcp, body, form, env, eventually } = steps.find(({ name }) => name === f) ?? {};
  return unguardedPaths([http, tcp, body, form, env, requestIn(eventually)])
    .filter(([root]) => root !== f && steps.some(({ name }) => name === root))
    .filter((path) => [...ids, ...writes].includes(String(path)));
}

/** Checks would take an unused key for a separate object. But an expression may read it, and `from` passes it on. */
function mayNeedKey(f: string, written: SystemConfig): boolean {
  const users = writtenOperations(written).filter(
    ([name, { args = {} }]) => name === f || Object.values(args).some(isMapping),
  );
  return uses(["key"], users) || users.some(([, { key }]) => key === true);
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
  const writes = steps.filter(
    ({ name, value, run }) =>
      name !== f && (value || run || client) && !operations.get(name)?.isReadOnly,
  );
  return writes.find(({ name }) => uses([name], requestIn(last.eventually)))?.name;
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
  /** The named user who sends the lookup. */
  readonly viewer: string | undefined;
  readonly hide: (request: string) => string;
};

function convertEventually(
  {
    expect,
    absent,
    part,
    ignoredAfter,
    inferred,
    mayBeUnchecked,
    find,
    ...asked
  }: EventuallyConfig,
  { f, steps, results, createdBy, scope, viewer, hide }: Owner,
  written: SystemConfig,
  context: Context,
): Eventually {
  const { headers = {} } = written;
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
  const { valuesOf, partValues, ownerIn } = lookupValues(written, viewer);
  const format = (call: Call) =>
    readOf ? formatRead(readOf(call)) : formatRequest(fillRequest(request, always, valuesOf(call)));
  const needed = unguardedPaths(asked).filter(([name = ""]) => results.includes(name));
  const explain = explainCondition(expect.trim(), (text) => compileQuietly(text, path, context));
  const viewerOf = (call: Call) =>
    ownerIn(call, scope?.scope ?? "shared") +
    Object.values(always).map((text) => text(valuesOf(call)));
  return {
    expect,
    reads: pathsIn(expect),
    ...((part || uses(results, asked) || expectsOwnValue(expect)) && { keepsObject: true }),
    statuses: statusesIn([expect, absent]),
    sendsToken: uses(["token", "cookies"], { ...asked, headers: { ...headers, ...asked.headers } }),
    ...(find && { find: convertFind(find, { valuesOf, viewerOf }, [...path, "find"], context) }),
    ...(find && written.tryNextNode?.[0] !== undefined && { mayBeResent: true }),
    lacks: ({ result }) => firstMissing(needed, { result, [f]: result }),
    falseParts: (call, response) => explain(valuesOf(call, response)),
    ...(inferred && { isInferred: true }),
    ...(mayBeUnchecked && { mayBeUnchecked }),
    ...(absent && { declaresAbsent: true }),
    ...(ignoredAfter && { ignoredAfter }),
    ...(readOf && { readOf }),
    ...(createdBy && { createdBy }),
    ...(partOf && { partOf: (call) => partOf(partValues(call)) }),
    ...(part &&
      !uses([...ofCall, ...sessionNames(written), ...userNames(written)], part) && {
        changesField: true,
      }),
    ...(uses(results, [expect, absent]) && { needsResult: "expect" }),
    ...(uses(results, asked) && { needsResult: "request" }),
    ...(scope && { ...scope, isFixed: !uses(ofCall, [asked, keyed]) }),
    requestOf: (call, within = scope?.scope ?? "shared") =>
      hide(format(call)) + ownerIn(call, within),
    holds: (call, response) => holds(valuesOf(call, response)),
    isAbsent: (call, response) => isAbsent(valuesOf(call, response)),
  };
}

/** The variables of a lookup's templates, and the owner of its object. The named user `viewer` sends it. */
function lookupValues(written: SystemConfig, viewer: string | undefined) {
  // An object is the same through every node and with every token.
  const place = placeValues({ node: "node", nodes: ["node"], ip: "ip" }, written.port);
  const [ofSession, users] = [sessionNames(written), userNames(written)];
  const fixed = { ...place, token: "", ...placeholders(ofSession) };
  const namedBy = (call: Call) => numbersOf(call, users, written.users?.accounts?.length);
  const ownerIn = (call: Call, scope: Scope) =>
    ownerOf(viewer ? { ...call, user: namedBy(call)[viewer] } : call, scope, written);
  // `guest.name` must equal the `user.name` in a part of the guest's own step.
  const named = (call: Call) =>
    mapValues(namedBy(call), (user) => {
      const own = Object(placeholders(ofSession, ownerOf({ ...call, user }, "user", written)));
      return new Proxy(
        {},
        { get: (_, field) => (Object.hasOwn(own, field) ? own : own.user)[field] },
      );
    });
  // Each round evaluates this for every call, and spreading takes several times as long.
  const valuesOf = (call: Call, response?: LookupResponse): Values =>
    Object.assign(
      {},
      fixed,
      callValues(call),
      response?.values,
      response?.usersOf?.(call, viewer) ?? (users[0] && named(call)),
    );
  // Unlike a request, a part has no owner in its name, so the parts of two users must differ by themselves.
  const partValues = (call: Call) =>
    Object.assign(valuesOf(call), placeholders(ofSession, ownerIn(call, "user")));
  return { valuesOf, partValues, ownerIn };
}

/** A deletion may also name its value, as in `status === 404 || body.ref !== value.ref`. */
function expectsOwnValue(expect: string): boolean {
  return uses(["value"], expect) && statusesIn(expect).length === 0;
}

/** Null if the template has a mistake. */
function compileQuietly(text: string, path: Path, context: Context): Template | null {
  const mistakes: unknown[] = [];
  const template = new Converter({ ...context, report: (one) => mistakes.push(one) }).text(
    text,
    names,
    path,
  );
  return mistakes.length === 0 ? template : null;
}

function formatRequest(request: ClientRequest): string {
  if ("line" in request) return request.line;
  const fields = Object.entries(request.headers).map(([name, text]) => `[${name}: ${text}]`);
  return [request.method, request.path, ...fields.sort(), request.body].join(" ").trim();
}

/** Stands in for the values of a session, which are secret and change with each login. */
function placeholders(names: readonly string[], owner = ""): object {
  const fieldsOf = (name: string) =>
    new Proxy({}, { get: (_, field) => `<${name}.${String(field)}${owner}>` });
  const named = names.map((name) => [name, `<${name}${owner}>`]);
  return { ...Object.fromEntries(named), user: fieldsOf("user"), cookies: fieldsOf("cookies") };
}

/**
 * The id of an object is a secret if it is also in a cookie. A number keeps such requests apart once they are masked. An object
 * keeps its first name, because that cookie may arrive between two of its calls.
 */
function createNumberingMask(): Owner["hide"] {
  const known = new Map<string, string>();
  return (request) =>
    known.getOrInsertComputed(request, () => {
      const text = hideSecrets(request);
      return text === request ? text : `${text} #${known.size + 1}`;
    });
}

/** Whether any template in `source` needs one of these variables. */
function uses(variables: readonly string[], source: unknown): boolean {
  return variablesIn(source).some((name) => variables.includes(name));
}

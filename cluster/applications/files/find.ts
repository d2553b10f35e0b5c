// If a write times out, the id of its object is unknown. `eventually.find` names a list in which Whitewater looks for that
// object.
import type { Path } from "../../../workloads/src/yaml/diagnostic.ts";
import type {
  Call,
  CustomOperation,
  Find,
  LookupResponse,
} from "../../interfaces/custom-operations.ts";
import { fillRequest, parseBody, type Values } from "../../systems/clients/http-messages.ts";
import { commandNodes } from "../../systems/command-checks.ts";
import { variablesIn } from "../../systems/compile-template.ts";
import { type Context, Converter } from "../../systems/converter.ts";
import type { FindConfig } from "../../systems/system-config.ts";
import {
  answerNames,
  askNames,
  listNames,
  pageNames,
  responseFields,
} from "../../systems/template-names.ts";

/** Compiles `eventually.find`. `viewerOf` names whose list a request returns. */
export function convertFind(
  { items, where, result, next, in: service, run, ...asked }: FindConfig,
  {
    valuesOf,
    viewerOf,
  }: { valuesOf(call: Call, response?: LookupResponse): Values; viewerOf(call: Call): string },
  path: Path,
  context: Context,
): Find {
  const convert = new Converter(context);
  const compile = (key: string, source: string | undefined, names: readonly string[]) => {
    if (source === undefined) return undefined;
    const template = convert.text(source.trim(), names, [...path, key]);
    return (call: Call, more: object, response?: LookupResponse) =>
      template(Object.assign(valuesOf(call, response), more));
  };
  const ofItem = [...askNames, "item"];
  const [itemsOf, nextOf] = [
    compile("items", items, answerNames),
    compile("next", next, answerNames),
  ];
  const [matches, resultOf] = [compile("where", where, ofItem), compile("result", result, ofItem)];
  // The client compiles the same request, and reports its mistakes.
  const request = new Converter({ ...context, report: () => undefined }).request(
    asked,
    path,
    listNames,
  );
  const [node] = service === undefined ? [] : commandNodes(service, path, context);
  // An expression that selects by the call gives each call its own list.
  const own = variablesIn(items).filter((name) => !responseFields.includes(name));
  return {
    ...(node && run && { command: { node, run } }),
    isPaged: variablesIn(asked).some((name) => pageNames.includes(name)),
    listOf(call) {
      const values: Values = { ...valuesOf(call), page: 1, offset: 0, cursor: null };
      return JSON.stringify([
        run ?? [fillRequest(request, {}, values), viewerOf(call)],
        own.map((name) => values[name]),
      ]);
    },
    itemsOf(call, response) {
      const values = typeof response === "string" ? { body: parseBody(response) } : response.values;
      const { body } = values as Values;
      if (itemsOf)
        return itemsOf(call, values, typeof response === "string" ? undefined : response);
      return typeof response === "string" && !Array.isArray(body) ? rowsIn(response) : body;
    },
    ...(nextOf && { nextOf: (call, response) => nextOf(call, {}, response) }),
    ...(matches && { matches: (call, item) => matches(call, { item }) }),
    resultOf: (call, item) =>
      resultOf ? resultOf(call, { item }) : Object(item)[Array.isArray(item) ? 0 : "id"],
  };
}

/** Each line is a JSON object, or columns as the clients of SQL databases print them. */
export function rowsIn(output: string): unknown[] {
  const column = (text: string) => (String(Number(text)) === text ? Number(text) : text);
  return output
    .split("\n")
    .filter(Boolean)
    .map((line) =>
      line.startsWith("{") ? parseBody(line) : line.split(/[\t|]/).map((one) => column(one.trim())),
    );
}

/** Why an operation cannot have this `find`, or null. */
export function findProblem(
  find: FindConfig,
  { args, eventually }: CustomOperation,
  isProgram: boolean,
): string | null {
  const { http, in: service, run, next } = find;
  if (http === undefined ? !service || !run : (service ?? run))
    return "expected either `http`, or both `in` and `run`";
  if (http !== undefined && isProgram) return "with a client program, expected `in` and `run`";
  if (variablesIn(run).some((name) => listNames.includes(name)))
    return "`run` is no template. Print the objects of all operations";
  if (variablesIn(find).includes("cursor") && next === undefined)
    return 'uses `cursor`, so it needs an expression such as next: "${body.next}"';
  const { needsResult } = eventually || {};
  if (needsResult !== "request")
    return "applies only to an `eventually` request that uses `result`. Remove it";
  const hasUnique = Object.values(args).some(({ kind }) => kind === "unique");
  return hasUnique
    ? null
    : "needs a value to look for. Add an argument such as title: unique to `args`";
}

import type { Path } from "../../workloads/yaml/diagnostic.ts";
import { isMapping } from "../../workloads/yaml/yaml-source.ts";
import type { Call, CustomOperations, Eventually } from "../interfaces/custom-operations.ts";
import { hideSecrets } from "../interfaces/secrets.ts";
import { fillRequest } from "./clients/http-messages.ts";
import { type Context, Converter, lookupNames } from "./converter.ts";
import { parseCustomOperations, writtenOperations } from "./custom-operations.ts";
import { placeValues } from "./place-values.ts";
import type { EventuallyConfig, SystemConfig } from "./system-config.ts";

const names = [...lookupNames, "status", "headers", "body"];

/** The custom operations, with the properties that depend on their templates. */
export function convertCustomOperations(written: SystemConfig, context: Context): CustomOperations {
  const operations = new Map(parseCustomOperations(written));
  for (const [f, { eventually, http, tcp, headers, body, value }] of writtenOperations(written)) {
    const parsed = operations.get(f);
    if (parsed === undefined || written.client !== undefined) continue;
    const path = ["operations", f, "eventually"];
    const compiled = eventually && convertEventually(eventually, path, written, context);
    if (compiled !== false && compiled?.needsResult && value === undefined) {
      const message = `eventually: uses \`result\`, but ${f} has none. Add an expression such as value: "\${body}" to ${f}`;
      context.report({ path, message, at: "key" });
    }
    for (const name of (compiled || undefined)?.ignoredAfter ?? []) {
      if (writtenOperations(written).some(([other, one]) => other === name && one.eventually))
        continue;
      const message = `ignoredAfter: ${name} is not an operation with \`eventually\``;
      context.report({ path: [...path, "ignoredAfter"], message, at: "key" });
    }
    const ignoresKey = !uses("key", [http, tcp, headers, body, written.headers], context);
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

function convertEventually(
  { expect, absent = "${status === 404}", part, ignoredAfter, ...asked }: EventuallyConfig,
  path: Path,
  { headers = {}, port }: SystemConfig,
  context: Context,
): Eventually {
  const convert = new Converter(context);
  const holds = convert.text(expect.trim(), names, [...path, "expect"]);
  const isAbsent = convert.text(absent.trim(), names, [...path, "absent"]);
  // A call with an unknown outcome has no result, but it needs its part.
  const partOf = part && convert.text(part, ["key", "value"], [...path, "part"]);
  // The client compiles the same request, and reports its mistakes.
  const quiet = new Converter({ ...context, report: () => undefined });
  const request = quiet.request(asked, path, lookupNames);
  // A header of all requests may select a tenant by the key. Others, such as a request id, do not identify an object.
  const keyed = Object.entries(headers).filter(([, source]) => uses("key", source, context));
  const always = quiet.texts(Object.fromEntries(keyed), names, []);
  // An object is the same through every node and with every token.
  const place = { ...placeValues({ node: "node", nodes: ["node"], ip: "ip" }, port), token: "" };
  const valuesOf = ({ key, value, result }: Call) => ({ ...place, key, value, result });
  return {
    expect,
    ...(ignoredAfter && { ignoredAfter }),
    ...(partOf && { partOf: (call) => partOf(valuesOf(call)) }),
    ...(part &&
      !uses("value", part, context) &&
      !uses("key", part, context) && { changesField: true }),
    ...(uses("result", [expect, absent], context) && { needsResult: "expect" }),
    ...(uses("result", asked, context) && { needsResult: "request" }),
    requestOf(call) {
      const filled = fillRequest(request, always, valuesOf(call));
      if ("line" in filled) return hideSecrets(filled.line);
      const fields = Object.entries(filled.headers).map(([name, text]) => `[${name}: ${text}]`);
      return hideSecrets(
        [filled.method, filled.path, ...fields.sort(), filled.body].join(" ").trim(),
      );
    },
    holds: (call, { values }) => holds({ ...valuesOf(call), ...values }),
    isAbsent: (call, { values }) => isAbsent({ ...valuesOf(call), ...values }),
  };
}

/** Whether any template in `source` needs a variable, and so does not compile without it. */
function uses(name: string, source: unknown, context: Context): boolean {
  const problemsWith = (known: readonly string[]): number => {
    let count = 0;
    new Converter({ ...context, report: () => count++ }).value(source, known, []);
    return count;
  };
  return problemsWith(names.filter((one) => one !== name)) > problemsWith(names);
}

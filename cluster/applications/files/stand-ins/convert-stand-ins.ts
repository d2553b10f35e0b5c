// A stand-in is a mock of an outside service, such as a payment provider. It counts the effects of each route by their `value`.
import { type Diagnostic, unexpected } from "../../../../workloads/src/yaml/diagnostic.ts";
import type { Call } from "../../../interfaces/custom-operations.ts";
import { type EffectRoute, standInNames } from "../../../interfaces/stand-ins.ts";
import { callValues } from "../../../systems/clients/http-messages.ts";
import { type Context, Converter } from "../../../systems/converter.ts";
import { writtenOperations } from "../../../systems/custom-operations.ts";
import type { SystemConfig } from "../../../systems/system-config.ts";
import { declaredNames, sessionNames, userNames } from "../../../systems/template-names.ts";

function routesIn({ standIns = {} }: SystemConfig) {
  return Object.entries(standIns).flatMap(([standIn, { routes }]) =>
    Object.entries(routes).map(([name, route]) => ({
      ...route,
      name,
      standIn,
      path: ["standIns", standIn, "routes", name],
    })),
  );
}

/** The routes that have effects, with the operations that declare their effects. */
export function convertStandIns(written: SystemConfig, context: Context): EffectRoute[] {
  for (const finding of checkStandIns(written)) context.report(finding);
  // These templates belong to no node or session. Those of a route run in the stand-in, which knows no variant.
  const plain = { ...context, topology: { groups: [] }, namesAt: () => [] };
  const convert = new Converter({ ...plain, variant: undefined });
  return routesIn(written).flatMap(({ name, standIn, path, value, headers, body, ...route }) => {
    convert.value({ value, headers, body }, standInNames, path);
    const declaredBy = new Map<string, (call: Call) => unknown>();
    for (const [f, { effects = {} }] of writtenOperations(written)) {
      if (effects[name] === undefined) continue;
      const at = ["operations", f, "effects", name];
      const steps = declaredNames(written, at).filter(
        (one) => ![...sessionNames(written), ...userNames(written)].includes(one),
      );
      const template = new Converter(plain).text(
        effects[name],
        ["key", "value", "result", ...steps],
        at,
      );
      declaredBy.set(f, (call) => template(callValues(call)));
    }
    const isUnnamed = value === undefined;
    const isAtMostOnce = route.atMostOnce ?? route.idempotencyHeader !== undefined;
    const mayRepeat = route.atMostOnce === false;
    const onlyReads = isUnnamed && /^(GET|HEAD|OPTIONS) /.test(route.http);
    return onlyReads ? [] : { name, standIn, isAtMostOnce, mayRepeat, isUnnamed, declaredBy };
  });
}

function* checkStandIns(written: SystemConfig): Generator<Diagnostic> {
  const { standIns = {}, application, services = {}, entry = [], ignore = [] } = written;
  for (const name of Object.keys(standIns)) {
    const refuse = (message: string): Diagnostic => ({
      path: ["standIns", name],
      message,
      at: "key",
    });
    if (application === undefined)
      yield refuse("`standIns` needs an application: set `compose` and `entry`, without `nodes`");
    else if ([entry, ignore, Object.keys(services)].flat().includes(name))
      yield refuse(
        `${name} is a stand-in, so remove it from \`entry\`, \`services\` and \`ignore\``,
      );
    else if (String(written.roles?.[name]?.nodes) !== name)
      yield refuse(
        `${name} is a reserved name. Choose another one, and list this one under \`hosts\``,
      );
  }
  const routes = routesIn(written);
  for (const [at, { name, path, value, atMostOnce, idempotencyHeader }] of routes.entries()) {
    if (routes.findIndex((one) => one.name === name) < at)
      yield { path, message: `another stand-in also has a route ${name}. Rename one`, at: "key" };
    if (value === undefined && (atMostOnce ?? idempotencyHeader))
      yield {
        path,
        message: `${name}: needs a \`value\` that identifies the effect, such as "\${body.order}"`,
        at: "key",
      };
  }
  const known = routes.flatMap(({ name, value }) => (value === undefined ? [] : name));
  const expected = `a route of \`standIns\` that has a \`value\` (${known.join(", ") || "there is none"})`;
  for (const [f, { effects = {} }] of writtenOperations(written))
    for (const name of Object.keys(effects).filter((one) => !known.includes(one)))
      yield unexpected(["operations", f, "effects", name], expected, name, known);
}

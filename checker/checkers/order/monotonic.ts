import { refuseOp } from "../../base/errors.ts";
import { isObject } from "../../base/json.ts";
import { plural } from "../../base/plural.ts";
import { accountFor } from "../../contracts/accounting.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import type { Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import type { Operation } from "../../history/operation.ts";
import { type Operations, operationAt } from "../../history/operations.ts";
import { Findings } from "../evidence/findings.ts";
import { findCycle, type IntervalOrder } from "../evidence/interval-orders.ts";

/**
 * Checks that the responses on each key have an order in which no value falls, and each `increment` returns a new highest
 * value. A `read` returns one number, or several by name. `vacuous`: no value was seen to rise.
 */
export const checker: Checker = columnChecker({
  name: "monotonic",
  summary: "values never go back, and all reads see them rise in one order",
  options: {
    order: {
      enum: ["real-time", "client"],
      default: "real-time",
      description:
        "Whether an operation must see what any client saw before it began (`real-time`), or only what its own `client` saw.",
    },
    acrossKeys: {
      type: "boolean",
      default: false,
      description: "Whether all keys share their values, as with a store's revision.",
    },
  },
  separatesReads: true,
  functions: ["increment", "read"],
  soundOnPrefix: true,
  anomalyClasses: {
    "value-went-back": {
      title: "Value went back",
      meaning:
        "An operation returned a lower value than an earlier one, or an increment returned no new value.",
    },
    "contradictory-values": {
      title: "Contradictory values",
      meaning: "Clients saw several values rise in orders that contradict each other.",
    },
  },
  checkOperations,
});

/** The number that a response had. It is `-Infinity` for a value that does not exist yet. */
type Level = number | bigint;
/** `values` has the name "" for a plain number. */
type Response = Operation & { readonly values: ReadonlyMap<string, Level> };
/** `name` is that of the value which gives this order. Without one, time gives it. */
type Order = IntervalOrder & { readonly name?: string };

function checkOperations(operations: Operations, options: CheckOptions): CheckResult {
  const isShared = options["acrossKeys"] === true;
  const all = Array.from({ length: operations.count }, (_, row) => operationAt(operations, row));
  const responses = all.filter(hasResult).map((one) => ({ ...one, values: valuesOf(one) }));
  const findings = new Findings();
  let rises = 0;
  for (const own of Map.groupBy(responses, ({ key }) => (isShared ? "" : key)).values()) {
    const byValue = namesIn(own).map((name) => orderOfValue(own, name, isShared));
    const byTime = ordersOfTime(own, options["order"] === "client");
    const found =
      byValue.find(({ repeat }) => repeat)?.repeat ?? cycleIn(own, [...byValue, ...byTime]);
    if (found !== undefined) findings.add(found.class ?? "", () => found, found.key);
    for (const one of byValue) rises += one.rises;
  }
  const common = {
    anomalies: findings.anomalies,
    stats: { rises, ...findings.totals(operations) },
    accounting: accountFor(operations, (row) =>
      hasResult(all[row] as Operation) ? null : "without-a-result",
    ),
  };
  const [first] = common.anomalies;
  if (first !== undefined) return { verdict: "invalid", summary: first.reason ?? "", ...common };
  if (rises === 0) return { verdict: "vacuous", summary: "no value was seen to rise", ...common };
  const summary = `values rose ${plural(rises, "time")} in ${plural(responses.length, "response")}, and never went back`;
  return { verdict: "valid", summary, ...common };
}

function hasResult({ f, outcome, error }: Operation): boolean {
  return outcome === "ok" || (f === "read" && outcome === "refused" && error === "ErrNoKey");
}

function valuesOf({ f, index, input, output = null }: Operation): Map<string, Level> {
  const name = f === "increment" && typeof input === "string" ? input : "";
  const named =
    f === "read" && isObject(output) ? Object.entries(output) : [[name, output] as const];
  const values = new Map<string, Level>();
  for (const [name, value] of named) {
    if (typeof value === "number") values.set(name, value);
    // Drivers return 64-bit integers as strings.
    else if (typeof value === "string" && /^-?\d+$/.test(value)) values.set(name, BigInt(value));
    else if (value !== null || f === "increment") {
      refuseOp(index, `expected a number from ${f}, got ${JSON.stringify(value)}`);
    }
  }
  return values;
}

function namesIn(responses: readonly Response[]): string[] {
  const names = new Set(responses.flatMap(({ values }) => [...values.keys()]));
  if (!names.has("") || names.size === 1) return [...names];
  const { index } = responses.find(({ values }) => values.has("")) as Response;
  refuseOp(index, "expected the name of the value, because other operations have named values");
}

/** Among the responses with one value, the increment that made it comes first. `repeat` is set if two made it. */
function orderOfValue(responses: readonly Response[], name: string, isShared: boolean) {
  const seen = responses.flatMap(({ f, values }, row) => {
    // A key that does not exist says nothing about a value that all keys share.
    if (!values.has(name) && (f !== "read" || isShared)) return [];
    return { row, level: values.get(name) ?? -Infinity, isRead: Number(f === "read") };
  });
  seen.sort((a, b) => Number(a.level > b.level) - Number(a.level < b.level) || a.isRead - b.isRead);
  let rises = 0;
  let repeat: Anomaly | undefined;
  const intervals = seen.map(({ row, level, isRead }, at) => {
    const previous = seen[at - 1];
    if (previous !== undefined && previous.level < level) rises++;
    else if (previous !== undefined && !isRead) {
      const [first, second] = [responses[previous.row], responses[row]] as [Response, Response];
      const reason = `${who(first)} and ${who(second)} both returned ${shown(first, name)}`;
      repeat ??= anomalyOf("value-went-back", [second, first], reason);
    }
    return { row, start: 2 * rises + isRead, end: 2 * rises + isRead };
  });
  return { name, intervals, rises, repeat };
}

function ordersOfTime(responses: readonly Response[], isPerClient: boolean): Order[] {
  const all = responses.map(({ call: start, return: end }, row) => ({ row, start, end }));
  const groups = Map.groupBy(all, ({ row }) => isPerClient && responses[row]?.process);
  return [...groups.values()].map((intervals) => ({ intervals }));
}

function cycleIn(responses: readonly Response[], orders: readonly Order[]): Anomaly | undefined {
  const steps = findCycle(orders).map(({ before, after, order: { name } }) => ({
    before: responses[before] as Response,
    after: responses[after] as Response,
    name,
  }));
  if (steps.length === 0) return undefined;
  const name = steps.find((step) => step.name !== undefined)?.name ?? "";
  const ofTime = steps.find((step) => step.name === undefined);
  if (steps.length === 2 && ofTime !== undefined) {
    const { before, after } = ofTime;
    const reason = `${who(after)} returned ${shown(after, name)}, although ${who(before)} had returned ${shown(before, name)} before it began`;
    return anomalyOf("value-went-back", [after, before], reason);
  }
  const clauses = steps.map(({ before, after, name }) =>
    name === undefined
      ? `op ${before.index} ended before op ${after.index} began`
      : `op ${before.index} (${shown(before, name)}) must precede op ${after.index} (${shown(after, name)})`,
  );
  const lastFirst = steps.map(({ after }) => after).sort((a, b) => b.return - a.return);
  return anomalyOf("contradictory-values", lastFirst, `no order fits: ${clauses.join(", and ")}`);
}

function anomalyOf(name: string, responses: readonly Response[], reason: string): Anomaly {
  const [{ key, index: operation }, ...others] = responses as [Response, ...Response[]];
  const related = others.map(({ index }) => index).sort((a, b) => a - b);
  return {
    kind: "unordered",
    class: name,
    ...(key !== undefined && { key }),
    operation,
    related,
    reason,
  };
}

function who({ f, process, index }: Response): string {
  return `the ${f} of client ${process} (op ${index})`;
}

function shown({ values }: Response, name: string): string {
  const value = values.get(name);
  if (value === undefined) return name === "" ? "nothing" : `no ${name}`;
  return name === "" ? String(value) : `${name} = ${value}`;
}

import { refuse } from "../../base/errors.ts";
import { isObject } from "../../base/json.ts";
import type { OpFields } from "../op-fields.ts";

/** The fields of a record, each with the column names that are recognized, best first. */
const usualNames = {
  call: "call start invoke invocation begin invoked started called sent t0",
  return: "return end ret finish complete completion returned ended finished completed t1",
  process: "process client clientid processid thread threadid worker workerid session sessionid",
  f: "f op operation function method action command cmd optype kind type input.op input.operation input.f input.type input.kind",
  key: "key input.key",
  input: "input.value input arg args argument",
  output: "output.value output result returnvalue response",
  value: "value val",
  from: "from expected old input.from input.expected input.old",
  to: "to new input.to input.new",
  swapped: "swapped output.swapped output.ok",
  status: "status outcome ok success output.status type result",
  unknown: "unknown timedout output.unknown",
  error: "error err output.error output.err",
  node: "node server",
} as const;

export type RecordField = keyof typeof usualNames;
export const recordFields = Object.keys(usualNames) as readonly RecordField[];

/** The column that holds each field. `a.b` is the field `b` of the JSON object in `a`. */
export type ColumnNames = Readonly<Partial<Record<RecordField, string>>>;

/** A time column may add these words to its name, as in `start_time_ms` or `invokedAt`. */
const timeSuffix = /(?:time|timestamp|ts|at)?(?:ns|nanos|us|µs|micros|ms|millis|s|secs?|seconds)?$/;

/** Case, spaces and punctuation do not distinguish names. */
function plain(name: string): string {
  return name.toLowerCase().replace(/[^\p{L}\d.]/gu, "");
}

function isNamed(field: RecordField, name: string, usual: string): boolean {
  const text = plain(name);
  if (text === usual) return true;
  // `call_s` is in seconds, but `calls` is a plural.
  const isTime = (field === "call" || field === "return") && name.toLowerCase() !== `${usual}s`;
  return isTime && text.startsWith(usual) && text.slice(usual.length).search(timeSuffix) === 0;
}

/** The names of a record's fields, including those of nested objects. */
export function namesOf(fields: OpFields): string[] {
  return Object.entries(fields).flatMap(([name, value]) =>
    isObject(value) ? [name, ...Object.keys(value).map((part) => `${name}.${part}`)] : [name],
  );
}

export function cellOf(fields: OpFields, name: string | undefined): unknown {
  if (name === undefined) return undefined;
  if (Object.hasOwn(fields, name)) return fields[name];
  const dot = name.indexOf(".");
  const outer = dot === -1 ? undefined : fields[name.slice(0, dot)];
  return isObject(outer) ? outer[name.slice(dot + 1)] : undefined;
}

function candidates(field: RecordField, names: readonly string[], given: ColumnNames): string[] {
  const chosen = given[field];
  if (chosen !== undefined) {
    return names.includes(chosen) ? [chosen] : names.filter((one) => plain(one) === plain(chosen));
  }
  const usual = usualNames[field].split(" ");
  return usual.flatMap((one) => names.filter((name) => isNamed(field, name, one)));
}

export function hasCallTime(names: readonly string[], given: ColumnNames): boolean {
  return candidates("call", names, given).length > 0;
}

/**
 * Assigns columns to fields. `holdsOutcomes` decides whether a column named `type` or `result` is the status. Throws
 * `HistoryError` if a column in `given` or a time column is missing.
 */
export function findColumns(
  names: readonly string[],
  given: ColumnNames,
  { line, holdsOutcomes }: { line: number; holdsOutcomes: (name: string) => boolean },
): ColumnNames {
  const found: Partial<Record<RecordField, string>> = {};
  for (const field of recordFields.filter((one) => given[one] !== undefined)) {
    const [name] = candidates(field, names, given);
    if (name === undefined) refuse(line, `there is no column "${given[field]}". ${listed(names)}`);
    found[field] = name;
  }
  for (const field of ["status", ...recordFields] as const) {
    // Porcupine's users nest the whole request in `Input`. Otherwise an object there is the argument itself.
    const mayNest = field === "f" || field === "status" || found.f?.includes(".") === true;
    const name = candidates(field, names, given).find(
      (one) =>
        !Object.values(found).includes(one) &&
        (mayNest || !one.includes(".")) &&
        (field !== "status" || !/^(?:type|result)$/.test(plain(one)) || holdsOutcomes(one)),
    );
    if (name !== undefined) found[field] ??= name;
  }
  if (found.call === undefined) refuseMissing("call", names, line);
  if (found.return === undefined) refuseMissing("return", names, line);
  return found;
}

export function refuseMissing(field: RecordField, names: readonly string[], line: number): never {
  const what = field === "f" ? "function" : field === "value" ? "value" : `${field} time`;
  const advice = `Name it with whitewater check --columns ${field}=NAME.`;
  refuse(line, `found no column for the ${what} of an operation. ${advice} ${listed(names)}`);
}

function listed(names: readonly string[]): string {
  return `The columns are: ${names.join(", ").slice(0, 400)}`;
}

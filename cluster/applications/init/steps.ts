import { embed, uuidExpression } from "./quote.ts";
import { requestKey } from "./words.ts";

/** A request as a system file writes it. Each string is a template. */
export type Request = { http: string; headers?: object; body?: unknown; form?: unknown };

/** A step of a journey as a system file writes it. */
export type Step = Request & {
  readonly name: string;
  readonly args?: object | undefined;
  readonly readOnly?: true;
  readonly ok?: string | undefined;
  readonly ambiguousOk?: true;
  readonly value?: string | undefined;
  readonly eventually?: object | false;
};

/** A journey of one step is written as an operation. */
export type PlannedJourney = { readonly name: string; readonly steps: readonly Step[] };

/** Takes a name, with a number if necessary. */
export function freeName(wanted: string, taken: Set<string>): string {
  let name = wanted;
  for (let count = 2; taken.has(name); count++) name = `${wanted}${count}`;
  taken.add(name);
  return name;
}

/** The expression for an object. Each field is a name and an expression. */
export function objectOf(fields: readonly (readonly unknown[])[]): string {
  return `{ ${fields.map((field) => field.join(": ")).join(", ")} }`;
}

/** Gives each call its own idempotency key. */
export function withRequestKey<Write extends Omit<Step, "name">>(step: Write): Write {
  const keys = Object.keys(step.headers ?? {}).filter((name) => requestKey.test(name));
  if (keys.length === 0) return step;
  const fresh = keys.map((name) => [name, embed(uuidExpression("value.requestKey"))]);
  const headers = { ...step.headers, ...Object.fromEntries(fresh) };
  return { ...step, args: { ...step.args, requestKey: "unique" }, headers };
}

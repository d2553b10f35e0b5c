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

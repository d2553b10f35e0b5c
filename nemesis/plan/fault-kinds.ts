import type { NemesisSpec, Step } from "./nemesis-spec.ts";

/** The distinct fault types in a schedule, whether random or scripted. */
export function faultKinds({ faults, script = [], steps = [] }: NemesisSpec): string[] {
  const entries = [
    ...faults,
    ...script.filter((step) => step.action === "inject"),
    ...steps.flatMap(({ act }) => (act?.kind === "inject" ? act : [])),
  ];
  return [...new Set(entries.map(({ fault }) => fault))];
}

/** The schedule without these fault types. For a script, their heals are removed too. */
export function withoutKinds(spec: NemesisSpec, kinds: ReadonlySet<string>): NemesisSpec {
  const { faults, script, steps } = spec;
  const isLeft = ({ fault }: { readonly fault: string }): boolean => !kinds.has(fault);
  if (steps !== undefined) return { ...spec, steps: stepsWithout(steps, kinds) };
  if (script === undefined) return { ...spec, faults: faults.filter(isLeft) };
  const injected = script.filter((step) => step.action === "inject").filter(isLeft);
  const ids = new Set(injected.map(({ id }) => id));
  return { ...spec, script: script.filter(({ id }) => ids.has(id)) };
}

/** Keeps the waits of removed steps, so that the other steps run at the same times. */
function stepsWithout(steps: readonly Step[], kinds: ReadonlySet<string>): Step[] {
  const gone = new Set(
    steps.flatMap(({ act }) => (act?.kind === "inject" && kinds.has(act.fault) ? act.id : [])),
  );
  return steps.map(({ act, ...waits }) =>
    act === undefined || gone.has(act.id) ? waits : { ...waits, act },
  );
}

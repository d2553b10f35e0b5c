import type { Control } from "../../../cluster/interfaces/control.ts";
import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import { byName, collect } from "../../../cluster/interfaces/utilities/callbacks.ts";
import type { Fault, Observation, Observations } from "../../fault.ts";

type Part = "resources" | "versions" | "io" | "lookups" | "addresses";

/** A schedule that needs a missing part is rejected before anything boots. */
export function partOf<Name extends Part | "calls" | "pods">(
  control: Control,
  name: Name,
): NonNullable<Control[Name]> {
  const part = control[name];
  if (part === undefined) throw new Error(`this driver cannot control ${name}`);
  return part;
}

/** A probe that reads each target's state from the container engine. */
export function probeStates(name: Part): Fault["probe"] {
  return ({ control }, { targets }, done) =>
    collect<NodeName, Observation | undefined>(
      targets,
      partOf(control, name).probe,
      (error, states) =>
        done(
          error,
          byName(targets, (_, at) => states[at] ?? null),
        ),
    );
}

/** What the three probes saw of one node. A probe that failed, or from which another fault hid the node, saw nothing. */
export type Course<State> = { readonly node: NodeName } & {
  readonly [when in keyof Observations]: State | undefined;
};

export function coursesOf<State>(
  targets: readonly NodeName[],
  looks: Observations,
): Course<State>[] {
  return targets.map((node) => ({
    node,
    before: looks.before[node] as State | undefined,
    during: looks.during[node] as State | undefined,
    after: looks.after[node] as State | undefined,
  }));
}

/** Whether the probe saw at least one node, and every node that it saw passes the test. */
export function allSeen<State>(
  courses: readonly Course<State>[],
  when: keyof Observations,
  test: (state: State, course: Course<State>) => boolean,
): boolean {
  const results = courses.flatMap((course) => {
    const state = course[when];
    return state === undefined ? [] : [test(state, course)];
  });
  return results.length > 0 && results.every(Boolean);
}

/** For instance `n1: before A; during B; after A`. */
export function describeCourses<State>(
  courses: readonly Course<State>[],
  describe: (state: State, course: Course<State>) => string,
): string {
  const phases = ["before", "during", "after"] as const;
  const sentences = courses.map((course) => {
    const seen = phases.map((when) => {
      const state = course[when];
      return `${when} ${state === undefined ? "not measured" : describe(state, course)}`;
    });
    return `${course.node}: ${seen.join("; ")}`;
  });
  return sentences.join(". ");
}

/** How much a kernel counter has grown. A restart sets it back to 0. */
export function growth(before: number | undefined, now: number): number {
  return before === undefined || now < before ? now : now - before;
}

import type { Control } from "../../../cluster/interfaces/control.ts";
import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import {
  type NodeSetting,
  type SettingName,
  type SettingValue,
  settingOf,
} from "../../../cluster/interfaces/node-settings.ts";
import { byName, collect, forEach } from "../../../cluster/interfaces/utilities/callbacks.ts";
import type { Fault, Observation, Observations } from "../../fault.ts";

// Helpers for faults whose probes read a state from the driver, such as a CPU limit or a node's version.

/** A schedule that needs a missing part is rejected before anything boots. */
export function partOf<Name extends keyof Control>(
  control: Control,
  name: Name,
): NonNullable<Control[Name]> {
  const part = control[name];
  if (part === undefined) throw new Error(`this driver cannot control ${name}`);
  return part;
}

type Probed = Pick<NodeSetting<never, Observation>, "probe">;

type ProbedPart = {
  [Name in keyof Control]-?: NonNullable<Control[Name]> extends Probed ? Name : never;
}[keyof Control];

/** A probe that reads each target's state from a part of the driver. */
export function probeStates(name: ProbedPart): Fault["probe"] {
  return probeTargets((control) => partOf(control, name));
}

function probeTargets(partIn: (control: Control) => Probed): Fault["probe"] {
  return ({ control }, { targets }, done) =>
    collect<NodeName, Observation | undefined>(targets, partIn(control).probe, (error, states) =>
      done(
        error,
        byName(targets, (_, at) => states[at] ?? null),
      ),
    );
}

/** The actions of a fault that gives a setting of its targets the value in its detail. */
export function changesSetting<Name extends SettingName>(
  name: Name,
  valueIn: (detail: Observation) => SettingValue<Name>,
): Pick<Fault, "needs" | "inject" | "heal" | "probe"> {
  return {
    needs: name,
    inject: ({ control }, { targets, detail }, done) =>
      forEach(
        targets,
        (node, next) => settingOf(control, name).set(node, valueIn(detail), next),
        done,
      ),
    heal: ({ control }, { targets }, done) =>
      forEach(targets, (node, next) => settingOf(control, name).set(node, null, next), done),
    probe: probeTargets((control) => settingOf(control, name)),
  };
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

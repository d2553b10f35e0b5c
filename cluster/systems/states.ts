import { messageOf } from "porcupine-ts/internal";
import type { Diagnostic } from "../../workloads/src/yaml/diagnostic.ts";
import { kebabCase, key, mapping, type Schema } from "../../workloads/src/yaml/schema.ts";
import type { States } from "../interfaces/states.ts";
import { text } from "./request-schemas.ts";
import type { SystemConfig } from "./system-config.ts";

const state = mapping("a mapping with log or sometimes", {
  log: key(text, "A regular expression for a line that a node prints in this state."),
  sometimes: key(text, "The message of a `Sometimes` assertion that is true in this state."),
});

export const statesSchema: Schema = {
  title: "a mapping from names to states",
  description:
    "The states that a campaign must reach, such as the installation of a snapshot. `false` removes an inherited state.",
  type: "object",
  propertyNames: kebabCase,
  additionalProperties: {
    title: "a mapping with log or sometimes, or false",
    anyOf: [state, { enum: [false] }],
  },
};

export function statesIn({ states = {} }: SystemConfig): States {
  return Object.fromEntries(
    Object.entries(states).flatMap(([name, one]) => (one ? [[name, one]] : [])),
  );
}

export function* checkStates(written: SystemConfig): Generator<Diagnostic> {
  for (const [name, { log, sometimes }] of Object.entries(statesIn(written))) {
    const problem = (message: string): Diagnostic => ({
      path: ["states", name],
      message: `states.${name}: ${message}`,
    });
    if ((log === undefined) === (sometimes === undefined))
      yield problem("expected either `log` or `sometimes`");
    else if (sometimes !== undefined && !written.assertions)
      yield problem("`sometimes` also needs `assertions: true`");
    try {
      RegExp(log ?? "");
    } catch (error) {
      yield problem(`expected a regular expression: ${messageOf(error)}`);
    }
  }
}

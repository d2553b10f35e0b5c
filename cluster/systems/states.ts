// The key `states` names things that a campaign must see the system do, by a log pattern or a `Sometimes` assertion.
import { messageOf } from "porcupine-ts/internal";
import type { Diagnostic } from "../../workloads/src/yaml/diagnostic.ts";
import type { States } from "../interfaces/states.ts";
import type { SystemConfig } from "./system-config.ts";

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

import { messageOf } from "porcupine-ts";
import type { Trigger } from "../../cluster/interfaces/run-events.ts";
import type { Diagnostic, Path } from "../yaml/diagnostic.ts";
import { integer, key, mapping, oneOf, type Schema, when } from "../yaml/schema.ts";
import { mappingIn } from "../yaml/yaml-source.ts";

/** A trigger as it is written, after the schema accepted it. */
export type WrittenTrigger =
  | "new leader"
  | "restart"
  | "ready"
  | { readonly writes: number }
  | { readonly log: string };

export const triggerSchema: Schema = {
  title: "new leader, restart, ready, or a mapping with log or writes",
  ...when(
    { type: "object" },
    {
      ...mapping("a mapping with either log or writes", {
        log: key(
          { title: "a regular expression", type: "string", minLength: 1 },
          "A node logs a line that matches this regular expression.",
        ),
        writes: key(integer(1, 1_000_000_000), "The system acknowledges this many more writes."),
      }),
      minProperties: 1,
      maxProperties: 1,
    },
    oneOf(["new leader", "restart", "ready"]),
  ),
};

/** Takes the unvalidated value. */
export function* checkTrigger(written: unknown, path: Path): Generator<Diagnostic> {
  const { log } = mappingIn(written);
  if (typeof log !== "string") return;
  try {
    new RegExp(log);
  } catch (error) {
    yield { path: [...path, "log"], message: `log: ${messageOf(error)}` };
  }
}

export function parseTrigger(written: WrittenTrigger): Trigger {
  if (typeof written === "string") return { kind: written };
  return "log" in written
    ? { kind: "log", pattern: written.log }
    : { kind: "writes", count: written.writes };
}

export function formatTrigger(trigger: Trigger): WrittenTrigger {
  if (trigger.kind === "log") return { log: trigger.pattern };
  return trigger.kind === "writes" ? { writes: trigger.count } : trigger.kind;
}

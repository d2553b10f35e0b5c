import { messageOf } from "porcupine-ts/internal";
import type { Trigger } from "../../../cluster/interfaces/run-events.ts";
import { orListOf } from "../../../nemesis/targets/draw-words.ts";
import { type Diagnostic, didYouMean, type Path, unexpected } from "../yaml/diagnostic.ts";
import { duration, integer, key, mapping, oneOf, type Schema, when } from "../yaml/schema.ts";
import { formatDuration, parseDurationMs } from "../yaml/units.ts";
import { mappingIn } from "../yaml/yaml-source.ts";

/** A trigger as it is written, after the schema accepted it. */
export type WrittenTrigger =
  | "new leader"
  | "restart"
  | "ready"
  | { readonly writes: number }
  | { readonly operations: number }
  | { readonly log: string }
  | { readonly event: string | readonly string[]; readonly oncePer?: string };

const eventKind = { title: "a kind of event", type: "string", minLength: 1 };

export const triggerSchema: Schema = {
  title: "new leader, restart, ready, or a mapping with log, writes, operations or event",
  ...when(
    { type: "object" },
    {
      ...mapping("a mapping with one of log, writes, operations and event", {
        log: key(
          { title: "a regular expression", type: "string", minLength: 1 },
          "Triggers when a node logs a line that matches this case-sensitive JavaScript regular expression. It sees the first 4,096 characters of each line, without color codes and with secrets masked. Buffered output delays the trigger.",
        ),
        writes: key(
          integer(1, 1_000_000_000),
          "Triggers after this many more acknowledged writes.",
        ),
        operations: key(
          integer(1, 1_000_000_000),
          "Triggers after this many more acknowledged operations, including reads.",
        ),
        event: key(
          orListOf("any, a kind of event, or a list of kinds", eventKind) as Schema,
          "Simulator only: triggers at a protocol event of a node, such as `leader`, `vote` or `send installSnapshot`.",
        ),
        oncePer: key(
          duration,
          "With `event`: limits each kind of event to about one trigger in this time, so that frequent events do not crowd out rare ones. With `0s`, every event triggers the fault. Default: `0s` for one kind, and otherwise `10s`.",
        ),
      }),
      minProperties: 1,
      ...when({ required: ["event"] }, {}, { maxProperties: 1 }),
    },
    oneOf(["new leader", "restart", "ready"]),
  ),
};

/** Takes the unvalidated value. */
export function* checkTrigger(written: unknown, path: Path): Generator<Diagnostic> {
  const { log, writes, operations, event, oncePer } = mappingIn(written);
  if (event === undefined && oncePer !== undefined)
    yield { path: [...path, "oncePer"], message: "oncePer: needs event", at: "key" };
  if (event !== undefined && (log ?? writes ?? operations) !== undefined)
    yield { path, message: "expected one of log, writes, operations and event, got several" };
  if (typeof log !== "string") return;
  try {
    new RegExp(log);
  } catch (error) {
    yield { path: [...path, "log"], message: `log: ${messageOf(error)}` };
  }
}

/** `kinds` is undefined if the system is unknown or declares none. Takes the unvalidated value. */
export function* checkEventKinds(
  written: unknown,
  path: Path,
  kinds: readonly string[] | undefined,
): Generator<Diagnostic> {
  const { event } = mappingIn(written);
  if (kinds === undefined || event === "any") return;
  for (const [at, kind] of [event].flat().entries()) {
    if (typeof kind !== "string" || kinds.includes(kind)) continue;
    const place = [...path, "event", ...(Array.isArray(event) ? [at] : [])];
    const near = kinds.includes(`send ${kind}`) ? `send ${kind}` : kind;
    const { message } = unexpected(
      place,
      kinds.length > 0 ? `one of ${kinds.join(", ")}` : "a system that has protocol events",
      kind,
    );
    yield {
      path: place,
      message: message + (near === kind ? didYouMean(kind, kinds) : `; did you mean ${near}?`),
    };
  }
}

export function parseTrigger(written: WrittenTrigger): Trigger {
  if (typeof written === "string") return { kind: written };
  if ("event" in written) {
    const { event, oncePer } = written;
    const period = oncePer !== undefined && { oncePerMs: parseDurationMs(oncePer) };
    return { kind: "event", events: event === "any" ? null : [event].flat(), ...period };
  }
  if ("operations" in written) return { kind: "operations", count: written.operations };
  return "log" in written
    ? { kind: "log", pattern: written.log }
    : { kind: "writes", count: written.writes };
}

export function formatTrigger(trigger: Trigger): WrittenTrigger {
  if (trigger.kind === "log") return { log: trigger.pattern };
  if (trigger.kind === "event") {
    const { events, oncePerMs } = trigger;
    const period = oncePerMs !== undefined && { oncePer: formatDuration(oncePerMs) };
    return { event: events ?? "any", ...period };
  }
  if (trigger.kind === "operations") return { operations: trigger.count };
  return trigger.kind === "writes" ? { writes: trigger.count } : trigger.kind;
}

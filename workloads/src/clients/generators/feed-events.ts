import type { Completion } from "../../../../cluster/interfaces/system.ts";
import { listIn, mappingIn } from "../../yaml/yaml-source.ts";

/** A revision, or an opaque token. */
export type Position = number | string;

/** `key` is undefined for a progress notification. */
export type FeedEvent = {
  readonly key: string | undefined;
  readonly value: unknown;
  readonly position: Position | undefined;
  readonly hasRevision: boolean;
};

/** What a poll returned. The checker reports malformed events. */
export function eventsIn(polled: unknown): FeedEvent[] {
  return listIn(polled).map((event) => {
    const { key, value, token, revision } = mappingIn(event);
    const number = typeof revision === "number" ? revision : undefined;
    return {
      key: typeof key === "string" ? key : undefined,
      value,
      position: typeof token === "string" ? token : number,
      hasRevision: number !== undefined,
    };
  });
}

/** The position from which a watcher resumes after these events. */
export function positionAfter(
  events: readonly FeedEvent[],
  before: Position | null,
): Position | null {
  return events.findLast(({ position }) => position !== undefined)?.position ?? before;
}

export function isGone({ type, error }: Pick<Completion, "type" | "error">): boolean {
  return type === "fail" && error === "history-gone";
}

/** What a write does to one key. `value` is null for a deletion. Only a response can say that nothing has changed. */
export type WriteStep = {
  readonly key: string;
  readonly value: unknown;
  readonly hasChanged: boolean;
};

export function stepsOf(
  { f, key, value }: { readonly f: string; readonly key?: unknown; readonly value?: unknown },
  response: unknown,
): WriteStep[] {
  if (f !== "txn" && f !== "put" && f !== "delete") return [];
  const { changed } = mappingIn(response);
  return (f === "txn" ? listIn(value).map(listIn) : [[f, key, value]]).map(
    ([step, name, own], at) => ({
      key: String(name),
      value: step === "delete" ? null : own,
      hasChanged: step === "put" || (f === "txn" ? listIn(changed)[at] : changed) !== false,
    }),
  );
}

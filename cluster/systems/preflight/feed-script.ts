import {
  eventsIn,
  type FeedEvent,
  positionAfter,
} from "../../../workloads/src/clients/generators/feed-events.ts";
import { InputError } from "../../interfaces/errors.ts";
import type { Invocation } from "../../interfaces/system.ts";
import { operationsOf, type SystemFile } from "../system-file.ts";

/** The preflight script of the model `change-feed`. Each `yield` sends an operation. `awaits` is for the message of a timeout. */
type Steps<Result = void> = Generator<Invocation & { readonly awaits?: string }, Result, unknown>;

/** Watches each kind of write, and resumes once. It waits for each event, so that a feed has nothing to merge. */
export function* feedScript(round: number, system: SystemFile): Steps {
  const functions = operationsOf(system);
  const [a, b, c] = [`first-${round}a`, `first-${round}b`, `first-${round}c`];
  yield { f: "get", key: a };
  yield { f: "watch", value: { after: null } };
  yield { f: "put", key: a, value: "m1" };
  const after = positionAfter(yield* pollUntil(a, "m1"), null);
  if (after === null) {
    const problem = 'expected a "revision" or a "token" in an event, so that a watch can resume';
    throw new InputError(`${system.placeOf(["operations"])}: poll: ${problem}`);
  }
  yield { f: "put", key: b, value: "m2" };
  yield { f: "watch", value: { after } };
  const before = positionAfter(yield* pollUntil(b, "m2"), after);
  if (functions.includes("delete")) {
    yield { f: "delete", key: a };
    yield* pollUntil(a, null);
  }
  if (functions.includes("txn")) {
    const deletion = functions.includes("delete") ? [["delete", b]] : [];
    yield { f: "txn", value: [...deletion, ["put", c, "m3"]] };
    yield* pollUntil(c, "m3");
  }
  if (functions.includes("compact")) yield { f: "compact", value: { before } };
  for (const key of [a, b, c]) yield { f: "get", key };
}

function* pollUntil(key: string, value: string | null): Steps<FeedEvent[]> {
  const events: FeedEvent[] = [];
  while (!events.some((one) => one.key === key && one.value === value))
    events.push(
      ...eventsIn(yield { f: "poll", awaits: value === null ? "a deletion" : "the last put" }),
    );
  return events;
}

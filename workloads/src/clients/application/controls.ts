// A control is the `eventually` lookup of a call that was generated but never sent (a draft). It shows how an object looks
// without the write. If `expect` already holds there, then it proves nothing about a real call.
import type { Op } from "porcupine-ts";
import type { LookupRule } from "porcupine-ts/internal";
import type { Call, CustomOperations } from "../../../../cluster/interfaces/custom-operations.ts";
import type { Completion } from "../../../../cluster/interfaces/system.ts";
import type { Rng } from "../../../../cluster/interfaces/utilities/rng.ts";
import type { Routine } from "../../../../nemesis/actor/interpreter.ts";
import { type CustomGenerator, withCustomOperations } from "../generators/custom.ts";
import { type CalledObjects, requestOf } from "./called-objects.ts";
import { evaluate } from "./examine-object.ts";
import { isLaterStep } from "./journeys.ts";
import type { Ask } from "./lookup-sender.ts";

/** How many calls are generated to find one whose object is unused. */
const draftCount = 30;
/** A user who makes no calls. No run has this many clients. */
const stranger = 100_000;

/** Looks up calls that were never made. Their `from` values are real, because an earlier call may create the object. */
export class Controls {
  readonly #operations: CustomOperations;
  readonly #objects: CalledObjects;
  readonly #drafts: CustomGenerator;
  /** The values of drafts have the usual form, but no run counts this far. */
  #unused = 900_000_000;

  constructor(operations: CustomOperations, objects: CalledObjects, rng: Rng) {
    this.#operations = operations;
    this.#objects = objects;
    const draws = { rng, uniqueValue: () => `v${this.#unused++}` };
    this.#drafts = withCustomOperations({ build: ({ f }) => ({ f }) }, operations, draws);
  }

  observe(invocation: Op, completion: Completion): void {
    this.#drafts.observe?.({ process: 0, thread: 0 }, invocation, completion);
  }

  *lookUp(f: string, ask: Ask): Routine<LookupRule["control"]> {
    const { eventually, lacks } = this.#operations.get(f) ?? {};
    if (!eventually || eventually.needsResult) return undefined;
    const drafts = Array.from(
      { length: draftCount },
      () => this.#drafts.draft(f, `k0-${this.#unused++}`) ?? [],
    ).flat();
    const isUnused = (one: Call) =>
      !lacks?.(one) && !this.#objects.byRequest.has(requestOf(eventually, one) ?? "");
    // Behind a request such as `GET /cart`, only another user has an unused object.
    const call =
      eventually.isFixed && !isLaterStep(f, this.#operations)
        ? drafts.map((one) => ({ ...one, user: stranger })).find(isUnused)
        : drafts.find((one) => isUnused(one) && this.#objects.alike(eventually, one).size === 0);
    const seen = call && (yield* ask(call));
    if (call === undefined || typeof seen !== "object") return undefined;
    return {
      isAbsent: evaluate(() => eventually.isAbsent(call, seen)) === true,
      // The arguments of a single call may equal the initial state by chance.
      holds: drafts.every((draft) => evaluate(() => eventually.holds(draft, seen)) === true),
    };
  }
}

// `eventually.find` names a list in which Whitewater looks for the object of a call that returned no id, as after a timeout.
import { messageOf } from "porcupine-ts/internal";
import type { CommandOutcome, RunCheck } from "../../../../cluster/interfaces/command-checks.ts";
import type { Find, LookupResponse } from "../../../../cluster/interfaces/custom-operations.ts";
import { plainText } from "../../../../cluster/interfaces/utilities/plain-text.ts";
import { type Routine, resultOf } from "../../../../nemesis/actor/interpreter.ts";
import type { MadeCall } from "./called-objects.ts";
import { statusOf } from "./examine-object.ts";
import type { Ask } from "./lookup-sender.ts";

/** With a `problem`, the items may be only a part of the list. It continues a sentence about `find`. */
export type List = { readonly items: readonly unknown[]; readonly problem: string | undefined };

const pagesMax = 1000;
/** A page takes much longer than one object. */
const patientMs = 20_000;
/** Some APIs refuse a page after the last one. */
const pastTheEnd = [400, 404, 416, 422];
const problemCharsMax = 200;

/** Reads the list that would have the object of a call, to its end. */
export function* readList(call: MadeCall, ask: Ask, runCheck: RunCheck | undefined): Routine<List> {
  const find = call.eventually.find as Find;
  const { command, nextOf, isPaged } = find;
  const items: unknown[] = [];
  const ids = new Set<string>();
  const ends = (problem?: string): List => ({
    items,
    problem: problem && plainText(problem).slice(0, problemCharsMax),
  });

  /** Returns how many items of a page are new, and how many were on earlier pages. */
  function take(response: LookupResponse | string): { fresh: number; repeated: number } {
    const all = find.itemsOf(call, response);
    // Go encodes an empty list as null.
    if (all !== null && !Array.isArray(all))
      throw new Error("expected a list. Select it with `items`");
    const idOf = (item: unknown): string => {
      const result = find.resultOf(call, item);
      const missing = call.eventually.lacks({ result });
      if (missing) throw new Error(`an item has no \`${missing}\`. Check \`find.result\``);
      return JSON.stringify(result);
    };
    const fresh = (all ?? []).filter((item) => !ids.has(idOf(item)));
    for (const item of fresh) {
      ids.add(idOf(item));
      items.push(item);
    }
    return { fresh: fresh.length, repeated: (all?.length ?? 0) - fresh.length };
  }

  try {
    if (command !== undefined) {
      if (runCheck === undefined) return ends("needs containers");
      const { output, error } = yield* resultOf<CommandOutcome>((done) =>
        runCheck(command.node, command.run, done),
      );
      if (output !== undefined) take(output);
      return ends(error);
    }
    let unstable: string | undefined;
    for (let page = 1, offset = 0, cursor: unknown = null; page <= pagesMax; page++) {
      const seen = yield* ask(call, { page: { page, offset, cursor }, patientMs });
      if (typeof seen === "string") return ends(`failed: ${seen}`);
      const status = statusOf(seen);
      if (status === 404 && page === 1) return ends();
      if (page > 1 && !nextOf && pastTheEnd.includes(status)) return ends(unstable);
      if (status >= 300) return ends(`failed: ${seen.summary}`);
      const { fresh, repeated } = take(seen);
      if (fresh > 0 && repeated > 0)
        unstable = "returned pages that overlap, so it may also miss items. Sort the list by id";
      offset += fresh + repeated;
      cursor = nextOf ? nextOf(call, seen) : isPaged && fresh > 0;
      if (!cursor) return ends(unstable);
      if (!isPaged) return ends("has a next page. Use `page`, `offset` or `cursor` in its request");
    }
    return ends(`has more than ${pagesMax} pages. Request larger ones`);
  } catch (error) {
    return ends(`failed: ${messageOf(error)}`);
  }
}

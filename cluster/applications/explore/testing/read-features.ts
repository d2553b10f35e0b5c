// Features whose reads race, or whose requests share the memory of a replica. The first variant of each has the defect.
import { type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import {
  type Feature,
  hasText,
  ok,
  type Reply,
  type Request,
  type Route,
  show,
} from "./framework.ts";
import { lockedIf } from "./write-features.ts";

/** Runs the requests of one replica one after the other. */
function exclusiveIf(isExclusive: boolean, route: Route): Route {
  if (!isExclusive) return route;
  return function* (request) {
    while (request.memory.has("mutex")) yield* sleep(1);
    request.memory.set("mutex", true);
    const reply = yield* route(request);
    request.memory.delete("mutex");
    return reply;
  };
}

function* rename({ sql, id, text }: Request): Routine<Reply> {
  return (yield* sql.update("things", { id }, () => ({ text }))) && ok;
}

/** A read fills a cache in memory, and a write clears it. */
export function cache(how: "fill" | "generation" | "mutex"): Feature {
  function* cached({ sql, id, memory }: Request): Routine<Reply> {
    if (memory.has(id)) return { body: memory.get(id) };
    const generation = memory.get("generation");
    const [body] = yield* sql.select("things", { id });
    if (how !== "generation" || generation === memory.get("generation")) memory.set(id, body);
    return { body };
  }
  function* clearing(request: Request): Routine<Reply> {
    const reply = yield* rename(request);
    request.memory.set("generation", Symbol()).delete(request.id);
    return reply;
  }
  const isExclusive = how === "mutex";
  return {
    steps: { rename: hasText },
    routes: { show: exclusiveIf(isExclusive, cached), rename: exclusiveIf(isExclusive, clearing) },
  };
}

/** A list loads each of its items again. */
export function listing(how: "reload" | "skip missing" | "one query"): Feature {
  function* list({ sql, user }: Request): Routine<Reply> {
    const body: string[] = [];
    for (const row of yield* sql.select("things", { owner: user })) {
      const [item] = how === "one query" ? [row] : yield* sql.select("things", { id: row.id });
      if (item) body.push(item.text);
      else if (how === "reload") return 500;
    }
    return { body };
  }
  function* remove({ sql, id }: Request): Routine<Reply> {
    return (yield* sql.update("things", { id }, () => undefined))[0] ? ok : 404;
  }
  return { steps: { remove: {} }, routes: { list, remove } };
}

/** Each request remembers its thing while it checks the permissions. */
export function context(how: "global" | "local" | "mutex"): Feature {
  const remembering = (route: Route) =>
    exclusiveIf(how === "mutex", function* (request) {
      const { sql, memory, user } = request;
      memory.set("current", request.id);
      yield* sql.select("roles", { owner: user });
      const id = how === "local" ? request.id : Number(memory.get("current"));
      return yield* route({ ...request, id });
    });
  return {
    steps: { rename: hasText },
    routes: { show: remembering(show), rename: remembering(rename) },
  };
}

/** The first read of a thing makes its default part. */
export function defaults(how: "check" | "upsert" | "lock"): Feature {
  const furnishing = lockedIf(how === "lock", function* (request) {
    const { sql, id } = request;
    if (!(yield* sql.select("parts", { parent: id }))[0])
      yield* sql.insert("parts", { parent: id, text: "inbox" }, true);
    return yield* show(request);
  });
  return { indexes: how === "upsert" ? { parts: ["parent"] } : {}, routes: { show: furnishing } };
}

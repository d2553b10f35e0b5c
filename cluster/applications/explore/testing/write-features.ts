// Features whose writes race. The first variant of each has the defect, and the others say how they differ from it.
import type { Routine } from "../../../../nemesis/actor/interpreter.ts";
import { type Row, SqlError } from "./database.ts";
import { type Feature, hasText, ok, type Reply, type Request, type Route } from "./framework.ts";

/** The usual remedy: one transaction, which first locks the thing or the things of its user. */
export function lockedIf(
  isLocked: boolean,
  route: Route,
  scope: "thing" | "user" = "thing",
): Route {
  if (!isLocked) return route;
  return (request) =>
    request.sql.transaction(function* () {
      const { sql, id, user } = request;
      yield* sql.lock("things", scope === "thing" ? { id } : { owner: user });
      return yield* route(request);
    });
}

type Uniqueness = "check" | "bare index" | "index and 409" | "upsert";

function* insertOnce(
  how: Uniqueness | "lock",
  { sql }: Request,
  table: string,
  values: Partial<Row>,
): Routine<Reply> {
  if (how !== "upsert" && (yield* sql.select(table, values))[0]) return 409;
  try {
    yield* sql.insert(table, values, how === "upsert");
    return { body: values.owner };
  } catch (error) {
    if (how === "index and 409" && error instanceof SqlError) return 409;
    throw error;
  }
}

/** A thing has each tag at most once. */
export function tags(how: Uniqueness | "lock", hasTransaction = false): Feature {
  const insert = (request: Request) =>
    insertOnce(how, request, "parts", { parent: request.id, text: request.text });
  const tag: Route = (request) =>
    hasTransaction ? request.sql.transaction(() => insert(request)) : insert(request);
  return {
    steps: { tag: hasText },
    indexes: how === "check" || how === "lock" ? {} : { parts: ["parent", "text"] },
    routes: { tag: lockedIf(how === "lock", tag) },
  };
}

/** A name has at most one account. */
export function accounts(how: Uniqueness): Feature {
  return {
    indexes: how === "check" ? {} : { users: ["owner"] },
    routes: { signUp: (request) => insertOnce(how, request, "users", { owner: request.user }) },
  };
}

type Membership = "whole list" | "lock" | "append" | "version";

function joining(how: Membership): Route {
  return lockedIf(how === "lock", function* ({ sql, id, user }) {
    const [{ names, count }] = (yield* sql.select("things", { id })) as [Row];
    if (names.includes(user)) return ok;
    const [saved] = yield* sql.update(
      "things",
      { id, ...(how === "version" && { count }) },
      (row) => ({
        names: [...new Set([...(how === "append" ? row.names : names), user])],
        ...(how === "version" && { count: count + 1 }),
      }),
    );
    return saved ? ok : 409;
  });
}

/** Anyone may join a club, unless it is private. One user alone cannot lose anything. */
export function clubs(how: Membership | "private"): Feature {
  function* asOwner(request: Request): Routine<Reply> {
    const [club] = yield* request.sql.select("things", { id: request.id, owner: request.user });
    return club ? yield* joining("whole list")(request) : 403;
  }
  return { steps: { join: {} }, routes: { join: how === "private" ? asOwner : joining(how) } };
}

/** Only the owner invites, and only an invited guest joins. */
export function parties(how: Membership): Feature {
  return {
    steps: { invite: { body: { name: `\${guest.name}` } }, accept: { as: "guest" } },
    routes: {
      *invite({ sql, id, user, guest }) {
        if (!(yield* sql.select("things", { id, owner: user }))[0]) return 403;
        return (yield* sql.insert("parts", { parent: id, owner: guest })) && ok;
      },
      *accept(request) {
        const { sql, id, user } = request;
        const [invitation] = yield* sql.select("parts", { parent: id, owner: user });
        return invitation ? yield* joining(how)(request) : 403;
      },
    },
  };
}

/** The invoices of one seller get different numbers, which only the response shows. */
export function invoices(how: "count" | "lock" | "sequence"): Feature {
  function* issue({ sql, id, user }: Request): Routine<Reply> {
    const { length } = yield* sql.select("numbers", { owner: user });
    const [number] = yield* sql.insert("numbers", { owner: user, parent: id });
    yield* sql.update("things", { id }, () => ({ state: "issued" }));
    return { body: how === "sequence" ? number?.id : length + 1 };
  }
  return {
    steps: { issue: { value: `\${body.number}` } },
    routes: { issue: lockedIf(how === "lock", issue, "user") },
  };
}

type Stock = "check" | "lock" | "conditional update" | "late refusal";

/** `refusal` is the status once all three places are gone. */
function taking(how: Stock, refusal: number): Route {
  return lockedIf(how === "lock", function* ({ sql, id, user }) {
    if (!(yield* sql.select("things", { id, state: "open" }))[0]) return refusal;
    const record = sql.insert("parts", { parent: id, owner: user });
    if (how === "late refusal") yield* record;
    const where = how === "check" || how === "lock" ? { id } : { id, state: "open" };
    const [taken] = yield* sql.update("things", where, ({ count }) => ({
      count: count + 1,
      state: count < 2 ? "open" : "full",
    }));
    if (taken && how !== "late refusal") yield* record;
    return taken ? ok : refusal;
  });
}

export function seats(how: Stock, refusal = 422): Feature {
  return { steps: { book: {} }, thing: { state: "open" }, routes: { book: taking(how, refusal) } };
}

/** Three users may redeem a coupon, each of them once. */
export function coupons(how: "check" | "lock"): Feature {
  const redeem = lockedIf(how === "lock", function* (request) {
    const [own] = yield* request.sql.select("parts", { parent: request.id, owner: request.user });
    return own ? 409 : yield* taking("check", 410)(request);
  });
  return { steps: { redeem: {} }, thing: { state: "open" }, routes: { redeem } };
}

/** All trials share the one seat that the application starts with. */
export function seededSeat(): Feature {
  function* reserve({ sql, user }: Request): Routine<Reply> {
    return (yield* sql.insert("seats", { count: 1, owner: user }, true))[0] ? ok : 409;
  }
  return {
    steps: { reserve: { http: "POST /reservations" } },
    indexes: { seats: ["count"] },
    routes: { reserve },
  };
}

import { validateHeaderValue } from "node:http";
import type { Invocation } from "../../../interfaces/system.ts";
import type { TextOutcome, TextRequest } from "../../clients/exchange-text.ts";
import { hasServerIds, type Shape, type Step } from "./scenarios.ts";
import { apply, type Stored, type Write } from "./truth.ts";

/** A call in flight. The application notes which object it reached, and what a correct one would have written. */
export type Order = Pick<Step, "outcome" | "bug"> & {
  readonly call: Invocation;
  reached?: Write & { readonly place: string };
};

const pageSize = 2;

function answer(status: number, body: unknown = {}): TextOutcome {
  return { kind: "answer", status, headers: {}, text: JSON.stringify(body) };
}

export function writeOf(f: string, ref: string, { expects }: Shape): Write {
  if (f === "close") return { f, cell: { stamp: "closed" } };
  return {
    f,
    cell: f === "create" && expects === "existence" ? {} : { ref, done: true, stamp: `s${ref}` },
  };
}

/** An application in memory. A place is the owner and the id of an object, as in `0/7`. */
export class GeneratedApplication {
  readonly objects: Map<string, Stored> = new Map();
  /** The account of each token. */
  readonly sessions: Map<string, string> = new Map();
  readonly paths: string[] = [];
  readonly late: (() => void)[] = [];
  /** Absent for Whitewater's own repeats. */
  order: Order | undefined;
  /** What the next login returns instead of a token. */
  badToken: string | undefined;
  isDown = false;
  /** No login works any more, and a stranger's read finds nothing. */
  forgetsLogins = false;
  readonly #shape: Shape;
  readonly #created = new Map<string, string>();
  #logins = 0;

  constructor(shape: Shape) {
    this.#shape = shape;
  }

  serve({ method, path, headers: { token = "" }, body }: TextRequest): TextOutcome {
    const { owner, turnsAway, gone } = this.#shape;
    validateHeaderValue("token", token);
    this.paths.push(path);
    const [, route = "", id = ""] = path.split(/[/?]/);
    if (this.isDown) return answer(503);
    if (route === "login") return this.#logIn(id);
    if (token === "error") return answer(400);
    if (this.forgetsLogins && method === "GET") return answer(404);
    if (owner !== "no users" && !this.sessions.has(token))
      return answer(turnsAway === "silent" ? 200 : turnsAway === 403 ? 403 : 401);
    const space = `${owner === "login" ? token : owner === "account" ? this.sessions.get(token) : ""}/`;
    if (method === "POST") return this.#write(route, space, id, JSON.parse(String(body)));
    if (route === "list") return answer(200, this.#list(space, new URLSearchParams(id)));
    const found = this.objects.get(space + id);
    return answer(found ? 200 : gone, found);
  }

  #logIn(account: string): TextOutcome {
    const [token, bad] = [`t${++this.#logins}`, this.badToken];
    if (!this.forgetsLogins) this.sessions.set(token, account);
    this.badToken = undefined;
    return answer(200, bad ?? token);
  }

  #list(space: string, query: URLSearchParams): object[] {
    const all = [...this.objects].flatMap(([place, one]) =>
      one && place.startsWith(space)
        ? { id: place.slice(space.length), ref: one.main.ref, api: "v11" }
        : [],
    );
    if (query.has("ref")) return all.filter(({ ref }) => ref === query.get("ref"));
    return all.slice((Number(query.get("page")) - 1) * pageSize).slice(0, pageSize);
  }

  #newId(space: string, { key, ref }: Arguments): string {
    if (!hasServerIds(this.#shape)) return this.#shape.id === "key" ? key : ref;
    const isTaken = (place: string) =>
      this.#shape.id === "reused" ? this.objects.get(place) : this.objects.has(place);
    let id = 1;
    while (isTaken(space + id)) id++;
    this.objects.set(space + id, undefined);
    return String(id);
  }

  #write(f: string, space: string, named: string, sent: Arguments): TextOutcome {
    const { order = { outcome: "ok" } as Order } = this;
    const { outcome, bug } = order;
    const { quirk, gone } = this.#shape;
    if (outcome === "failed") return { kind: "not-sent", error: "ECONNREFUSED" };
    const isCreation = f === "create";
    const { cell } = writeOf(f, sent.ref, this.#shape);
    let id = named;
    // Some APIs answer a repeated creation without its id.
    const isReplay = quirk === "idempotent" && isCreation && this.#created.has(space + sent.ref);
    const omitsId = bug === "no id" || (isReplay && this.#shape.id === "server");
    const reach = () => {
      const known = quirk === "idempotent" ? this.#created.get(space + sent.ref) : undefined;
      if (isCreation) id = known ?? this.#newId(space, sent);
      order.reached ??= { f, cell, place: space + id };
      return isCreation ? known === undefined : this.objects.get(space + id) !== undefined;
    };
    const store = () => {
      if (!reach() || bug === "lost") return;
      const written = bug === "half done" && cell.ref ? { ...cell, done: false } : cell;
      this.objects.set(space + id, apply(this.objects.get(space + id), { f, cell: written }));
      if (isCreation) this.#created.set(space + sent.ref, id);
    };
    if (!isCreation && !reach() && !(quirk.startsWith("ignores") && this.objects.has(space + id)))
      return answer(gone, gone === 404 ? { rejection: "gone" } : {});
    if (bug === "rejected but applied") store();
    if (bug === "rejected but applied" || outcome === "rejected")
      return answer(409, { rejection: "no" });
    if (outcome === "dropped" && this.#shape.hidesFailures) return answer(200);
    if (outcome === "late") this.late.push(store);
    else if (outcome !== "dropped") store();
    const result = {
      id: omitsId && hasServerIds(this.#shape) ? undefined : id,
      stamp: cell.stamp,
    };
    if (bug === "repeated" && (outcome === "ok" || outcome === "applied")) store();
    return outcome === "ok" ? answer(200, result) : { kind: "lost", error: "timeout" };
  }
}

type Arguments = { readonly key: string; readonly ref: string };

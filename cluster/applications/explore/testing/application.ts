import type { Clock } from "../../../interfaces/node-env.ts";
import type { Completion, Invocation } from "../../../interfaces/system.ts";
import type { Rng } from "../../../interfaces/utilities/rng.ts";
import { apply, type Doc, type Write } from "./model.ts";

export const choices = {
  /** What a write does if another one changed its object meanwhile. */
  onConflict: ["waits", "waits", "409", "500 before", "500 after"],
  bug: [
    "",
    "",
    "",
    "",
    "",
    "saves all fields",
    "decides early",
    "breaks",
    "breaks late",
    "breaks the list",
    "rejects but applies",
  ],
  ids: ["number", "uuid"],
  times: ["iso", "seconds", "milliseconds", "ago"],
  list: ["unordered", "paged", "latest", "oldest", "by id", "only ids"],
  work: ["at once", "at once", "background", "background with drained"],
  /** How a document shows its payments. All but the first put them next to something that varies. */
  payments: ["count", "receipts", "attribute", "page", "row"],
  hasCache: [false, false, true],
  /** Soon after each write, a job logs the document as it is then. The last kind skips a state that it has logged. */
  index: ["", "", "", "", "", "each", "changes"],
} as const;
export type Shape = { readonly [Name in keyof typeof choices]: (typeof choices)[Name][number] };

type Stored = {
  readonly id: unknown;
  readonly token: string;
  /** The state before each call, and the current one. */
  readonly before: (Doc | null)[];
  doc: Doc | null;
  changedMs: number;
  views: number;
  readonly index: object[];
  cached?: { readonly doc: Doc | null; readonly untilMs: number };
};

export const drainMs = 5000;
const pageSize = 10;

/** A store of documents in virtual time. A write reads its document, takes a while, and then stores the result. */
export class ExploredApplication {
  /** By trial. */
  readonly stored: Map<number, Stored> = new Map();
  jobs = 0;
  readonly #shape: Shape;
  readonly #clock: Clock;
  readonly #rng: Rng;
  readonly #commentIds = new Map<string, unknown>();
  #ofEarlierBoots = 0;
  #requests = 0;
  #queueEndMs = 0;

  constructor(shape: Shape, clock: Clock, rng: Rng) {
    this.#shape = shape;
    this.#clock = clock;
    this.#rng = rng;
  }

  boot(): void {
    this.#ofEarlierBoots = this.stored.size;
  }

  #current(): Stored[] {
    return [...this.stored.values()].slice(this.#ofEarlierBoots);
  }

  serve(invocation: Invocation, replica: number, done: (end: Completion) => void): void {
    const { f, value, journey, lookup } = invocation;
    this.#requests += 1;
    const respond = (status: number, result?: unknown) =>
      done({
        type: status === 200 ? "ok" : "info",
        value: status === 200 ? result : undefined,
        exchange: { request: f, status },
      });
    if (lookup) {
      const values = this.#read(invocation, replica);
      this.#clock.setTimer(2, () => done({ type: "ok", value: { values } }));
    } else if (f === "create") {
      const doc = {
        title: Object(value).text,
        text: "",
        isStarred: false,
        stars: 0,
        comments: [],
        commentCount: 0,
        payments: 0,
      };
      const id = this.#newId(this.#current().length);
      this.stored.set(journey?.id ?? 0, {
        id,
        doc,
        token: this.#token(),
        before: [],
        changedMs: this.#clock.wallMs(),
        views: 0,
        index: [],
      });
      this.#clock.setTimer(this.#rng.int(5, 200), () => respond(200, id));
    } else
      this.#write(
        this.stored.get(journey?.id ?? 0) as Stored,
        { f, value: Object(value).text } as Write,
        respond,
      );
  }

  #write(stored: Stored, write: Write, respond: (status: number, result?: unknown) => void): void {
    const { onConflict, bug, work } = this.#shape;
    const seen = stored.doc;
    stored.before.push(seen);
    this.#clock.setTimer(this.#rng.int(10, 30), () => {
      const hasConflict = stored.doc !== seen;
      if (stored.doc === null && bug !== "saves all fields") return respond(404);
      if (hasConflict && bug === "" && /409|before/.test(onConflict))
        return respond(Number.parseInt(onConflict, 10));
      const old = stored.doc;
      stored.doc = apply(
        bug === "saves all fields" ? seen : old,
        write,
        /saves|decides/.test(bug) ? seen : old,
      );
      stored.changedMs = this.#clock.wallMs();
      if (work !== "at once") this.#showLater(stored, old);
      // The reference knows no index, so it could not tell that a retry or a rejected call has left an entry.
      if (this.#shape.index && write.f !== "pay" && bug !== "rejects but applies")
        this.#job(8, () => this.#index(stored));
      if (hasConflict && bug.startsWith("breaks"))
        this.#job(bug === "breaks late" ? 3000 : 0, () => {
          stored.doc &&= { ...stored.doc, isBroken: true };
        });
      if (write.f === "comment")
        this.#commentIds.set(write.value, this.#newId(this.#commentIds.size));
      if (hasConflict && bug === "rejects but applies") respond(409);
      else
        respond(
          hasConflict && onConflict === "500 after" ? 500 : 200,
          this.#commentIds.get(write.value),
        );
    });
  }

  #index({ doc, index }: Stored): void {
    const entry = { title: doc?.title, text: doc?.text, stars: doc?.stars };
    if (this.#shape.index === "each" || JSON.stringify(entry) !== JSON.stringify(index.at(-1)))
      index.push(entry);
  }

  /** Readers get the old state until a worker has updated their view. */
  #showLater(stored: Stored, doc: Doc | null): void {
    const nowMs = this.#clock.wallMs();
    this.#queueEndMs = Math.max(this.#queueEndMs, nowMs + this.#rng.int(1, 2000));
    stored.cached = { doc, untilMs: this.#queueEndMs };
    this.#job(this.#queueEndMs - nowMs, () => undefined);
  }

  #job(afterMs: number, work: () => void): void {
    this.jobs += 1;
    this.#clock.setTimer(afterMs, () => {
      work();
      this.jobs -= 1;
    });
  }

  /** The reads are those of `survey.ts`, in their order. */
  #read(
    { observes, lookup, page }: Invocation,
    replica: number,
  ): { status: number; body?: unknown } {
    const isOnlyList = this.#shape.bug === "breaks the list";
    if (observes === 1 && isOnlyList && this.#current().some(({ doc }) => doc?.isBroken))
      return { status: 500 };
    if (observes === 1)
      return {
        status: 200,
        body: { total: this.#current().length, items: this.#list(page?.page ?? 1) },
      };
    const stored = this.stored.get(lookup?.journey?.id ?? 0) as Stored;
    const doc = this.#visible(stored);
    if (this.#shape.hasCache && Number(stored.cached?.untilMs ?? 0) <= this.#clock.wallMs())
      stored.cached = { doc, untilMs: this.#clock.wallMs() + 1000 };
    if (doc === null || (doc.isBroken && !isOnlyList))
      return { status: doc ? 500 : 404, body: { request: this.#token() } };
    const comments = this.#rng
      .shuffle(doc.comments)
      .map((text) => ({ id: this.#commentIds.get(text), text }));
    if (observes === 2) {
      const body = comments.find(({ id }) => id === lookup?.journey?.results["comment"]);
      return { status: body ? 200 : 404, body };
    }
    const noise = {
      etag: stored.token,
      apiToken: `hidden-${stored.token}`,
      request: this.#requests,
      views: ++stored.views,
      server: `api-${replica}`,
    };
    return {
      status: 200,
      body: {
        ...doc,
        ...noise,
        isBroken: undefined,
        payments: this.#payments(doc, stored),
        id: stored.id,
        url: `/docs/${stored.id}`,
        changed: this.#time(stored),
        comments,
        index: [...stored.index],
      },
    };
  }

  #list(page: number): unknown {
    const all = this.#current().flatMap((one) => {
      const doc = this.#visible(one);
      return doc ? { id: one.id, title: doc.title, stars: doc.stars } : [];
    });
    const { list } = this.#shape;
    if (list === "paged") return all.slice((page - 1) * pageSize, page * pageSize);
    if (page > 1) return [];
    if (list === "by id") return Object.fromEntries(all.map((one) => [one.id, one]));
    if (list === "only ids") return all.map(({ id, stars }) => ({ id, stars }));
    if (list === "unordered") return this.#rng.shuffle(all);
    return list === "latest" ? all.slice(-pageSize) : all.slice(0, pageSize);
  }

  #payments({ payments: count }: Doc, { token }: Stored): unknown {
    return {
      count,
      receipts: Array.from({ length: count }, (_, at) => `${token}-${at}`),
      attribute: [{ value: count }, { value: `0${token}` }],
      page: [`<input value="0${token}">`, `<p>${count} payments</p>`],
      row: [[this.#requests, count]],
    }[this.#shape.payments];
  }

  #visible({ doc, cached }: Stored): Doc | null {
    return cached && this.#clock.wallMs() < cached.untilMs ? cached.doc : doc;
  }

  #time({ changedMs }: Stored): unknown {
    const ago = `${Math.floor((this.#clock.wallMs() - changedMs) / 1000)} seconds ago`;
    const iso = `${new Date(changedMs).toISOString().slice(0, 19)}Z`;
    return { iso, ago, seconds: Math.floor(changedMs / 1000), milliseconds: changedMs }[
      this.#shape.times
    ];
  }

  #newId(count: number): unknown {
    return this.#shape.ids === "number" ? count + 1 : `${this.#token()}-4000-${this.#token()}`;
  }

  #token(): string {
    return this.#rng.uint32().toString(16).padStart(8, "0");
  }
}

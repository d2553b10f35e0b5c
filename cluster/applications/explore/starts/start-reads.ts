// After an interrupted start, compares the application's reads with those of the first control boot (`usual`).
import { setTimeout as sleep } from "node:timers/promises";
import type { LookupResponse } from "../../../interfaces/custom-operations.ts";
import type { Explorable } from "../../../interfaces/exploration.ts";
import type { Client, Completion, Invocation } from "../../../interfaces/system.ts";
import { itemsIn } from "../trials/snapshots.ts";

/** What `explore.reads` show in one boot, by request. Only a read that names no object has a `count` of items. */
export type Outlines = Map<string, { readonly status: number; readonly count?: number }>;

const retryMs = 250;

/** Sends `explore.reads` along with the operations of `try`, because only a read may use a column or a seeded row. */
export class StartReads {
  readonly seen: Outlines = new Map();
  readonly #explorable: Explorable | undefined;
  readonly #open: () => Client;
  readonly #usual: Outlines;
  readonly #withinMs: number;
  readonly #results: Record<string, unknown> = {};

  /** A read that differs from `usual` gets `withinMs` to catch up. */
  constructor(
    explorable: Explorable | undefined,
    open: () => Client,
    usual: Outlines,
    withinMs: number,
  ) {
    this.#usual = usual;
    this.#withinMs = withinMs;
    this.#explorable = explorable;
    this.#open = open;
  }

  /** Sends the reads for which this call has supplied the last value. */
  async afterCall(call: Invocation, { type, value }: Completion): Promise<void> {
    if (type !== "ok") return;
    const supplied = [call.f, ...(call.key ? ["key"] : [])];
    if (call.key) this.#results["key"] = call.key;
    this.#results[call.f] = this.#explorable?.withResult.has(call.f) ? value : call.value;
    await this.#send(
      call,
      (needs) => needs.some((f) => supplied.includes(f)) && needs.every((f) => f in this.#results),
    );
  }

  /** Sends the reads that name no object. */
  finish(): Promise<void> {
    return this.#send({}, (needs) => needs.length === 0);
  }

  async #send({ user = 0 }: Partial<Invocation>, isDue: (needs: readonly string[]) => boolean) {
    const key = String(this.#results["key"] ?? "");
    const journey = { name: "", id: 0, client: 0, key, results: this.#results };
    for (const { source, request, needs, isPaged } of this.#explorable?.reads ?? []) {
      if (typeof request !== "number" || !isDue(needs)) continue;
      const page = isPaged && { page: { page: 1, offset: 0, cursor: null } };
      const sent = { f: "", lookup: { f: "", key, user, journey }, observes: request, ...page };
      for (const endMs = performance.now() + this.#withinMs; ; await sleep(retryMs)) {
        const { status = 0, body } = await this.#ask(sent);
        const outline = { status, ...(needs.length === 0 && { count: itemsIn(body).length }) };
        this.seen.set(source, outline);
        if (performance.now() > endMs || !differenceOf(new Map([[source, outline]]), this.#usual))
          break;
      }
    }
  }

  async #ask(sent: Invocation): Promise<{ status?: number; body?: unknown }> {
    const client = this.#open();
    const { type, value } = await new Promise<Completion>((done) => client.invoke(sent, done));
    client.close();
    return type === "ok" ? Object((value as LookupResponse).values) : {};
  }
}

/** Only a server error is certain, because the length of a list may vary. */
export function differenceOf(
  seen: Outlines,
  usual: Outlines,
): { readonly problem: string; readonly isCertain: boolean } | undefined {
  const found = [...seen].flatMap(([read, { status, count }]) => {
    const due = usual.get(read);
    if (!due?.status || due.status >= 400) return [];
    // The object of a call may not exist yet.
    if (status !== due.status && (status >= 500 || count !== undefined))
      return {
        problem: `${read} got ${status ? `status ${status}` : "no response"} instead of ${due.status}`,
        isCertain: status >= 500,
      };
    if ((count ?? 0) >= (due.count ?? 0)) return [];
    return {
      problem: `the number of items in ${read} was ${count} instead of ${due.count}`,
      isCertain: false,
    };
  });
  return found.find(({ isCertain }) => isCertain) ?? found[0];
}

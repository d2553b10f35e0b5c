import type { NodeName } from "../../../interfaces/node-env.ts";
import type { Client, ClientContext, Completion, Invocation } from "../../../interfaces/system.ts";
import { type Answer, answerOf, OnceClerk } from "../clients/send-once.ts";
import { type ChunkCall, chunkSize, type MasterCall, type Placement } from "./messages.ts";

/** The timeout of one request. A primary gives up on its secondaries sooner. */
const attemptMs = 600;
const pauseMsFirst = 15;

/**
 * Gets chunk locations from the master, caches them until they fail, and contacts the chunkservers directly. An append is
 * retried until it is acknowledged (at least once). A write is retried only if it definitely had no effect.
 */
export class FileClient implements Client {
  readonly #context: ClientContext;
  readonly #master: OnceClerk;
  readonly #located = new Map<string, readonly Placement[]>();
  #isClosed = false;
  // The state of the operation in progress.
  #key = "";
  #done: (completion: Completion) => void = () => undefined;
  #deadlineNs = 0;
  #pauseMs = pauseMsFirst;
  #mayHaveWritten = false;

  constructor(context: ClientContext) {
    this.#context = context;
    this.#master = new OnceClerk(context);
  }

  invoke({ f, key = "", value }: Invocation, done: (completion: Completion) => void): void {
    this.#key = key;
    this.#done = done;
    this.#deadlineNs = this.#context.env.clock.now() + this.#context.timeoutMs * 1e6;
    this.#pauseMs = pauseMsFirst;
    this.#mayHaveWritten = false;
    if (f === "append") this.#append(String(value), 1);
    else if (f === "write") this.#write(value as { offset: number; value: string });
    else if (f === "read") this.#read();
    else if (f === "read-tail") this.#readTail();
    else {
      this.#askMaster(f as MasterCall["f"], 1, ({ value: body, ...completion }) =>
        done(
          f === "stat" && body !== undefined
            ? { ...completion, value: body["chunks"] !== null }
            : completion,
        ),
      );
    }
  }

  readonly close = (): void => {
    this.#isClosed = true;
    this.#master.close();
  };

  /** Appends to the last chunk of the file, which is first extended to at least `count` chunks. */
  #append(text: string, count: number): void {
    this.#locate(count, (chunks) =>
      this.#askPrimary(chunks.at(-1), { f: "append", text }, (answer) => {
        this.#mayHaveWritten ||= answer.type === "info";
        const offset = (chunks.length - 1) * chunkSize + Number(answer.value?.["offset"]);
        if (answer.type === "ok") this.#done({ ...answer, value: { offset } });
        else if (answer.error === "full") this.#append(text, chunks.length + 1);
        else this.#again(answer, () => this.#append(text, count));
      }),
    );
  }

  /** Writes one chunk at a time, so other writes may interleave. */
  #write({ offset, value }: { readonly offset: number; readonly value: string }): void {
    const index = Math.floor(offset / chunkSize);
    const text = value.slice(0, chunkSize - (offset % chunkSize));
    this.#locate(index + 1, (chunks) =>
      this.#askPrimary(
        chunks[index],
        { f: "write", offset: offset % chunkSize, text },
        ({ value: _, ...answer }) => {
          if (answer.type === "fail")
            return this.#again(answer, () => this.#write({ offset, value }));
          this.#mayHaveWritten = true;
          if (answer.type === "info" || text === value) this.#done(answer);
          else this.#write({ offset: offset + text.length, value: value.slice(text.length) });
        },
      ),
    );
  }

  /** Reads the last chunk that this client knows from its primary, whose lease guarantees that it is up to date. */
  #readTail(): void {
    this.#locate(1, (chunks) =>
      this.#askPrimary(chunks.at(-1), { f: "read-tail" }, (answer) => {
        if (answer.type === "ok")
          this.#done({ ...answer, value: [regionOf(answer, chunks.length - 1)] });
        else this.#again(answer, () => this.#readTail());
      }),
    );
  }

  /** Reads every responding replica of every chunk that the master currently lists. */
  #read(): void {
    this.#located.delete(this.#key);
    this.#locate(0, (chunks) => {
      const asked = chunks.flatMap((chunk, index) =>
        chunk.replicas.map((node) => ({ chunk, index, node })),
      );
      // An empty region records the master's claim that the file ends here.
      const regions: object[] = [
        { replica: "the master", from: chunks.length * chunkSize, data: "" },
      ];
      const unread = new Set(asked.map(({ index }) => index));
      let open = asked.length;
      const finish = (): void =>
        unread.size === 0
          ? this.#done({ type: "ok", value: regions })
          : this.#again({ type: "fail", error: "no-replica" }, () => this.#read());
      if (open === 0) finish();
      for (const {
        chunk: { id, version },
        index,
        node,
      } of asked) {
        this.#ask(node, { f: "read", id, version }, (answer) => {
          if (answer.type === "ok") {
            regions.unshift(regionOf(answer, index));
            unread.delete(index);
          }
          if (--open === 0) finish();
        });
      }
    });
  }

  #locate(count: number, then: (chunks: readonly Placement[]) => void): void {
    const known = this.#located.get(this.#key);
    if (known !== undefined && known.length >= count) {
      then(known);
      return;
    }
    this.#askMaster("locate", count, (answer) => {
      if (answer.type === "info") this.#master.moveOn();
      if (answer.type !== "ok") return this.#again(answer, () => this.#locate(count, then));
      const chunks = (answer.value?.["chunks"] ?? []) as readonly Placement[];
      this.#located.set(this.#key, chunks);
      then(chunks);
    });
  }

  #askMaster(f: MasterCall["f"], count: number, then: (answer: Answer) => void): void {
    const body: MasterCall = { f, key: this.#key, count };
    this.#master.send(() => ({ method: "POST", path: "/master", body }), then, this.#attemptMs());
  }

  #askPrimary(
    chunk: Placement | undefined,
    call: Omit<ChunkCall, "id" | "version">,
    then: (answer: Answer) => void,
  ): void {
    const primary = chunk?.replicas[0];
    if (chunk === undefined || primary === undefined) then({ type: "fail", error: "no-replica" });
    else this.#ask(primary, { id: chunk.id, version: chunk.version, ...call }, then);
  }

  #ask(node: NodeName, body: ChunkCall, then: (answer: Answer) => void): void {
    this.#context.env.requester.request(
      node,
      { method: "POST", path: "/chunk", body },
      this.#attemptMs(),
      (outcome) => {
        if (!this.#isClosed) then(answerOf(outcome, node));
      },
    );
  }

  /** Retries after a pause, with fresh locations from the master. Gives up if too little time is left. */
  #again(last: Completion, retry: () => void): void {
    this.#located.delete(this.#key);
    if (this.#attemptMs() < 2 * this.#pauseMs) {
      this.#done({ ...last, type: this.#mayHaveWritten ? "info" : "fail" });
      return;
    }
    this.#context.env.clock.setTimer(this.#pauseMs, retry);
    this.#pauseMs = Math.min(2 * this.#pauseMs, attemptMs / 2);
  }

  #attemptMs(): number {
    return Math.max(
      1,
      Math.min(attemptMs, (this.#deadlineNs - this.#context.env.clock.now()) / 1e6),
    );
  }
}

function regionOf({ node, value }: Answer, index: number): object {
  return {
    replica: node,
    from: index * chunkSize,
    to: (index + 1) * chunkSize,
    data: value?.["data"],
  };
}

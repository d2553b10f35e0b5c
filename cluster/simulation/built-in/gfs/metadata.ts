import type { Json } from "../../../interfaces/node-env.ts";
import type { StateMachine } from "../raft/raft-node.ts";
import type { MasterCall, Placement } from "./messages.ts";

/** `reserved` is the highest version that any replica may have. */
export type Chunk = { placement: Placement; reserved: number };

/** An entry in the master's log. A version is reserved before any replica learns of it, and placed once all have it. */
export type Entry =
  | MasterCall
  | { readonly f: "reserve"; readonly id: number }
  | { readonly f: "place"; readonly placement: Placement };

/** The namespace and the chunk locations. The reply to an entry says whether the entry changed anything. */
export class Metadata implements StateMachine<boolean> {
  files: Map<string, readonly number[]> = new Map();
  chunks: Map<number, Chunk> = new Map();
  /** IDs are never reused, so a replica with an unknown ID is garbage. */
  #lastId = 0;

  apply(command: Json): boolean {
    const entry = command as Entry;
    if (entry.f === "reserve") {
      const chunk = this.chunks.get(entry.id);
      if (chunk !== undefined) chunk.reserved += 1;
      return chunk !== undefined;
    }
    if (entry.f === "place") {
      const chunk = this.chunks.get(entry.placement.id);
      if (chunk?.reserved !== entry.placement.version) return false;
      chunk.placement = entry.placement;
      return true;
    }
    const { f, key, count } = entry;
    const ids = [...(this.files.get(key) ?? [])];
    if (f === "delete") {
      for (const id of ids) this.chunks.delete(id);
      return this.files.delete(key);
    }
    if (f === "create" && this.files.has(key)) return false;
    while (ids.length < count) {
      const id = ++this.#lastId;
      this.chunks.set(id, { placement: { id, version: 0, replicas: [] }, reserved: 0 });
      ids.push(id);
    }
    this.files.set(key, ids);
    return true;
  }

  digest(isDone: boolean): number {
    return Number(isDone);
  }

  snapshot(): string {
    return JSON.stringify([this.#lastId, [...this.files], [...this.chunks]]);
  }

  restore(snapshot: string): void {
    const [lastId, files, chunks] = JSON.parse(snapshot);
    this.#lastId = lastId;
    this.files = new Map(files);
    this.chunks = new Map(chunks);
  }
}

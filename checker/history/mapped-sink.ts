import type { Op } from "./history.ts";
import { Names } from "./names.ts";
import type { OperationSink, SinkEvent } from "./operation-sink.ts";

// Applies `--map` and `--ignore`, which rename or skip the functions of a history. A sink receives calls and returns from a
// reader.

/** Maps a file's function names to functions that the checker supports, or to null to ignore them. */
export type FunctionMap = ReadonlyMap<string, string | null>;

/** The number of an operation that a sink ignores. No builder ever assigns this number. */
export const ignored: number = 2 ** 30;

/** Forwards a reader's events to another sink, renaming functions. */
class MappedSink implements OperationSink {
  /** The function names as they appear in the file. */
  readonly functions: Names = new Names(255);
  readonly keys: Names;
  readonly errors: Names;
  readonly nodes: Names;
  readonly values: OperationSink["values"];
  ignoredCount = 0;
  readonly #sink: OperationSink;
  readonly #map: FunctionMap;
  /** Maps the file's function ids to the sink's, or to -1 for ignored functions. */
  readonly #ids: number[] = [];

  constructor(sink: OperationSink, map: FunctionMap) {
    this.#sink = sink;
    this.#map = map;
    this.keys = sink.keys;
    this.errors = sink.errors;
    this.nodes = sink.nodes;
    this.values = sink.values;
  }

  onCall(event: SinkEvent): number {
    const { f } = event;
    const id = this.#idOf(f);
    if (id < 0) {
      this.ignoredCount++;
      return ignored;
    }
    event.f = id;
    const operation = this.#sink.onCall(event);
    // The reader compares it with that of the return.
    event.f = f;
    return operation;
  }

  onReturn(operation: number, event: SinkEvent): void {
    if (operation !== ignored) this.#sink.onReturn(operation, event);
  }

  knownAs(f: string): string | null {
    const known = this.#map.get(f);
    return known === undefined ? f : known;
  }

  #idOf(f: number): number {
    let id = this.#ids[f];
    if (id === undefined) {
      const known = this.knownAs(this.functions.list[f] ?? "");
      id = known === null ? -1 : this.#sink.functions.intern(known);
      this.#ids[f] = id;
    }
    return id;
  }
}

/** Maps whole lines. An ignored line stays in place as a non-client line, because checkers look up lines by index. */
export function mapOps(ops: readonly Op[], map: FunctionMap): readonly Op[] {
  if (map.size === 0) return ops;
  return ops.map((op): Op => {
    const known = op.process === "nemesis" ? undefined : map.get(op.f);
    if (known === undefined) return op;
    return known === null ? { ...op, process: "nemesis", f: "ignored" } : { ...op, f: known };
  });
}

/** Returns the sink itself if there is nothing to map, because sinks are called millions of times. */
export function mapFunctions(sink: OperationSink, map: FunctionMap | undefined): OperationSink {
  return map === undefined || map.size === 0 ? sink : new MappedSink(sink, map);
}

/** How many operations the result of `mapOps` or `mapFunctions` hides. */
export function countIgnored(mapped: readonly Op[] | OperationSink): number {
  if ("onCall" in mapped) return mapped instanceof MappedSink ? mapped.ignoredCount : 0;
  return mapped.filter(({ type, f }) => type === "invoke" && f === "ignored").length;
}

import { refuseOp } from "../../base/errors.ts";
import { grown } from "../../base/grown.ts";
import { refuseFunction, transactionFunction } from "../../contracts/refuse-foreign.ts";
import { SinkNames } from "../../history/names.ts";
import type { OperationSink, SinkEvent } from "../../history/operation-sink.ts";
import { forms, never, outcomes } from "../../history/operations.ts";
import { leftOut } from "../../history/operations-builder.ts";
import { MicroOperations, malformed, words } from "./micro-operations.ts";
import { access, endings, type KeyKind, nothing, type Transactions } from "./transactions.ts";
import type { Trunk } from "./trunk.ts";

// An access is one micro-operation, and its word is its kind, such as `append`. A version is the number of one value of one key.
// A key's trunk is the longest list read from it. A read that is a prefix of the trunk is stored as its length, and any other
// list in `strays`.

/** The kind of key that each word implies. A read of `null` implies none. */
const kindOfWord: readonly (KeyKind | null)[] = [
  ...(["list-append", "rw-register", null, "rw-register", "list-append"] as const),
];

/**
 * Builds columns from the transactions that a reader reads. Throws `HistoryError` for a value that is not a transaction, for a
 * history that mixes lists and registers, and if two transactions write the same value to a key (a read could not then be
 * attributed to one writer).
 */
export class TransactionsBuilder extends SinkNames implements OperationSink {
  readonly values: MicroOperations = new MicroOperations();

  count: number = 0;
  #index = new Int32Array(64);
  #process = new Int32Array(64);
  #ending = new Uint8Array(64);
  #call = new Int32Array(64);
  #return = new Int32Array(64);
  #from = new Int32Array(64);
  #to = new Int32Array(64);
  /** By transaction, if they have keys: the key, which names a group of objects that no other group uses. */
  readonly #groups: string[] = [];

  /** Accesses so far. */
  #accesses = 0;
  #kind = new Uint8Array(256);
  #key = new Int32Array(256);
  #value = new Int32Array(256);

  /** By version: its writer, and its place in its key's trunk; -1 for none. */
  #writer = new Int32Array(256).fill(-1);
  #place = new Int32Array(256).fill(-1);
  readonly #strays = new Map<number, Int32Array>();
  #keyKind: KeyKind | null = null;
  /** The operation that determined the kind of keys. */
  #kindSetBy = 0;

  onCall(event: SinkEvent): number {
    const f = this.functions.list[event.f] ?? "";
    if (f !== transactionFunction) {
      const { index } = event;
      refuseFunction("checker transactions", [transactionFunction], { index, f });
    }
    const row = this.#addRow();
    if (event.key !== -1) this.#groups.push(this.keys.list[event.key] as string);
    if (this.#groups.length > 0 && this.#groups.length <= row) {
      refuseOp(event.index, "expected a key in all transactions or in none");
    }
    this.#index[row] = event.index;
    this.#process[row] = event.process;
    this.#ending[row] = endings.unknown;
    this.#call[row] = event.position;
    this.#return[row] = never;
    this.#from[row] = this.#accesses;
    this.#take(row, event, false);
    this.#to[row] = this.#accesses;
    this.values.clear();
    return row;
  }

  onReturn(row: number, event: SinkEvent): void {
    const { outcome } = event;
    if (outcome === outcomes.ok) {
      const end = this.#accesses;
      const from = this.#from[row] as number;
      const writes = this.#writesOf(row);
      // A completion usually has as many accesses as its invocation, and then overwrites them in place.
      const isSame = this.#countOf(event) === (this.#to[row] as number) - from;
      if (isSame) this.#accesses = from;
      else this.#from[row] = end;
      this.#take(row, event, true);
      this.#to[row] = this.#accesses;
      if (isSame) this.#accesses = end;
      if (this.#writesOf(row) < writes) {
        const message =
          "expected the completion to repeat the writes of the invocation, but it has fewer. Record every micro-operation in both lines.";
        refuseOp(this.#index[row] as number, message);
      }
      this.#ending[row] = endings.committed;
      this.#return[row] = event.position;
    } else if (outcome === leftOut || outcome === outcomes.refused) {
      this.#ending[row] = endings.aborted;
      this.#return[row] = event.position;
    }
    this.values.clear();
  }

  finish(): Transactions {
    const { values, count } = this;
    this.#writer = grown(this.#writer, values.versions.count, -1);
    this.#place = grown(this.#place, values.versions.count, -1);
    // An absent list is an empty list.
    if (this.#keyKind === "list-append") {
      for (let at = 0; at < this.#accesses; at++)
        if (this.#value[at] === nothing) this.#value[at] = 0;
    }
    return {
      count,
      keyKind: this.#keyKind,
      index: this.#index,
      process: this.#process,
      ending: this.#ending,
      call: this.#call,
      return: this.#return,
      from: this.#from,
      to: this.#to,
      kind: this.#kind,
      key: this.#key,
      value: this.#value,
      keyCount: values.keyCount,
      unusedKeys: values.replaced.size,
      keyText: (key) => values.keyText(key),
      versions: values.versions,
      valueText: (version) => values.valueText(version),
      writer: this.#writer,
      place: this.#place,
      trunks: values.trunks,
      strays: this.#strays,
    };
  }

  #addRow(): number {
    const row = this.count++;
    if (row < this.#index.length) return row;
    this.#index = grown(this.#index, this.count);
    this.#process = grown(this.#process, this.count);
    this.#ending = grown(this.#ending, this.count);
    this.#call = grown(this.#call, this.count);
    this.#return = grown(this.#return, this.count);
    this.#from = grown(this.#from, this.count);
    this.#to = grown(this.#to, this.count);
    return row;
  }

  #writesOf(row: number): number {
    let count = 0;
    for (let at = this.#from[row] as number; at < (this.#to[row] as number); at++)
      if (this.#kind[at] === access.write) count++;
    return count;
  }

  #countOf({ form, a }: SinkEvent): number {
    return form === forms.pair ? 2 : (this.values.record[a] as number);
  }

  /** Stores the accesses of one line. A value of two micro-operations arrives as a pair. */
  #take(row: number, event: SinkEvent, isCommitted: boolean): void {
    const { form, a, b } = event;
    if (form !== forms.plain && form !== forms.pair) {
      this.#refuseValue(form === forms.none ? "nothing" : "an object", event);
    }
    this.#takeRecord(row, a, event, isCommitted);
    if (form === forms.pair) this.#takeRecord(row, b, event, isCommitted);
  }

  #takeRecord(row: number, start: number, event: SinkEvent, isCommitted: boolean): void {
    const { record, refused } = this.values;
    const count = record[start] as number;
    if (count === malformed) this.#refuseValue(refused, event);
    const group = this.#groups[row];
    if (group !== undefined) this.values.moveTo(group, start);
    let at = start + 1;
    for (let left = count; left > 0; left--) {
      const word = record[at] as number;
      const key = record[at + 1] as number;
      const value = record[at + 2] as number;
      const place = this.#addAccess(word, key);
      const kind = kindOfWord[word] ?? null;
      if (kind !== null && kind !== this.#keyKind) this.#takeKind(kind, event);
      if (word === words.append || word === words.write) {
        this.#value[place] = value;
        this.#addWriter(row, value, event, isCommitted);
      } else if (word === words.readValue) this.#value[place] = isCommitted ? value : nothing;
      else if (word === words.readNothing) this.#value[place] = nothing;
      else {
        this.#value[place] = isCommitted ? value : nothing;
        if (isCommitted) this.#takeList(place, key, at + 2);
        at += 1 + value - (record[at + 3] as number);
      }
      at += 3;
    }
  }

  #addAccess(word: number, key: number): number {
    const place = this.#accesses++;
    if (place === this.#kind.length) {
      this.#kind = grown(this.#kind, this.#accesses);
      this.#key = grown(this.#key, this.#accesses);
      this.#value = grown(this.#value, this.#accesses);
    }
    this.#kind[place] = word === words.append || word === words.write ? access.write : access.read;
    this.#key[place] = key;
    return place;
  }

  #takeKind(kind: KeyKind, { index }: SinkEvent): void {
    if (this.#keyKind !== null) {
      const [own, other] = [this.#keyKind, kind];
      const message = `expected keys of one kind, but op ${this.#kindSetBy} uses ${own} and this op uses ${other}. Check them separately.`;
      refuseOp(index, message);
    }
    this.#keyKind = kind;
    this.#kindSetBy = index;
  }

  #addWriter(row: number, version: number, { index }: SinkEvent, isCommitted: boolean): void {
    if (version >= this.#writer.length) this.#writer = grown(this.#writer, version + 1, -1);
    const before = this.#writer[version] as number;
    if (before === -1) this.#writer[version] = row;
    // The completion repeats the writes of the invocation.
    if (before === -1 || (before === row && isCommitted)) return;
    const { versions } = this.values;
    const key = this.values.keyText(versions.first[version] ?? 0);
    const written = `value ${this.values.valueText(version)} is written to key ${key} again`;
    const message = `${written}, after op ${this.#index[before]}. Write each value at most once per key, so that a read identifies its writer.`;
    refuseOp(index, message);
  }

  /** Stores a list that was read, either as a prefix of its key's trunk (which it may extend) or separately. */
  #takeList(reader: number, key: number, at: number): void {
    const { record, trunks } = this.values;
    const trunk = trunks[key] as Trunk;
    const length = record[at] as number;
    const known = record[at + 1] as number;
    const rest = at + 2 - known;
    let same = known;
    while (same < length && same < trunk.length && record[rest + same] === trunk.elements[same]) {
      same++;
    }
    if (same === length) return;
    if (same === trunk.length) {
      const before = same;
      while (same < length && this.#extend(trunk, record[rest + same] as number, reader)) same++;
      if (same === length) return;
      // An element occurs twice, so this list is unreliable.
      while (trunk.length > before) this.#place[trunk.elements[--trunk.length] as number] = -1;
    }
    const list = new Int32Array(length);
    list.set(trunk.elements.subarray(0, known));
    for (let i = known; i < length; i++) list[i] = record[rest + i] as number;
    this.#strays.set(reader, list);
  }

  #extend(trunk: Trunk, version: number, reader: number): boolean {
    this.#place = grown(this.#place, version + 1, -1);
    if (this.#place[version] !== -1) return false;
    this.#place[version] = trunk.length;
    trunk.push(version, reader);
    return true;
  }

  #refuseValue(got: string, { index }: SinkEvent): never {
    const message = `expected a transaction like [["append",3,1],["r",3,null]] or [["w",3,1]], got ${got}`;
    refuseOp(index, message);
  }
}

import { createRandom, type Random } from "../random.ts";
import { Output } from "../write-history.ts";

export type LargeTransactions = {
  readonly kind: "list-append" | "rw-register";
  readonly transactions: number;
  /**
   * A harder history for registers: 50 clients on this many keys, which never rotate. Half of the writes are blind, and each
   * transaction takes effect at a random moment of its call, so the order of the returns is misleading.
   */
  readonly contendedKeys?: number;
};

const clients = 10;
const keysInUse = 10;
const contendedClients = 50;
const operations = 4;
/** The number of writes to a key before another key replaces it. */
const writesPerKey = 16;

type WriteLine = (process: number, type: string, value: unknown) => void;
type Step = [f: string, key: number, value: number | null];
type Key = { readonly name: number; asked: number; readonly values: number[] };
type Access = readonly [f: string, key: Key, value: number | null];

/** Writes a strictly serializable history of transactions in our JSON lines. */
export function writeLarge(path: string, shape: LargeTransactions): void {
  const { kind, transactions, contendedKeys } = shape;
  const random = createRandom(7);
  const out = new Output(path);
  out.line(`{"whitewater":1,"run":"large","seed":7,"subject":"simulated","model":"${kind}"}`);
  let index = 0;
  const write: WriteLine = (process, type, value) => {
    out.line(JSON.stringify({ index, time: index * 1000, process, type, f: "txn", value }));
    index++;
  };
  if (contendedKeys === undefined) writeRotating(shape, random, write);
  else writeContended(transactions, contendedKeys, random, write);
  out.close();
}

function writeContended(
  transactions: number,
  keys: number,
  random: Random,
  write: WriteLine,
): void {
  const store = new Map<number, number | null>();
  const open = new Map<number, { accesses: Step[]; hasRun: boolean }>();
  let written = 0;
  for (let begun = 0; begun < transactions || open.size > 0;) {
    const process = random.below(contendedClients);
    const own = open.get(process);
    if (own === undefined && begun++ < transactions) {
      const accesses = [0, 1].flatMap((): Step[] => {
        const key = random.below(keys);
        const [read, blind] = [
          ["r", key, null],
          ["w", key, ++written],
        ] as Step[];
        return random.pick([[read], [read], [blind], [read, blind]]) as Step[];
      });
      write(process, "invoke", accesses);
      open.set(process, { accesses, hasRun: false });
    } else if (own?.hasRun === false) {
      for (const one of own.accesses) {
        if (one[0] === "w") store.set(one[1], one[2]);
        else one[2] = store.get(one[1]) ?? null;
      }
      own.hasRun = true;
    } else if (own !== undefined) {
      write(process, "ok", own.accesses);
      open.delete(process);
    }
  }
}

/** 10 clients on 10 keys, with 4 operations in each transaction. */
function writeRotating(
  { kind, transactions }: LargeTransactions,
  random: Random,
  write: WriteLine,
): void {
  let names = 0;
  const fresh = (): Key => ({ name: names++, asked: 0, values: [] });
  const keys = Array.from({ length: keysInUse }, fresh);
  const open: (readonly Access[] | undefined)[] = [];
  const draw = (): Access => {
    const at = random.below(keysInUse);
    const key = keys[at] as Key;
    if (random.chance(0.5)) return ["r", key, null];
    key.asked++;
    if (key.asked === writesPerKey) keys[at] = fresh();
    return [kind === "list-append" ? "append" : "w", key, key.asked];
  };
  /** The whole transaction takes effect at the moment of its return. */
  const commit = (process: number): void => {
    const value = open[process]?.map(([f, { name, values }, written]) => {
      if (written !== null) values.push(written);
      const seen = kind === "list-append" ? [...values] : (values.at(-1) ?? null);
      return [f, name, written ?? seen];
    });
    if (value !== undefined) write(process, "ok", value);
  };
  for (let count = 0; count < transactions; count++) {
    const process = random.below(clients);
    commit(process);
    const accesses = Array.from({ length: operations }, draw);
    open[process] = accesses;
    const request = accesses.map(([f, { name }, value]) => [f, name, value]);
    write(process, "invoke", request);
  }
  for (let process = 0; process < clients; process++) commit(process);
}

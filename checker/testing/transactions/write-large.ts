import { createRandom } from "../random.ts";
import { Output } from "../write-history.ts";

export type LargeTransactions = {
  readonly kind: "list-append" | "rw-register";
  readonly transactions: number;
};

const clients = 10;
const keysInUse = 10;
const operations = 4;
/** The number of writes to a key before another key replaces it. */
const writesPerKey = 16;

type Key = { readonly name: number; asked: number; readonly values: number[] };
type Access = readonly [f: string, key: Key, value: number | null];

/** Writes a strictly serializable history of transactions on 10 keys by 10 clients, each of 4 operations, in our JSON lines. */
export function writeLarge(path: string, { kind, transactions }: LargeTransactions): void {
  const random = createRandom(7);
  const out = new Output(path);
  out.line(`{"whitewater":1,"run":"large","seed":7,"subject":"simulated","model":"${kind}"}`);
  let index = 0;
  let names = 0;
  const fresh = (): Key => ({ name: names++, asked: 0, values: [] });
  const keys = Array.from({ length: keysInUse }, fresh);
  const open: (readonly Access[] | undefined)[] = [];
  const write = (process: number, type: string, value: unknown): void => {
    const op = { index, time: index * 1000, process, type, f: "txn", value };
    out.line(JSON.stringify(op));
    index++;
  };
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
  out.close();
}

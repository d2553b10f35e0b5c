import { EdnOps } from "../formats/edn/to-edn.ts";
import type { Op } from "../history/history.ts";
import { type Load, loads, type Request } from "./default-loads.ts";
import { largeFeed } from "./large-feed.ts";
import { largeLog } from "./large-log.ts";
import { createRandom } from "./random.ts";
import type { Answer } from "./stores.ts";
import { Output } from "./write-history.ts";

export type RunShape = {
  /** A name in `loads`. */
  readonly model: string;
  readonly operations: number;
  /** The share of operations without a response. Half of them take effect. */
  readonly unknown: number;
  /** Whether the keys never rotate. */
  readonly keepsKeys?: boolean;
};

type Key = {
  readonly name: string;
  readonly answer: ReturnType<Load["open"]>;
  /** By client: its last result. */
  readonly seen: unknown[];
  uses: number;
};
type Pending = { readonly key: Key; readonly request: Request; answer?: Answer };

const clients = 10;
const nodes = ["n1", "n2", "n3"];
const lineNs = 1e6;
const settleNs = 5e9;

/** The history of a linearizable store under a model's default load. It ends with a read of every key through every node. */
function* defaultRun({ model, operations, unknown, keepsKeys }: RunShape): Generator<Op> {
  const load = loads[model];
  if (load === undefined) throw new RangeError(`no load for the model ${model}`);
  const random = createRandom(7);
  let [index, time, values] = [0, 0, 0];
  const draws = { random, fresh: () => `v${++values}` };
  const functions = Object.entries(load.weights).flatMap(([f, weight]) => Array(weight).fill(f));
  const keys: Key[] = [];
  const newKey = (): Key => {
    const key = { name: `k${keys.length}`, answer: load.open(), seen: [], uses: 0 };
    keys.push(key);
    return key;
  };
  const active = Array.from({ length: load.keys }, newKey);
  const processes = Array.from({ length: clients }, (_, client) => client);
  const line = (client: number, { key, request }: Pending, answer?: Answer): Op => {
    const { f, value, suffix = "" } = request;
    const process = processes[client] ?? 0;
    time += lineNs;
    const op: Op = { index: index++, time, process, type: "invoke", f, key: key.name + suffix };
    if (answer === undefined) return Object.assign(op, { value });
    return Object.assign(op, answer, { node: nodes[client % nodes.length] });
  };

  const pending = new Map<number, Pending>();
  for (let started = 0; started < operations || pending.size > 0;) {
    const client = random.below(clients);
    const own = pending.get(client);
    if (own === undefined) {
      if (started++ >= operations) continue;
      const slot = random.below(active.length);
      const key = active[slot] as Key;
      if (++key.uses === load.rotateAfterOps && !keepsKeys) active[slot] = newKey();
      const call = { key, request: load.ask(random.pick(functions), draws, key.seen[client]) };
      pending.set(client, call);
      yield line(client, call);
    } else if (own.answer !== undefined) {
      pending.delete(client);
      yield line(client, own, own.answer);
      if (own.answer.type === "info") processes[client] = (processes[client] ?? 0) + clients;
      else if (own.answer.value !== undefined) own.key.seen[client] = own.answer.value;
    } else if (random.chance(unknown)) {
      if (random.chance(0.5)) own.key.answer(own.request);
      own.answer = { type: "info", error: "timeout" };
    } else own.answer = own.key.answer(own.request);
  }

  time += settleNs;
  if (load.final === null) return;
  for (const key of keys) {
    const call = { key, request: { f: load.final } };
    for (let client = 0; client < nodes.length;) {
      const answer = key.answer(call.request);
      yield* [line(client, call), line(client, call, answer)];
      if (load.final !== "dequeue" || answer.type !== "ok") client++;
    }
  }
}

export function writeDefaultRun(path: string, shape: RunShape): void {
  const out = new Output(path);
  const { model } = shape;
  out.line(JSON.stringify({ whitewater: 1, run: "generated", seed: 7, subject: "store", model }));
  const large = { "partitioned-log": largeLog, "change-feed": largeFeed }[model];
  const ops = large?.(shape.operations) ?? defaultRun(shape);
  for (const op of ops) out.line(JSON.stringify(op));
  out.close();
}

/** Writes Jepsen's history.edn. */
export function writeEdn(path: string, shape: RunShape): void {
  const [out, edn] = [new Output(path), new EdnOps()];
  for (const op of defaultRun(shape)) out.line(edn.format(op));
  out.close();
}

/** Writes a table with one operation in each row. The values must be strings without a comma. */
export function writeCsv(path: string, shape: RunShape): void {
  const out = new Output(path);
  out.line("client,op,key,value,call_ns,return_ns,status");
  const calls = new Map<Op["process"], Op>();
  let rows = 0;
  for (const op of defaultRun(shape)) {
    const { process, f, key, value, time, type } = op;
    const call = calls.get(process);
    if (type === "invoke") calls.set(process, op);
    else if (rows++ < shape.operations)
      out.line([process, f, key, call?.value ?? value, call?.time, time, type].join());
  }
  out.close();
}

import type { Op } from "../history/history.ts";
import type { Random } from "./random.ts";
import { type Answer, createStore } from "./stores.ts";

export type Request = Pick<Op, "f" | "value"> & { readonly suffix?: string };
type Draws = { readonly random: Random; readonly fresh: () => string };

/** A model's default load, as in the testbed, and a correct store for it. */
export type Load = {
  readonly weights: Readonly<Record<string, number>>;
  readonly keys: number;
  readonly rotateAfterOps: number;
  /** The function that reads a key at the end of the run. */
  readonly final: string | null;
  /** `last` is the client's last result on this key. */
  ask(f: string, draws: Draws, last: unknown): Request;
  /** Creates one key. */
  open(): (request: Request) => Answer;
};

function load(
  model: string,
  weights: Load["weights"],
  [keys, rotateAfterOps]: readonly [number, number],
  more: Partial<Load> = {},
): Load {
  const final = ["read", "get", "dequeue"].find((f) => f in weights) ?? null;
  const ask: Load["ask"] = (f, { fresh }) => (f === final ? { f } : { f, value: fresh() });
  const open: Load["open"] = () => {
    const store = createStore(model, null);
    return (request) => store.answer(request, 0);
  };
  return { weights, keys, rotateAfterOps, final, ask, open, ...more };
}

const accounts = [..."abcdef"];
const bank: Partial<Load> = {
  ask(f, { random }) {
    if (f === "read") return { f };
    const from = random.pick(accounts);
    const to = random.pick(accounts.filter((account) => account !== from));
    return { f, value: { from, to, amount: 1 + random.below(100) } };
  },
  open() {
    const balances: Record<string, number> = {};
    return ({ f, value }) => {
      if (f === "read") return { type: "ok", value: { ...balances } };
      const { from, to, amount } = value as { from: string; to: string; amount: number };
      balances[from] = (balances[from] ?? 0) - amount;
      balances[to] = (balances[to] ?? 0) + amount;
      return { type: "ok" };
    };
  },
};

const tailSize = 256;
const records: Partial<Load> = {
  ask(f, { random, fresh }) {
    if (f.startsWith("read")) return { f, suffix: random.chance(1 / 3) ? "-blocks" : "" };
    if (f !== "append" && f !== "write") return { f, suffix: "-name" };
    const value = `<${fresh()}${random.pick(accounts).repeat(2 + random.below(11))}>`;
    if (f === "append") return { f, value };
    return { f, suffix: "-blocks", value: { offset: 232 + random.below(33), value } };
  },
  open() {
    let [log, blocks, isThere] = ["", "", false];
    return ({ f, value, suffix }) => {
      const data = suffix === "-blocks" ? blocks : log;
      const from = data.length - (data.length % tailSize);
      const ok = (value?: unknown): Answer => ({ type: "ok", value });
      if (f === "read") return ok(["n1", "n2", "n3"].map((replica) => ({ replica, data })));
      if (f === "read-tail") return ok([{ replica: "n1", from, data: data.slice(from) }]);
      if (f === "stat") return ok(isThere);
      if (f === "append") {
        log += value;
        return ok({ offset: data.length });
      }
      if (f === "write") {
        const { offset, value: text } = value as { offset: number; value: string };
        blocks =
          data.slice(0, offset).padEnd(offset, ".") + text + data.slice(offset + text.length);
        return ok();
      }
      if (isThere === (f === "create"))
        return { type: "fail", error: isThere ? "exists" : "ErrNoKey" };
      isThere = !isThere;
      return ok();
    };
  },
};

/** A key whose response depends only on how many requests came before. */
function counting(answer: (count: number) => Answer): Load["open"] {
  return () => {
    let count = 0;
    return () => answer(count++);
  };
}

export const loads: Readonly<Record<string, Load>> = {
  "versioned-kv": load("versioned-kv", { get: 1, put: 1 }, [5, 300], {
    ask(f, { fresh }, last) {
      const version = (last as { version: number } | undefined)?.version ?? 0;
      return f === "get" ? { f } : { f, value: { value: fresh(), version } };
    },
  }),
  kv: load("kv", { get: 1, put: 1 }, [5, 300]),
  register: load("register", { read: 1, write: 1 }, [5, 300]),
  "cas-register": load("cas-register", { read: 2, write: 1, cas: 2 }, [5, 300], {
    ask: (f, { fresh }, last) =>
      f === "read" ? { f } : { f, value: f === "cas" ? [last ?? null, fresh()] : fresh() },
  }),
  "append-list": load("append-list", { append: 6, read: 4 }, [4, 100]),
  set: load("set", { add: 9, read: 1 }, [4, 200]),
  counter: load("counter", { add: 3, read: 1 }, [4, 200], {
    ask: (f, { random }) => (f === "read" ? { f } : { f, value: 1 + random.below(5) }),
  }),
  queue: load("queue", { enqueue: 1, dequeue: 1 }, [2, Infinity]),
  bank: load("bank", { transfer: 2, read: 1 }, [2, Infinity], bank),
  predicate: load("predicate", { insert: 1 }, [1, 2], {
    open: counting((count) => (count === 0 ? { type: "ok" } : { type: "fail", error: "exists" })),
  }),
  ids: load("ids", { generate: 1 }, [1, Infinity], {
    ask: (f) => ({ f }),
    open: counting((count) => ({ type: "ok", value: `id-${count}` })),
  }),
  records: load(
    "records",
    { append: 10, write: 4, read: 2, "read-tail": 4, create: 1, delete: 1, stat: 1 },
    [3, 150],
    records,
  ),
};

import type { ModelName } from "../../models/models.ts";
import { changeFeed } from "./change-feed.ts";
import { partitionedLog } from "./partitioned-log.ts";
import type { Context, Rule, Rules, Step } from "./rules.ts";

const returns = (value?: unknown): Step => ({ type: "ok", value });
const changes = (change: unknown, value?: unknown): Step => ({ type: "ok", value, change });
const refuses = (error: string): Step => ({ type: "fail", error });
const write: Rule<unknown> = (_, value) => changes(value);
const readAll: Rule<unknown> = (log, _, { show }) => returns(log.map(show));

const register: Rules<unknown> = {
  write,
  read: (log, _, { show }) => returns(show(log.at(-1) ?? null)),
  cas: (log, [from, to]: unknown[], { rejects }) =>
    rejects((log.at(-1) ?? null) !== from) ? refuses("ErrVersion") : changes(to),
};

const kv: Rules<string> = {
  put: write,
  get: (log, _, { show }) => returns(show(log.at(-1) ?? "")),
};

type Versioned = { readonly value: unknown; readonly version: number };
const versioned: Rules<Versioned> = {
  get: (log, _, { show }) =>
    returns({ value: show(log.at(-1)?.value ?? null), version: log.at(-1)?.version ?? 0 }),
  put: (log, { value, version }: Versioned, { rejects }) => {
    const current = log.at(-1)?.version ?? 0;
    if (rejects(version !== current)) return refuses(current === 0 ? "ErrNoKey" : "ErrVersion");
    return changes({ value, version: current + 1 });
  },
};

type SetWrite = {
  readonly f: string;
  readonly element: unknown;
  readonly observed: readonly SetWrite[];
};
const removableSet: Rules<SetWrite> = {
  add: (observed, element) => changes({ f: "add", element, observed }),
  remove: (observed, element, { defect }) =>
    defect === "ignores-removes" ? returns() : changes({ f: "remove", element, observed }),
  read: (log, _, { show, switches }) => {
    const present = [...Map.groupBy(log, ({ element }) => element)].filter(([, writes]) => {
      const last = writes.filter((one) => !writes.some(({ observed }) => observed.includes(one)));
      return (last.find(({ f }) => f === switches["wins"]) ?? last.at(-1))?.f === "add";
    });
    return returns(present.map(([element]) => show(element)));
  },
};

const counter: Rules<number> = {
  add: write,
  read: (log, _, { show }) => returns(show(log.reduce((sum, amount) => sum + amount, 0))),
};

const queue: Rules<string | { readonly taken: string }> = {
  enqueue: write,
  dequeue: (log, _, { show }) => {
    const left = log.filter((change) => typeof change === "string");
    for (const change of log) {
      const at = typeof change === "string" ? -1 : left.indexOf(change.taken);
      if (at >= 0) left.splice(at, 1);
    }
    return left.length === 0 ? refuses("empty") : changes({ taken: left[0] }, show(left[0]));
  },
};

const mutex: Rules<number | null> = {
  acquire: (log, _, { process, rejects }) =>
    rejects((log.at(-1) ?? null) !== null) ? refuses("held") : changes(process),
  release: (log, _, { process, rejects }) =>
    rejects(log.at(-1) !== process) ? refuses("not-held") : changes(null),
};

/** Has two permits. A change is +1 or -1. */
const semaphore: Rules<number> = {
  acquire: (log, _, { rejects }) =>
    rejects(log.reduce((held, change) => held + change, 0) >= 2) ? refuses("held") : changes(1),
  release: () => changes(-1),
};

const monotonic: Rules<string> = {
  increment: (log, name: string) => changes(name, log.filter((one) => one === name).length + 1),
  read: (log, _, { show }) => {
    const values = [...Map.groupBy(log, String)].map(([name, all]) => [name, show(all.length)]);
    return returns(Object.fromEntries(values));
  },
};

const freeLock = { isHeld: false, granted: 0, value: null, token: 0 };
type Lock = typeof freeLock;
const lockOf = (log: readonly Partial<Lock>[]): Lock => Object.assign({ ...freeLock }, ...log);
const fencedLock: Rules<Partial<Lock>> = {
  acquire: (log, _, { rejects }) => {
    const token = lockOf(log).granted + 1;
    return rejects(lockOf(log).isHeld)
      ? refuses("held")
      : changes({ isHeld: true, granted: token }, { token });
  },
  write: (log, given: Lock, { rejects }) =>
    rejects(given.token < lockOf(log).token) ? refuses("fenced") : changes(given),
  release: (log, { token }: Lock, { rejects }) =>
    rejects(token !== lockOf(log).granted) ? refuses("not-held") : changes({ isHeld: false }),
  read: (log, _, { show }) => returns({ value: show(lockOf(log).value), token: lockOf(log).token }),
};

/** A transaction has no key, so all keys share one log. */
type Access = readonly [f: string, key: string, value: unknown];
const transactions = (isList: boolean): Rules<readonly Access[]> => ({
  txn: (log, accesses: readonly Access[], { show }) => {
    const own: Access[] = [];
    const result = accesses.map((access) => {
      const [f, key] = access;
      if (f !== "r") {
        own.push(access);
        return access;
      }
      const values: unknown[] = [];
      for (const writes of [...log, own])
        for (const one of writes) if (one[1] === key) values.push(one[2]);
      return [f, key, isList ? values.map(show) : show(values.at(-1) ?? null)];
    });
    return own.length === 0 ? returns(result) : changes(own, result);
  },
});

type Transfer = { readonly from: string; readonly to: string; readonly amount: number };
const bank: Rules<Transfer> = {
  transfer: write,
  read: (log, _, { show }) => {
    const balances: Record<string, number> = {};
    for (const { from, to, amount } of log) {
      balances[from] = (balances[from] ?? 0) - amount;
      balances[to] = (balances[to] ?? 0) + show(amount);
    }
    return returns(balances);
  },
};

const predicate: Rules<unknown> = {
  insert: (log, value, { rejects }) =>
    rejects(log.length > 0) ? refuses("exists") : changes(value),
};

type Znode = (Versioned & { readonly mzxid: number; readonly owner: number | null }) | null;
type ZnodeInput = { readonly value?: unknown; readonly ifVersion?: number };

/** Adds the fields that every response has. The client reconnects after each request, which ends its watches. */
function inSession(rule: (znode: Znode, given: ZnodeInput, context: Context) => Step): Rule<Znode> {
  return (log, given, context) => {
    const step = rule(log.at(-1) ?? null, given, context);
    const { process: session, position } = context;
    const zxid = position + Number("change" in step);
    return {
      ...step,
      ...(step.change ? { change: { ...step.change, mzxid: zxid } } : {}),
      value: { ...(step.value as object), session, zxid },
      events: [{ type: "disconnected", session }],
    };
  };
}

const getZnode = inSession((znode, _, { show }) =>
  returns({ ...znode, value: znode && show(znode.value) }),
);
const createZnode = (isEphemeral: boolean): Rule<Znode> =>
  inSession((znode, { value }, { process, rejects }) =>
    rejects(znode !== null)
      ? refuses("exists")
      : changes({ value, version: 0, owner: isEphemeral ? process : null }),
  );
const replaceZnode = inSession((znode, { value, ifVersion }, { rejects }) => {
  if (znode === null) return refuses("ErrNoKey");
  if (rejects((ifVersion ?? znode.version) !== znode.version)) return refuses("ErrVersion");
  const version = znode.version + 1;
  return value === undefined ? changes(null) : changes({ ...znode, value, version }, { version });
});
const znodes: Rules<Znode> = {
  get: getZnode,
  "sync-get": getZnode,
  watch: getZnode,
  create: createZnode(false),
  "create-ephemeral": createZnode(true),
  "create-sequential": inSession((_znode, _, { position }) => changes({}, { number: position })),
  set: replaceZnode,
  delete: replaceZnode,
  "move-session": () => returns(),
  "drop-session": () => returns(),
};

/** A record without an offset is appended. */
type Written = { readonly value: string; readonly offset?: number };
const fileOf = (log: readonly Written[]): string =>
  log.reduce(
    (file, { value, offset = file.length }) =>
      file.slice(0, offset).padEnd(offset, ".") + value + file.slice(offset + value.length),
    "",
  );
const readFile: Rule<Written> = (log, _, { show }) => returns([{ data: show(fileOf(log)) }]);
const files: Rules<Written> = {
  append: (log, value) => changes({ value }, { offset: fileOf(log).length }),
  write,
  read: readFile,
  "read-tail": readFile,
};
const fileNames: Rules<boolean> = {
  create: (log, _, { rejects }) =>
    rejects(log.at(-1) === true) ? refuses("exists") : changes(true),
  delete: (log, _, { rejects }) =>
    rejects(log.at(-1) !== true) ? refuses("ErrNoKey") : changes(false),
  stat: (log) => returns(log.at(-1) === true),
};

/** The operations of each model's default load. */
export const dataTypes: Readonly<Record<ModelName, Rules<never>>> = {
  "versioned-kv": versioned,
  kv,
  register,
  "cas-register": register,
  "append-list": { append: write, read: readAll },
  set: { add: write, read: readAll },
  "removable-set": removableSet,
  counter,
  queue,
  mutex,
  semaphore,
  monotonic,
  "fenced-lock": fencedLock,
  "list-append": transactions(true),
  "rw-register": transactions(false),
  bank,
  predicate,
  znodes,
  records: { ...files, ...fileNames },
  "partitioned-log": partitionedLog,
  "change-feed": changeFeed,
};

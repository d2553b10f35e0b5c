// Serves every workload from one value in a store. Its arguments are the store, and optionally a mistake.
import { execSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";

const [store, mistake] = process.argv.slice(2);
const waiting = [];
let self;
let local =
  store === "file" && existsSync("state") ? JSON.parse(readFileSync("state", "utf8")) : {};

function send(dest, body) {
  const line = JSON.stringify({ src: self, dest, body });
  process.stdout.write(`${line.replace(/"big:(\d+)"/, "$1")}\n`);
}

const call = (body) =>
  new Promise((resolve) => send(store, { ...body, key: 0, msg_id: waiting.push(resolve) }));

function append(state, key, value) {
  state[key] = [...(state[key] ?? []), value];
  return state[key].length - 1;
}

const handlers = {
  echo: (_, { echo }) => ({ echo: store === "memory" ? self : echo }),
  generate: (state) => ({ id: `big:${2n ** 62n + BigInt(append(state, "ids", 0))}` }),
  broadcast: (state, { message }) => void append(state, "all", message),
  add: (state, { element, delta }) => void append(state, "all", element ?? delta),
  read(state, { key }) {
    if (key !== undefined)
      return key in state ? { value: state[key] } : { type: "error", code: 20 };
    const { all = [] } = state;
    if (process.argv.includes("broadcast"))
      return { messages: mistake === "twice" ? [...all, ...all] : all };
    return { value: process.argv.includes("g-set") ? all : all.reduce((a, b) => a + b, 0) };
  },
  write: (state, { key, value }) => void Object.assign(state, { [key]: value }),
  cas: (state, { key, from, to }) =>
    state[key] === from ? handlers.write(state, { key, value: to }) : { type: "error", code: 22 },
  txn: (state, { txn }) => ({
    txn: txn.map(([f, key, value]) => {
      if (f === "append") append(state, key, value);
      if (f === "w") state[key] = value;
      if (mistake === "reads-zero") return [f, key, state[key] ?? 0];
      return [f, key, f === "r" && mistake !== "reads-null" ? state[key] : value];
    }),
  }),
  send: (state, { key, msg }) => ({ offset: append(state, key, msg) }),
  poll(state, { offsets }) {
    const end = (offset) => ({ "hides-last": -1, "polls-one": offset + 1 })[mistake];
    const from = ([key, offset]) => [
      key,
      [...(state[key] ?? []).entries()].slice(offset, end(offset)),
    ];
    return { msgs: Object.fromEntries(Object.entries(offsets).map(from)) };
  },
  list_committed_offsets: () => ({ offsets: {} }),
};

const mistakes = {
  prints: () => void process.stdout.write("hello\n"),
  exits: () => process.exit(3),
  spawns: () => void execSync("true"),
  "extra-field": () => ({ extra: 1 }),
  "null-id": () => ({ msg_id: null }),
  "no-reply-id": () => ({ in_reply_to: undefined }),
  refuses: () => (self === "n0" ? { type: "error", code: 11 } : {}),
};

async function handle(body) {
  const isShared = store.endsWith("-kv");
  const from = isShared ? ((await call({ type: "read" })).value ?? {}) : local;
  const to = { ...from };
  const result = handlers[body.type](to, body);
  local = to;
  if (store === "file") writeFileSync("state", JSON.stringify(to));
  const update =
    mistake === "overwrites"
      ? { type: "write", value: to }
      : { type: "cas", from, to, create_if_not_exists: true };
  const isRefused = isShared && (await call(update)).code;
  return isRefused ? handle(body) : { ...result, ...mistakes[mistake]?.() };
}

createInterface({ input: process.stdin }).on("line", async (line) => {
  const { src, dest, body } = JSON.parse(line);
  self = dest;
  if (body.in_reply_to) return waiting[body.in_reply_to - 1](body);
  if (body.type === "init" && existsSync("state")) {
    if (mistake === "hangs-at-restart") return;
    if (mistake === "exits-at-restart") process.exit(3);
  }
  if (mistake === `no-${body.type}`)
    return send(src, { type: "error", code: 10, in_reply_to: body.msg_id });
  if (mistake === "copies-setup" && !(body.type in handlers))
    return send(src, { ...body, type: `${body.type}_ok`, in_reply_to: body.msg_id });
  const result = body.type in handlers ? await handle(body) : {};
  send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...result });
});

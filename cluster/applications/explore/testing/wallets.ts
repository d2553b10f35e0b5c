// A generated application whose calls can fail. `buy` adds an order to a wallet and lowers its balance, and a worker ships the order.
import { Interpreter, type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import type { Clock } from "../../../interfaces/node-env.ts";
import type { Completion, Invocation } from "../../../interfaces/system.ts";
import { type CallEnd, FakeProxy } from "./fake-proxy.ts";

export const walletChoices = {
  bug: [
    "",
    "no transaction",
    "repeats after a close",
    "hides the error",
    "undoes a commit",
    "returns nothing",
    "loses the job",
    "crashes",
    "exits on any reset",
    "leaks the pool",
    "keeps the name",
    "flags the wallet",
    "flags the prices",
  ],
  /** What a correct `buy` does if its transaction fails. */
  onError: ["gives up", "retries", "records it"],
  feed: ["none", "list", "envelope", "without values"],
  /** For how long the old balance shows if its invalidation fails. */
  cacheMs: [0, 2500],
  hasDrained: [false, true],
} as const;
export type WalletShape = {
  readonly [Name in keyof typeof walletChoices]: (typeof walletChoices)[Name][number];
} & {
  readonly hasRestartPolicy?: boolean;
  readonly mayDeadlock?: boolean;
  readonly isSoldOut?: boolean;
  /** Before its transaction, `buy` charges a card at a stand-in under this value. No response shows a `reference`. */
  readonly charges?: "name" | "item" | "reference";
  /** Some request has not fit this kind of route at the stand-in. */
  readonly misfit?: "counted route" | "strict route";
};

type Order = {
  readonly item: string;
  state: "paid" | "shipped" | "failed";
  leasedUntilMs?: number;
};
type Wallet = {
  readonly name: string;
  balance: number;
  orders: Order[];
  feed: string[];
  isBroken?: boolean;
  /** Its reads report an error outside the body. */
  isFlagged?: boolean;
  staleUntilMs?: number;
};
type Response = { readonly status: number; readonly body?: unknown };

/** The position of the one read that all trials share. */
const pricesRead = 3;

export class Wallets {
  readonly proxy: FakeProxy;
  /** The reasons of the exits in all boots. */
  readonly exits: string[] = [];
  readonly charges: string[] = [];
  isRunning = true;
  readonly #shape: WalletShape;
  readonly #clock: Clock;
  readonly #wallets = new Map<string, Wallet>();
  readonly #folders = new Set<string>();
  #isDown = false;
  #arePricesFlagged = false;

  constructor(shape: WalletShape, clock: Clock) {
    this.#shape = shape;
    this.#clock = clock;
    this.proxy = new FakeProxy(clock);
    this.proxy.mayDeadlock = shape.mayDeadlock === true;
    new Interpreter(clock).spawn(this.#work());
  }

  boot(): void {
    this.#wallets.clear();
    this.#isDown = false;
    this.#arePricesFlagged = false;
  }

  pending(): Order[] {
    return [...this.#wallets.values()].flatMap(({ orders }) =>
      orders.filter(({ state }) => state === "paid"),
    );
  }

  *serve(
    { f, value, journey, lookup, observes }: Invocation,
    done: (end: Completion) => void,
  ): Routine {
    const { name } = Object(f === "open" ? value : (lookup?.journey ?? journey)?.results["open"]);
    yield* sleep(1);
    if (this.#isDown) return done({ type: "info", error: "closed" });
    const wallet = this.#wallets.get(name);
    if (lookup) {
      const value =
        observes === pricesRead
          ? { values: { status: 200, body: [10] }, isError: this.#arePricesFlagged }
          : { values: this.#read(name, observes), isError: wallet?.isFlagged };
      return done({ type: "ok", value });
    }
    const { status, body }: Response =
      f === "open"
        ? yield* this.#open(name)
        : wallet
          ? yield* f === "buy" ? this.#buy(wallet, Object(value).item) : this.#close(name)
          : { status: 404 };
    done({ type: status === 200 ? "ok" : "info", value: body, exchange: { request: f, status } });
  }

  *#open(name: string): Routine<Response> {
    if (this.#wallets.has(name) || this.#folders.has(name)) return { status: 500 };
    const wallet = { name, balance: 100, orders: [], feed: [] };
    const end = yield* this.proxy.call("api", "INSERT wallets", "write", () =>
      this.#wallets.set(name, wallet),
    );
    return end === "ok" ? { status: 200, body: { name } } : { status: 500 };
  }

  *#close(name: string): Routine<Response> {
    const end = yield* this.proxy.call("api", "DELETE wallets", "write", () =>
      this.#wallets.delete(name),
    );
    if (end !== "ok" && this.#shape.bug === "keeps the name") this.#folders.add(name);
    return { status: end === "ok" ? 200 : 500 };
  }

  *#buy(wallet: Wallet, item: string): Routine<Response> {
    const { bug, onError, isSoldOut } = this.#shape;
    if (isSoldOut) return { status: 409 };
    const isStored = () => wallet.orders.some((one) => one.item === item);
    const reference = `ref-${this.charges.length}`;
    if (this.#shape.charges) this.charges.push({ ...wallet, item, reference }[this.#shape.charges]);
    let end = yield* this.#pay(wallet, item);
    if (end === "close-after" && bug === "repeats after a close")
      end = yield* this.#pay(wallet, item);
    const exits =
      bug === "exits on any reset"
        ? /reset|close/.test(end)
        : end === "conflict" && bug === "crashes";
    if (exits) this.exits.push("unhandled rejection");
    this.#isDown ||= exits
      ? !this.#shape.hasRestartPolicy
      : end === "conflict" && bug === "leaks the pool";
    if (end === "killed") return { status: 502 };
    if (end !== "ok") {
      if (bug === "hides the error") return { status: 200, body: item };
      wallet.isBroken = bug === "undoes a commit" && isStored();
      wallet.isFlagged = bug === "flags the wallet";
      this.#arePricesFlagged = bug === "flags the prices";
      if (onError === "records it" && !isStored()) wallet.orders.push({ item, state: "failed" });
      if (onError !== "retries") return { status: 500 };
      if (!isStored()) yield* this.#pay(wallet, item);
    }
    wallet.staleUntilMs = this.#clock.wallMs() + this.#shape.cacheMs;
    yield* this.proxy.call("api", "INSERT feed", "write", () => {
      wallet.feed.push(item);
      wallet.staleUntilMs = 0;
    });
    if ((yield* this.proxy.call("api", "SELECT orders", "read")) === "ok")
      return { status: 200, body: item };
    return bug === "returns nothing" ? { status: 200, body: "" } : { status: 500 };
  }

  *#pay(wallet: Wallet, item: string): Routine<CallEnd> {
    const insert = () => wallet.orders.push({ item, state: "paid" });
    if (this.#shape.bug === "no transaction") {
      const balance = wallet.balance - 10;
      const end = yield* this.proxy.call("api", "INSERT orders", "write", insert);
      return end === "ok"
        ? yield* this.proxy.call("api", "UPDATE wallets", "write", () =>
            Object.assign(wallet, { balance }),
          )
        : end;
    }
    const end = yield* this.proxy.call("api", "INSERT orders", "step");
    if (end !== "ok") return end;
    return yield* this.proxy.call("api", "COMMIT", "write", () => {
      insert();
      wallet.balance -= 10;
    });
  }

  *#work(): Routine {
    while (this.isRunning) {
      const nowMs = this.#clock.wallMs();
      const order = this.pending().find(({ leasedUntilMs = 0 }) => leasedUntilMs <= nowMs);
      const leasedUntilMs = this.#shape.bug === "loses the job" ? Infinity : nowMs + 2000;
      const end = yield* this.proxy.call(
        "worker",
        "UPDATE jobs",
        "write",
        () => order && Object.assign(order, { leasedUntilMs }),
        !order,
      );
      if (order && end === "ok")
        yield* this.proxy.call("worker", "UPDATE orders", "write", () =>
          Object.assign(order, { state: "shipped" }),
        );
      else yield* sleep(300);
    }
  }

  #read(name: string, which: Invocation["observes"]): Response {
    const wallet = this.#wallets.get(name);
    if (wallet === undefined || wallet.isBroken) return { status: wallet ? 500 : 404 };
    const orders = wallet.orders.map(({ item, state }) => ({ item, state }));
    const list = wallet.feed.map((item) => ({ action: "bought", item }));
    const feeds = {
      none: [],
      list,
      envelope: { total: list.length, list },
      "without values": list.map(({ action }) => ({ action })),
    };
    return {
      status: 200,
      body: [
        { name, balance: this.#clock.wallMs() < (wallet.staleUntilMs ?? 0) ? 100 : wallet.balance },
        orders,
        feeds[this.#shape.feed],
      ][Number(which)],
    };
  }
}

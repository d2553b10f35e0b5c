/** Amounts by the account's place. A missing account has 0. */
type Balances = readonly (number | undefined)[];
export type Transfer = { readonly from: string; readonly to: string; readonly amount: number };

/** Why no starting balances explain a read. `related` are rows, and `what` describes the read's result. */
export type Mismatch = { readonly related: readonly number[]; readonly what: string };

/** A limit for an account's starting balance, and the read that set it. */
type Bound = { readonly start: number; readonly row: number; readonly balance: number };
type Account = {
  readonly name: string;
  readonly place: number;
  gained: number;
  lost: number;
  low: Bound;
  high: Bound;
};

/** Choosing whole transfers is a subset-sum problem, and many transfers add up to almost any balances. */
const wholeTransfersMax = 8;

/**
 * For the `bank` checker: narrows down the balances with which one bank can have started, and rejects a read that fits none. It
 * takes each transfer at its call, and each read at its return. A read may include any of the transfers so far, because a bank
 * promises no freshness.
 */
export class Ledger {
  readonly #accounts: Account[] = [];
  readonly #byName = new Map<string, Account>();
  readonly #transfers: number[] = [];
  /** The effect of each subset of the first transfers. */
  readonly #effects: Balances[] = [[]];
  /** The possible starting balances, if a read came early enough to list them, and the reads that narrowed the list. */
  #starts: readonly Balances[] | null = null;
  readonly #witnesses: number[] = [];
  #lastRead = -1;

  transfer(row: number, { from, to, amount }: Transfer): void {
    const [payer, payee] = [this.#account(from), this.#account(to)];
    this.#transfers.push(row);
    if (payer === payee) return;
    (amount < 0 ? payee : payer).lost += Math.abs(amount);
    (amount < 0 ? payer : payee).gained += Math.abs(amount);
    if (this.#transfers.length > wholeTransfersMax) return;
    const undo = this.#accounts.map((one) =>
      one === payer ? amount : one === payee ? -amount : 0,
    );
    this.#effects.push(...this.#effects.map((effect) => minus(effect, undo)));
  }

  /** A read with a mismatch narrows nothing, so that later reads are not blamed for it. */
  read(row: number, result: Readonly<Record<string, number>>): Mismatch | null {
    const balances: (number | undefined)[] = [];
    for (const name in result) balances[this.#account(name).place] = result[name];
    const mismatch = this.#findOutOfBounds(balances) ?? this.#narrowStarts(row, balances);
    if (mismatch !== null) return mismatch;
    for (const account of this.#accounts) {
      const balance = balances[account.place] ?? 0;
      const [low, high] = [balance - account.gained, balance + account.lost];
      if (low > account.low.start) account.low = { start: low, row, balance };
      if (high < account.high.start) account.high = { start: high, row, balance };
    }
    this.#lastRead = row;
    return null;
  }

  #findOutOfBounds(balances: Balances): Mismatch | null {
    for (const { name, place, gained, lost, low, high } of this.#accounts) {
      const balance = balances[place] ?? 0;
      const isHigh = balance - gained > high.start;
      if (!isHigh && balance + lost >= low.start) continue;
      const other = isHigh ? high : low;
      const limit = isHigh ? `at most ${high.start + gained}` : `at least ${low.start - lost}`;
      const what = `${balance} in account ${name}, but an earlier read had ${other.balance}, and the transfers that did not fail leave ${limit}`;
      return { related: [other.row], what };
    }
    return null;
  }

  #narrowStarts(row: number, balances: Balances): Mismatch | null {
    const isEarly = this.#transfers.length <= wholeTransfersMax;
    const fits = (start: Balances, effect?: Balances): boolean => {
      for (const { place, gained, lost } of this.#accounts) {
        const change = (balances[place] ?? 0) - (start[place] ?? 0);
        if (change > gained || change < -lost) return false;
        if (effect !== undefined && change !== (effect[place] ?? 0)) return false;
      }
      return true;
    };
    const starts =
      this.#starts?.filter((start) =>
        isEarly ? this.#effects.some((effect) => fits(start, effect)) : fits(start),
      ) ?? (isEarly ? this.#effects.map((effect) => minus(balances, effect)) : null);
    if (starts?.length === 0) {
      const related = [...this.#witnesses, ...this.#transfers.slice(0, wholeTransfersMax)];
      return {
        related,
        what: "balances that no choice of transfers reconciles with the earlier reads",
      };
    }
    if (starts?.length !== this.#starts?.length) this.#witnesses.push(row);
    this.#starts = starts;
    return null;
  }

  #account(written: string): Account {
    // An EDN keyword keeps its colon as a value, but not as the key of a map.
    const name = written[0] === ":" ? written.slice(1) : written;
    let account = this.#byName.get(name);
    if (account === undefined) {
      // An earlier read did not list the account, so it started empty.
      const slack = this.#lastRead < 0 ? Infinity : 0;
      const bound = (start: number): Bound => ({ start, row: this.#lastRead, balance: 0 });
      account = {
        name,
        place: this.#accounts.length,
        gained: 0,
        lost: 0,
        low: bound(-slack),
        high: bound(slack),
      };
      this.#accounts.push(account);
      this.#byName.set(name, account);
    }
    return account;
  }
}

function minus(balances: Balances, effect: Balances): Balances {
  const length = Math.max(balances.length, effect.length);
  return Array.from({ length }, (_, place) => (balances[place] ?? 0) - (effect[place] ?? 0));
}

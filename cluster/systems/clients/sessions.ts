import { randomBytes } from "node:crypto";
import type { Call } from "../../interfaces/custom-operations.ts";
import { addSecret } from "../../interfaces/secrets/secrets.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import { numbersOf } from "../named-users.ts";
import type { Login, RequestOperation } from "../system-file.ts";
import { type Cookies, createCookies } from "./cookies.ts";
import { isTrue, responseValues, type Values } from "./http-messages.ts";
import { LoginError, type LoginPlace, sendLogin } from "./login.ts";
import { LoginPages } from "./login-pages.ts";
import type { Visit } from "./redirects.ts";

/** One login of one user. */
export type Session = {
  /** Unique within the run. */
  readonly number: number;
  readonly cookies: Cookies;
  /** `user`, and the named values of the sign-up and the login. */
  readonly values: Values;
  readonly openedMs: number;
  /** Whether an operation has used it. */
  isUsed: boolean;
  /** Whether the system has served a write in it. A login during a fault can return an unusable token. */
  hasWorked: boolean;
  /** By operation: how many of its latest calls in a row got a response that a lost session could explain. */
  readonly misses: Map<RequestOperation, number>;
  /** Makes the user's next request log in again. */
  end(): void;
  /** Like `end`, on a mere suspicion. If the system file has `loggedOut`, the session stays open for its journeys and objects. */
  retire(): void;
};

/** No token is assumed to expire this soon. */
const recentMs = 2000;

type Account = Pick<Session, "values" | "cookies"> & { readonly refusal?: LoginError };

/** The accounts and sessions of a run. They outlast the clients, which are replaced after each unknown outcome. */
export class Sessions {
  readonly #login: Login;
  readonly #accounts = new Map<number, Promise<Account>>();
  /** By account: the generated fields of its latest sign-up. */
  readonly #generated = new Map<number, Values>();
  readonly #current = new Map<number, Promise<Session>>();
  readonly #spare = new Map<number, Promise<Session>>();
  /** By user: the values of the latest login. */
  readonly #latest = new Map<number, Values>();
  /** By number: each session as it was after its login. */
  readonly #originals = new Map<unknown, Session>();
  /** By number: the sessions that `retire` has left open. */
  readonly retired: Map<unknown, Session> = new Map();
  readonly pages: LoginPages;
  /** The kinds of response that have acknowledged each operation. */
  readonly acknowledgements: Set<string> = new Set();
  #count = 0;

  constructor(login: Login) {
    this.#login = login;
    this.pages = new LoginPages(login.loginPage);
  }

  /** The user's session. Logs in unless another request already has. Rejects with a `LoginError`. */
  of(user: number, place: LoginPlace): Promise<Session> {
    const owner = this.#login.hasUsers ? user : 0;
    return once(this.#current, owner, (forget) => this.#open(owner, place, forget));
  }

  /** A second session of the user, which is newer than every operation and so has met no fault. */
  async spareOf(user: number, place: LoginPlace, mustBeRecent = false): Promise<Session> {
    const spare = await once(this.#spare, user, (forget) => this.#open(user, place, forget));
    if (!mustBeRecent || performance.now() < spare.openedMs + recentMs) return spare;
    spare.end();
    return this.spareOf(user, place);
  }

  /** A session with the cookies of its login, which the system may have cleared or replaced when it lost the session. */
  async originalOf(number: unknown): Promise<Session> {
    const session = this.#originals.get(number);
    if (session === undefined) throw new RangeError(`no session ${number}`);
    return { ...session, cookies: await session.cookies.copy(), end: () => undefined };
  }

  /** Imitates a lost session: the same cookies and tokens, with unknown values. The login page gives it a valid CSRF token. */
  async expiredCopy(session: Session, place: LoginPlace): Promise<Session> {
    const { login, ids = [] } = this.#login;
    const cookies = await createCookies();
    const lines = Object.keys(session.cookies.byName()).map((name) => `${name}=expired`);
    cookies.takeFrom(
      { kind: "answer", status: 200, headers: { "set-cookie": lines }, text: "" },
      "/",
    );
    const own = mapValues(session.values, (value, name) =>
      typeof value === "string" && !ids.includes(name) ? "expired" : value,
    );
    const form = login.findIndex((one) => "method" in one && one.method !== "GET");
    const values = { ...place.values, ...own };
    const attempt = { ...place, what: "login", values, cookies, pages: this.pages } as const;
    const named = await sendLogin(login.slice(0, Math.max(form, 0)), attempt);
    return { ...session, cookies, values: { ...own, ...named }, end: () => undefined };
  }

  /** Sends the sign-up of a user, with the same fields each time, and returns them. A later login uses the first that succeeded. */
  async signUpAgain(user: number, place: LoginPlace): Promise<unknown> {
    const position = this.#positionOf(user);
    const account = await this.#signUp(position, place, this.#generated.get(position));
    if (account.refusal) throw account.refusal;
    if (!this.#accounts.has(position)) this.#accounts.set(position, Promise.resolve(account));
    return account.values["user"];
  }

  /** The numbers of a call's named users. */
  namedBy(call: Pick<Call, "user" | "namedUsers">): Record<string, number> {
    return numbersOf(call, this.#login.names ?? [], this.#login.accounts.length);
  }

  /** Unlike a token, an id is the same in the user's next session. */
  idsOf({ values }: Session): Record<string, string> {
    const ids = Object.entries(values).flatMap(([name, value]) =>
      typeof value === "string" && this.#login.ids?.includes(name) ? [[name, value]] : [],
    );
    return Object.fromEntries(ids);
  }

  /** Undefined until the user has logged in. */
  valuesOf(user: number): Values | undefined {
    return this.#latest.get(user);
  }

  /** One variable for each of these users that has logged in, with the fields of the account and the named values. */
  variablesOf(named: Readonly<Record<string, number>>): Values {
    return mapValues(named, (number) => {
      const { user, ...rest } = this.valuesOf(number) ?? {};
      return user && { ...user, ...rest };
    });
  }

  #positionOf(user: number): number {
    const { length } = this.#login.accounts;
    return length === 0 ? user : user % length;
  }

  noteOperation(session: Session | undefined): void {
    if (session !== undefined) session.isUsed = true;
    // A second session from `spareOf` must be newer than every operation.
    this.#spare.clear();
  }

  async #open(user: number, place: LoginPlace, forget: () => void): Promise<Session> {
    const { signUp, login } = this.#login;
    const position = this.#positionOf(user);
    const account = await once(this.#accounts, position, () => this.#signUp(position, place));
    // A sign-up may log in by itself, and the login page would then have no form.
    const cookies =
      signUp.length > 0 && login.length === 0 ? account.cookies : await createCookies();
    const values = { ...place.values, ...account.values };
    const attempt = { ...place, what: "login", values, cookies, pages: this.pages } as const;
    const named = await sendLogin(login, attempt).catch((error: LoginError) => {
      if (error.code !== "refused" || account.refusal === undefined) throw error;
      throw new LoginError(
        `${account.refusal.message}\n${error.message}`,
        "refused",
        error.accessError,
      );
    });
    const session: Session = {
      number: ++this.#count,
      cookies,
      values: { ...account.values, ...named },
      openedMs: performance.now(),
      isUsed: false,
      hasWorked: login.length === 0,
      misses: new Map(),
      end: () => {
        forget();
        this.retired.delete(session.number);
      },
      retire: () => {
        forget();
        if (this.#login.loggedOut !== null) this.retired.set(session.number, session);
      },
    };
    this.#latest.set(user, session.values);
    if (this.#login.hasUsers)
      this.#originals.set(session.number, { ...session, cookies: await cookies.copy() });
    return session;
  }

  /** Whether the system turned a request away because it does not know the session. */
  isLoggedOut(end: Visit, values: Values): boolean {
    const [{ outcome }, { hasUsers, loggedOut }] = [end, this.#login];
    if (outcome.kind !== "answer") return false;
    if (hasUsers && this.pages.isEndOf(end)) return true;
    return loggedOut === null
      ? outcome.status === 401
      : isTrue(loggedOut, responseValues(values, outcome));
  }

  async #signUp(position: number, place: LoginPlace, known?: Values): Promise<Account> {
    const { accounts, signUp, login, hasUsers } = this.#login;
    const listed = accounts[position]?.(place.values);
    // Each attempt generates another name, because a sign-up with an unknown outcome may have taken the last one.
    const user = hasUsers ? (listed ?? known ?? generateUser(position)) : undefined;
    if (user && !listed) this.#generated.set(position, user as Values);
    const [values, cookies] = [{ ...place.values, user }, await createCookies()];
    try {
      const named = await sendLogin(signUp, {
        ...place,
        what: "sign-up",
        values,
        cookies,
        pages: this.pages,
      });
      return { values: { user, ...named }, cookies };
    } catch (error) {
      // A listed account may exist already. The login shows whether it does.
      if (!(error instanceof LoginError && error.code === "refused" && listed && login.length > 0))
        throw error;
      return { values: { user }, cookies, refusal: error };
    }
  }
}

/** Whether users log in, and the system file does not say how a lost session shows. */
export function mustGuessLoss(logIn: Login | null): boolean {
  return logIn?.hasUsers === true && logIn.login.length > 0 && logIn.loggedOut === null;
}

/** The variables that a session gives to templates at this moment. */
export function sessionValues(session: Session | undefined): Values {
  return { token: null, ...session?.values, cookies: session?.cookies.byName() };
}

/** Shares one attempt among all callers, until it fails or calls `forget`. */
function once<Value>(
  all: Map<number, Promise<Value>>,
  key: number,
  start: (forget: () => void) => Promise<Value>,
): Promise<Value> {
  const known = all.get(key);
  if (known !== undefined) return known;
  const forget = (): void => void (all.get(key) === started && all.delete(key));
  const started = start(forget);
  all.set(key, started);
  started.catch(forget);
  return started;
}

/** Not from the seed: the seed is public, and an existing cluster still has the accounts of earlier runs. */
function generateUser(position: number): Values {
  const name = `user${position}x${randomBytes(3).toString("hex")}`;
  // The suffix satisfies the usual rules for passwords.
  const password = `${randomBytes(8).toString("hex")}Aa1!`;
  addSecret(password);
  return { name, email: `${name}@example.com`, password };
}

// The compiled form of a system file's own operations. A call is one execution of such an operation. A lookup is the read in its
// `eventually`, which checks what the call did to its object. A journey is a list of operations that one client runs in order.
import type { Mismatch, Op } from "porcupine-ts";
import type { LookupRule } from "porcupine-ts/internal";
import type { CommandCheck } from "./command-checks.ts";

/** How clients generate one argument of a custom operation. */
export type CustomArgument =
  | { readonly kind: "unique" | "process" }
  | { readonly kind: "range"; readonly least: number; readonly most: number }
  | { readonly kind: "choice"; readonly choices: readonly unknown[] }
  /** A value of an acknowledged operation `f`. The path starts with the name of an argument, or with `result`. */
  | {
      readonly kind: "earlier";
      readonly f: string;
      readonly path: readonly string[];
      /** Whether the value may come from another user's call. */
      readonly isOfAnyUser?: boolean;
    };

/** An operation that a system file declares, and that no built-in model has. */
export type CustomOperation = {
  readonly args: Readonly<Record<string, CustomArgument>>;
  readonly hasKey: boolean;
  readonly isReadOnly: boolean;
  /** Whether it is among the final reads. */
  readonly isFinal: boolean;
  /** Its frequency in the default run. */
  readonly weight: number;
  /** Set if its request is known not to use the key. */
  readonly ignoresKey?: boolean;
  readonly isIdempotent?: boolean;
  /** Whether a failed call may count as acknowledged. */
  readonly isOkAmbiguous?: boolean;
  /** Whether each call is made as one of the system's `users`. */
  readonly hasUser?: boolean;
  /** The name of the user who makes its calls, if that is not the journey's own. */
  readonly as?: string | undefined;
  /** It is a command in a service, which only prepares objects. */
  readonly isCommand?: boolean;
  /** For a step: its journey, with the names of all steps in order. */
  readonly journey?: { readonly name: string; readonly steps: readonly string[] };
  /** For a step: names a result of an earlier step that its request needs, and that has no value. */
  readonly lacks?: (call: Call) => string | undefined;
  /** False: no lookup sees its effect. */
  readonly eventually?: Eventually | false | undefined;
};

/** Who makes a call, and as part of what. */
type Actor = Pick<Op, "user" | "session" | "journey">;

/** Who sees the same object in response to the same request: everyone, one account, or one login. */
export type Scope = "shared" | "user" | "session";

/** A call as the templates of `eventually` see it. */
export type Call = Actor & {
  readonly f: string;
  readonly key?: string | undefined;
  readonly value?: unknown;
  readonly result?: unknown;
  readonly namedUsers?: Readonly<Record<string, number>> | undefined;
};

/** `values` has the status, the headers and the body. */
export type LookupResponse = {
  readonly summary: string;
  readonly values: object;
  /** With named users: the variables that differ for another call of the same object, whose own lookup `viewer` would send. */
  readonly usersOf?: (call: Call, viewer: string | undefined) => object;
  /** `errorIf` matches it. Only the reads of a trial return such a response. */
  readonly isError?: true;
  /** The headers that `errorIf` used for that match. */
  readonly errorHeaders?: object;
  /** The login that the lookup used. Absent if the system has none. */
  readonly session?: number;
  /** It is a success, but nothing shows whether the system still knew the session. */
  readonly mayBeAnonymous?: boolean;
  /** With `auth`: it has status 401, even after a new login. */
  readonly isUnauthorized?: boolean;
};

/** The state that a call must lead to. The functions run the user's expressions, which may throw or return anything. */
export type Eventually = Omit<LookupRule, "control"> & {
  /** Whether it counts only once it has held without faults. */
  readonly isInferred?: boolean;
  /** Whether the system file has its own `absent`. */
  readonly declaresAbsent?: boolean;
  /** With `auth`: whether the lookup uses the login. */
  readonly sendsToken?: boolean;
  /** The statuses of client errors that its expressions name. */
  readonly statuses: readonly number[];
  readonly find?: Find;
  /** Present if the system has users. */
  readonly scope?: Scope;
  /** Whether another user than the call's sends the lookup, so that the call's session cannot hold the effect. */
  readonly isSeenByOther?: boolean;
  /** Whether the system file leaves the scope open. */
  readonly isScopeGuessed?: boolean;
  /** Whether all calls have the same lookup, such as `GET /cart`. */
  readonly isFixed?: boolean;
  /** Names the call's object: the request, and whose object that is in the given scope. Default: its own scope. */
  requestOf(call: Call, scope?: Scope): string;
  /** For a client program: the read that looks up the call's object. */
  readonly readOf?: (call: Call) => Call;
  readonly partOf?: (call: Call) => unknown;
  holds(call: Call, response: LookupResponse): unknown;
  isAbsent(call: Call, response: LookupResponse): unknown;
  /** Names a part of the result that the request needs, and that has no value. */
  lacks(call: Pick<Call, "result">): string | undefined;
  falseParts(call: Call, response: LookupResponse): FalsePart[];
};

/** An operand of the `&&` in an `expect` that is false or throws. `reads` has its fields of the response. */
export type FalsePart = { readonly reads: NonNullable<LookupRule["reads"]>; describe(): Mismatch };

/** The variables of a request for one page of a list. */
export type Page = { readonly page: number; readonly offset: number; readonly cursor: unknown };

/** How to find objects by a call's unique value. The functions run the user's expressions. */
export type Find = {
  /** Absent: a client sends a request. */
  readonly command?: Pick<CommandCheck, "run"> & { readonly node: string };
  readonly isPaged: boolean;
  /** Equal for the calls whose objects are in the same list. */
  listOf(call: Call): string;
  /** Takes a page, or the output of the command. */
  itemsOf(call: Call, response: LookupResponse | string): unknown;
  nextOf?(call: Call, response: LookupResponse): unknown;
  matches?(call: Call, item: unknown): unknown;
  resultOf(call: Call, item: unknown): unknown;
};

export type CustomOperations = ReadonlyMap<string, CustomOperation>;

/** The fields that describe a custom operation in the history, so that reading it needs no system file. */
export type CustomFields = Pick<Op, "custom" | "rejected" | "callId"> & Actor;

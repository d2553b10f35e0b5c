import type { Socket } from "node:net";
import type { ConnectionOptions } from "node:tls";
import type { Address } from "../../interfaces/node-env.ts";

export const protocolNames = ["postgres", "mysql", "redis"] as const;
export type ProtocolName = (typeof protocolNames)[number];
/** Redis needs no login, so its requests work without `connection`. */
export const defaultProtocol: ProtocolName = "redis";

/** A statement in SQL with its parameters, or the name of a Redis command with its arguments. */
export type Statement = {
  readonly text: string;
  readonly values: readonly unknown[];
  /** A script, a procedure or a schema change can keep some of its writes although it fails. */
  readonly mayBePartial?: boolean;
};

/** `line` has the values in their places, for people to read. */
export type FilledStatement = { readonly statement: Statement; readonly line: string };

export type StatementText = {
  readonly fill: (values: Readonly<Record<string, unknown>>) => FilledStatement;
  /** Whether it certainly writes nothing. */
  readonly isRead: boolean;
  /** The first word, in upper case. */
  readonly verb: string;
};

export type StatementSource = string | readonly (string | number)[];

/**
 * What an error says about its statement. All kinds but `unknown` had no effect. A `mistake` blames the statement, and
 * `unavailable` the node, so that the client connects again: a proxy may then choose another node.
 */
export type ErrorKind = "refused" | "unavailable" | "mistake" | "unknown";

export type ReplyError = {
  /** The SQLSTATE, MySQL's error number, or the first word of a Redis error. */
  readonly code: string;
  readonly message: string;
  readonly kind: ErrorKind;
  /** The statement is wrong, although it may have had an effect. */
  readonly isMistake?: boolean;
};

export type Reply = {
  /** The rows, or the reply of Redis. Null after an error. */
  readonly body: unknown;
  /** How many rows the statement returned or matched. */
  readonly count?: number | null;
  readonly error?: ReplyError;
  /** The server has tables that ignore a rollback. */
  readonly cannotRollBack?: boolean;
};

export type Credentials = Readonly<Record<"user" | "password" | "database", string | undefined>>;

/** How clients connect for requests in SQL and Redis's protocol. */
export type ConnectionSettings = {
  readonly protocol: ProtocolName;
  readonly credentials: () => Credentials;
  readonly init: () => readonly Statement[];
  readonly setup: () => readonly Statement[];
  /** The patterns of `fail` and `tryNextNode`. */
  readonly noEffect: readonly RegExp[];
};

export type Target = Credentials & {
  /** Not yet connected. The caller destroys it to end the connection. */
  readonly socket: Socket;
  readonly address: Address;
  readonly tls: ConnectionOptions | null;
  readonly onLost: (error: Error) => void;
};

/** Sends a statement once. Rejects if no reply settles its outcome. */
export type Send = (statement: Statement) => Promise<Reply>;

export type Protocol = {
  /** The optional package that speaks it. */
  readonly library: string;
  /** Resolves after the login. A refused login rejects with an error that has `isMistake`. */
  open(target: Target): Promise<Send>;
  /** The statements that start a transaction. A null level is the server's default. */
  begin(level: string | null): readonly string[];
};

/** The kind of the first pattern that matches. */
export function kindOf(
  text: string,
  patterns: Readonly<Partial<Record<ErrorKind, RegExp>>>,
): ErrorKind {
  const [kind = "unknown"] = Object.entries(patterns).find(([, one]) => one.test(text)) ?? [];
  return kind as ErrorKind;
}

/** A number if that keeps every digit, and otherwise the text. */
export function exactNumber(text: string): number | string {
  const number = Number(text);
  const digits = text.includes(".") ? text.replace(/\.?0*$/, "") : text;
  return String(number) === digits && Math.abs(number) <= Number.MAX_SAFE_INTEGER ? number : text;
}

/** Keeps a number that has too many digits as text. */
export function parseExactJson(text: string): unknown {
  // A number with 16 digits has at least 8 on one side of its point.
  if (!/\d{8}/.test(text)) return JSON.parse(text);
  return JSON.parse(text, (_key, value, context?: { readonly source?: string }) =>
    typeof value === "number" ? exactNumber(context?.source ?? "") : value,
  );
}

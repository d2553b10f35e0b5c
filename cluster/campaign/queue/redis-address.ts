import type { RedisOptions } from "ioredis";
import { InputError } from "../../interfaces/errors.ts";
import { addSecret } from "../../interfaces/secrets/secrets.ts";

export type RedisAddress = {
  /** The address without its password. */
  readonly shown: string;
  readonly hasPassword: boolean;
  readonly options: Pick<RedisOptions, "host" | "port" | "db" | "username" | "password" | "tls">;
};

const example = "redis://127.0.0.1:6379 or redis://:PASSWORD@HOST:PORT";

/** Parses `redis://[[USER]:PASSWORD@]HOST[:PORT][/DATABASE]`, or `rediss:` for TLS. Throws an `InputError` otherwise. */
export function parseRedisAddress(text: string): RedisAddress {
  const url = URL.canParse(text) ? new URL(text) : null;
  const database = /^\/?(\d{0,5})$/.exec(url?.pathname ?? "")?.[1];
  const isRedis = url?.protocol === "redis:" || url?.protocol === "rediss:";
  if (url === null || !isRedis || url.hostname === "" || database === undefined) {
    const got = text.replace(/^(\w+:\/\/)?.*@/s, "$1***@");
    throw new InputError(`--queue must be a Redis URL, such as ${example}, got ${got}`);
  }
  const password = decoded(url.password);
  addSecret(password);
  const port = url.port === "" ? 6379 : Number(url.port);
  return {
    shown: `${url.protocol}//${url.hostname}:${port}${database === "" ? "" : `/${database}`}`,
    hasPassword: password !== "",
    options: {
      host: url.hostname.replace(/^\[(.*)\]$/, "$1"),
      port,
      db: Number(database),
      ...(url.username !== "" && { username: decoded(url.username) }),
      ...(password !== "" && { password }),
      ...(url.protocol === "rediss:" && { tls: {} }),
    },
  };
}

/** A password with a literal `%` is used as written. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

import type { Redis as Client } from "ioredis";
import { ClusterError } from "../../interfaces/errors.ts";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";
import { parseRedisAddress, type RedisAddress } from "./redis-address.ts";

/** An open connection to Redis. */
export type Redis = {
  readonly address: RedisAddress;
  readonly bullmq: typeof import("bullmq");
  /** BullMQ also uses this client, and duplicates it. */
  readonly client: Client;
  /** Aborted with the command's fatal error once Redis has not responded for a minute. */
  readonly lost: AbortSignal;
  /** Replaces the error of a command on a lost connection with the error of `lost`. */
  explain(error: unknown): unknown;
  close(): void;
};

const connectTimeoutMs = scaled(5000);
const triedEveryMs = 1000;
const triesMax = 60;

/**
 * Connects to the Redis of `--queue`. Throws an `InputError` for an invalid address. Throws a `ClusterError` within a few
 * seconds if Redis does not respond or the client packages are not installed.
 */
export async function openRedis(url: string, onNote: (line: string) => void): Promise<Redis> {
  const address = parseRedisAddress(url);
  const { bullmq, ioredis } = await loadPackages();
  const lost = new AbortController();
  let isOpen = false;
  let isAway = false;
  const client = new ioredis.Redis({
    ...address.options,
    lazyConnect: true,
    connectTimeout: connectTimeoutMs,
    // BullMQ wants commands to wait for a Redis that comes back.
    maxRetriesPerRequest: null,
    retryStrategy: (times) => (isOpen && times <= triesMax ? triedEveryMs : null),
  });
  await connect(client, address);
  isOpen = true;
  client.on("close", () => {
    if (isOpen && !isAway) onNote(`lost the connection to ${address.shown}; retrying for a minute`);
    isAway = true;
  });
  client.on("ready", () => {
    if (isAway) onNote(`reconnected to ${address.shown}`);
    isAway = false;
  });
  const reason = queueError(`${address.shown} has not responded for a minute`);
  client.on("end", () => isOpen && lost.abort(reason));
  return {
    address,
    bullmq,
    client,
    lost: lost.signal,
    explain: (error) => (client.status === "end" ? reason : error),
    close: () => {
      isOpen = false;
      client.disconnect();
    },
  };
}

export function queueError(message: string, cause?: unknown): ClusterError {
  return new ClusterError("E_QUEUE", message, {}, { cause });
}

/** Loaded lazily, because they would slow the startup of every other command. */
async function loadPackages() {
  try {
    const [bullmq, ioredis] = await Promise.all([import("bullmq"), import("ioredis")]);
    return { bullmq, ioredis };
  } catch (cause) {
    if (!/NOT_FOUND/.test(`${(cause as NodeJS.ErrnoException).code}`)) throw cause;
    throw queueError(
      "--queue needs two packages that are not installed. Run `npm install bullmq ioredis`",
    );
  }
}

async function connect(client: Client, { shown }: RedisAddress): Promise<void> {
  let reason = "no response";
  client.on("error", (error) => {
    reason = error.message;
  });
  // The listener may not be Redis, and may never respond.
  const timer = setTimeout(() => client.disconnect(), connectTimeoutMs);
  try {
    await client.connect();
    await client.ping();
  } catch (cause) {
    client.disconnect();
    if (cause instanceof Error && !/closed/i.test(cause.message)) reason = cause.message;
    throw queueError(whyNot(shown, reason));
  } finally {
    clearTimeout(timer);
  }
}

function whyNot(shown: string, reason: string): string {
  const withPassword = "redis://:PASSWORD@HOST:PORT";
  if (reason.startsWith("NOAUTH"))
    return `Redis at ${shown} requires a password: use ${withPassword}`;
  if (reason.startsWith("WRONGPASS")) return `Redis at ${shown} rejected the password`;
  const why = reason.includes("RESP") ? "the server is not Redis" : reason;
  return `cannot connect to Redis at ${shown} (${why}). Start Redis there, or pass another address to --queue`;
}

import { once } from "node:events";
import { connect as connectTls } from "node:tls";
import type { RedisOptions } from "ioredis";
import { kindOf, type Protocol, type Reply, type Target } from "./protocol.ts";

const errorKinds = {
  unavailable: /^(READONLY|MASTERDOWN|LOADING|NOREPLICAS|MISCONF|CLUSTERDOWN) /,
  mistake: /^(NOAUTH|NOPERM|WRONGTYPE|CROSSSLOT|ERR (unknown|wrong number|syntax|Error compiling))/,
  refused: /^(MOVED|ASK|TRYAGAIN|BUSY|OOM|NOSCRIPT|EXECABORT) /,
};

/** The library must neither repeat a command nor send one of its own. */
const options = {
  lazyConnect: true,
  retryStrategy: null,
  maxRetriesPerRequest: 0,
  enableOfflineQueue: false,
  autoResendUnfulfilledCommands: false,
  enableReadyCheck: false,
  disableClientInfo: true,
  protocol: 2,
  maintNotifications: "disabled",
} satisfies RedisOptions;

export const redis: Protocol = {
  library: "ioredis",
  begin: () => ["MULTI"],
  async open(target) {
    const { Redis, ReplyError } = await import("ioredis");
    const client = new Redis({ ...options, Connector: await connectorOf(target) });
    client.on("error", target.onLost);
    await client.connect();
    const { user, password, database } = target;
    try {
      if (password) await client.call("AUTH", user ? [user, password] : [password]);
      if (database) await client.call("SELECT", database);
    } catch (error) {
      throw Object.assign(error as Error, {
        isMistake: /^(WRONGPASS|ERR)/.test(Object(error).message),
      });
    }
    return ({ text, values }) =>
      client.call(text, values as string[]).then(redisReply, (error) => {
        if (error instanceof ReplyError) return redisReply(error);
        throw error;
      });
  },
};

/** Makes the library use the socket of the target. */
async function connectorOf({ socket, address, tls, onLost }: Target) {
  await once(socket.connect(address), "connect");
  const stream = tls === null ? socket : connectTls({ ...tls, socket }).on("error", onLost);
  if (tls !== null) await once(stream, "secureConnect");
  return class {
    connect = async () => stream;
    check = () => true;
    disconnect = () => socket.destroy();
  } as unknown as NonNullable<RedisOptions["Connector"]>;
}

/** Also for each element of the reply to EXEC. Throws if the library has rounded an integer. */
export function redisReply(body: unknown): Reply {
  if (body instanceof Error) {
    const [, code = "", message = ""] = /^(\S*) ?(.*)/s.exec(body.message) ?? [];
    return { body: null, error: { code, message, kind: kindOf(body.message, errorKinds) } };
  }
  if (isRounded(body)) throw new Error("the reply has an integer above 2^53");
  return { body };
}

function isRounded(part: unknown): boolean {
  return typeof part === "number"
    ? !Number.isSafeInteger(part)
    : Array.isArray(part) && part.some(isRounded);
}

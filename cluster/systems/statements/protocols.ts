import { mysql } from "./mysql.ts";
import { postgres } from "./postgres.ts";
import type { Protocol, ProtocolName } from "./protocol.ts";
import { redis } from "./redis.ts";

export const protocols: Readonly<Record<ProtocolName, Protocol>> = { postgres, mysql, redis };

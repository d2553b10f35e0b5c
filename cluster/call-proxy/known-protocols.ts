import type { Protocol } from "./protocol.ts";
import { http } from "./protocols/http.ts";
import { mysql } from "./protocols/mysql.ts";
import { postgres } from "./protocols/postgres.ts";
import { redis } from "./protocols/redis.ts";

export const knownProtocols: readonly Protocol[] = [postgres, mysql, redis, http];

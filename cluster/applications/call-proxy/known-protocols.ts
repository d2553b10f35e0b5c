import type { Protocol } from "./protocol.ts";
import { http } from "./protocols/http.ts";
import { mongodb } from "./protocols/mongodb.ts";
import { mysql } from "./protocols/mysql.ts";
import { postgres } from "./protocols/postgres.ts";
import { redis } from "./protocols/redis.ts";

export const knownProtocols: readonly Protocol[] = [postgres, mysql, mongodb, redis, http];

import { randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Redis } from "ioredis";
import t from "tap";
import { startRedis, withoutRedis } from "../../testing/redis-server.ts";
import { receiveFolder, sendFolder } from "./folders-in-redis.ts";

t.test(
  "a large folder arrives complete, and an oversized folder is not sent",
  { skip: withoutRedis },
  async (t) => {
    const client = new Redis(await startRedis(t));
    t.teardown(() => client.disconnect());
    const folder = t.testdir({ small: "text", arrived: { old: "" } });
    const bytes = randomBytes(9 * 2 ** 20);
    writeFileSync(join(folder, "large"), bytes);
    const what = { folder, entries: ["small", "large"] };

    t.equal(await sendFolder(client, { ...what, mebibytesMax: 8 }), null);
    t.same(await client.keys("*"), [], "nothing is left in Redis");

    const key = (await sendFolder(client, { ...what, mebibytesMax: 16 })) ?? "";
    t.equal(
      await sendFolder(client, { ...what, mebibytesMax: 16 }),
      key,
      "the same files have one key",
    );
    t.ok(await receiveFolder(client, key, join(folder, "arrived")));
    t.ok(readFileSync(join(folder, "arrived/large")).equals(bytes));
    t.throws(() => readFileSync(join(folder, "arrived/old")), { code: "ENOENT" });
    t.notOk(await receiveFolder(client, "gone", join(folder, "arrived")));
  },
);

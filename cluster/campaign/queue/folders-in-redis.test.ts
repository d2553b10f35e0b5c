import { randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Redis } from "ioredis";
import t from "tap";
import { startRedis, withoutRedis } from "../../tools/testing/redis-server.ts";
import { receiveFolder, sendFolder } from "./folders-in-redis.ts";

t.test(
  "a large folder arrives complete, and an oversized folder is not sent",
  { skip: withoutRedis },
  async (t) => {
    const client = new Redis(await startRedis(t));
    t.teardown(() => client.disconnect());
    const folder = t.testdir({ small: "text", arrived: { old: "" } });
    // The limit is reached only after the first chunk of 4 MiB was stored.
    const bytes = randomBytes(4.5 * 2 ** 20);
    writeFileSync(join(folder, "large"), bytes);
    const what = { folder, entries: ["small", "large"] };

    t.equal(await sendFolder(client, { ...what, mebibytesMax: 4.25 }), null);
    t.same(await client.keys("*"), [], "nothing is left in Redis");

    const key = (await sendFolder(client, { ...what, mebibytesMax: 16 })) ?? "";
    const small = { folder, entries: ["small"], mebibytesMax: 1 };
    const keys = [key, await sendFolder(client, small), await sendFolder(client, small)];
    t.same(
      [keys[0] === keys[1], keys[1] === keys[2]],
      [false, true],
      "only the same files share a key",
    );
    t.ok(await receiveFolder(client, key, join(folder, "arrived")));
    t.ok(readFileSync(join(folder, "arrived/large")).equals(bytes));
    t.throws(() => readFileSync(join(folder, "arrived/old")), { code: "ENOENT" });
    t.notOk(await receiveFolder(client, "gone", join(folder, "arrived")));
  },
);

import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import t from "tap";
import { receiveFolder } from "../campaign/queue/folders-in-redis.ts";
import { openRedis } from "../campaign/queue/open-redis.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { startRedis, withoutRedis } from "../tools/testing/redis-server.ts";
import { readCampaign } from "./read-campaign.ts";
import { sendSystems, withSentSystem } from "./send-system.ts";

const base = `
image: { build: ./image }
port: 80
model: kv
headers: { x-password: "\${secret.STORE_PASSWORD}" }
files: { /etc/store.conf: { from: ../shared/store.conf } }
operations:
  get: { http: "GET /\${key}" }
  put: { http: "PUT /\${key}", body: "\${value}" }
`;

t.test(
  "a system goes to workers with its files, and without its secrets",
  { skip: withoutRedis },
  async (t) => {
    const folder = mkdtempSync(join(tmpdir(), "whitewater-system-"));
    t.teardown(() => rmSync(folder, { recursive: true }));
    process.env["STORE_PASSWORD"] = "correct horse battery";
    for (const name of ["mine/image", "shared", "else"])
      mkdirSync(join(folder, name), { recursive: true });
    const write = (name: string, text: string): void => writeFileSync(join(folder, name), text);
    write("mine/base.yaml", base);
    write("mine/store.yaml", "extends: ./base.yaml\nnodes: 1\n");
    write("mine/image/Dockerfile", "FROM store");
    write("shared/store.conf", "a: 1");
    write("else/large.bin", "not named");
    const file = join(folder, "night.yaml");
    const text = "{ name: night, workloads: [default], systems: [mine/store.yaml], seeds: [1] }";
    const { campaign, registries } = await readCampaign({ file, text }, await loadRegistries(), {});
    const redis = await openRedis(`redis://127.0.0.1:${await startRedis(t)}`, t.comment);
    t.teardown(redis.close);
    const [cell] = campaign.runs;
    if (cell === undefined) throw new Error("no run");

    const sent = (await sendSystems(redis, campaign, registries))(cell);
    if (sent === undefined) throw new Error("no system");
    const there = join(folder, "there");
    t.ok(await receiveFolder(redis.client, sent.key, there));

    rmSync(join(folder, "mine"), { recursive: true });
    const run = { cell, flags: {}, isSample: false, system: sent };
    const system = withSentSystem(await loadRegistries(), run, there).systems.get("store");
    t.match(system, { name: "store", source: { path: join(folder, "mine/store.yaml") } });
    t.equal(readFileSync(join(there, "mine/image/Dockerfile"), "utf8"), "FROM store");
    t.notOk(existsSync(join(there, "else")), "only what it names travels");
    const packed = await redis.client.lrangeBuffer(sent.key, 0, -1);
    t.notMatch(gunzipSync(Buffer.concat(packed)).toString("latin1"), "correct horse battery");
  },
);

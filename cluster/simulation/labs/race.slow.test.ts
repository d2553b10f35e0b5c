import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { startCli } from "../../tools/testing/cli.ts";
import { requireGo } from "./testing/require-go.ts";
import { useOwnCache } from "./testing/use-own-cache.ts";
import { writeLab } from "./testing/write-lab.ts";

t.test(
  "with --race a data race is a finding, and a lab without one has none",
  requireGo,
  async (t) => {
    const folder = t.testdir({ src: {}, cache: {} });
    useOwnCache(join(folder, "cache"));
    writeLab(join(folder, "src"));
    const flags = ["--lab", "kvsrv1", "--race", "--nemesis", "none", "--duration", "3s"];
    const play = () => startCli(["lab", "src", ...flags], folder).ended;
    t.notMatch((await play()).stdout, /INVALID|^$/);

    const server = join(folder, "src/kvsrv1/server.go");
    const code = readFileSync(server, "utf8").replace(
      /^func \(kv \*KVServer\) Get.*$/m,
      "$&\ngets++",
    );
    writeFileSync(server, `${code}\nvar gets int\n`);
    t.match(await play(), {
      code: 1,
      stdout: /DATA RACE[\s\S]*kvsrv1\/server\.go:\d+/,
    });
  },
);

import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import t from "tap";
import { findFreePorts } from "../../drivers/process/find-free-ports.ts";
import { buildLab } from "./build-lab.ts";
import { findLabs } from "./find-labs.ts";
import { writeLeaderHintLab } from "./testing/correct-variants.ts";
import { requireGo } from "./testing/require-go.ts";
import { editLab } from "./testing/write-lab.ts";

/** A `get` of one of these keys makes the clerk misbehave, or report what it sees. */
const probes = `package kvraft

import (
	"fmt"
	"sync/atomic"
	"time"

	"6.5840/kvsrv1/rpc"
)

var blocksMakeClerk atomic.Bool
var retries atomic.Int64

func (ck *Clerk) probe(key string) string {
	switch key {
	case "servers":
		return fmt.Sprint(ck.servers)
	case "reachable":
		for _, server := range ck.servers {
			if ck.clnt.Call(server, "KVServer.Get", &rpc.GetArgs{}, &rpc.GetReply{}) {
				return server
			}
		}
	case "slow":
		time.Sleep(time.Second)
		return "done"
	case "block":
		select {}
	case "block MakeClerk":
		blocksMakeClerk.Store(true)
		return "done"
	case "retry forever":
		for {
			if ck.clnt.Call(ck.servers[0], "Whitewater.Status", 0, &struct{ Term int }{}) {
				retries.Add(1)
			}
		}
	case "retries":
		return fmt.Sprint(retries.Load())
	}
	return ""
}
`;

type Response = {
  readonly id: number;
  readonly type: string;
  readonly value?: { readonly value?: string; readonly leader?: boolean };
  readonly error?: string;
};

t.test("the clerk process", requireGo, async (t) => {
  const folder = t.testdir({ src: {} });
  const student = join(folder, "src");
  writeLeaderHintLab(student);
  writeFileSync(join(student, "kvraft1/probes.go"), probes);
  const edit = (line: string, added: string) =>
    editLab(student, "kvraft1/client.go", line, `${line}\n${added}`);
  edit("kvtest.IKVClerk {", "if blocksMakeClerk.Load() { select {} }");
  edit("rpc.Tversion, rpc.Err) {", 'if seen := ck.probe(key); seen != "" { return seen, 1, "OK" }');
  const course = findLabs(student, "kvraft1");
  for (const lab of course.labs) {
    await buildLab({ course, lab, into: folder, cache: folder, findsRaces: false });
  }

  const addresses = (await findFreePorts(3)).map((port) => `127.0.0.1:${port}`);
  const ADDRESSES = addresses.join(",");
  const start = (...args: readonly string[]) => {
    const child = spawn(join(folder, "lab"), args, {
      env: { ADDRESSES },
      stdio: ["pipe", "pipe", "inherit"],
    });
    t.teardown(() => void child.kill("SIGKILL"));
    return child;
  };
  const serve = (index: string) => start("serve", index, ADDRESSES, join(folder, `n${index}`));
  const startClerks = () => {
    const { stdin, stdout } = start("clerks");
    const waiting: ((response: Response) => void)[] = [];
    createInterface(stdout).on("line", (line) => {
      const response: Response = JSON.parse(line);
      waiting[response.id - 1]?.(response);
    });
    return (client: number, f: string, key = "", address = addresses[0]) =>
      new Promise<Response>((resolve) => {
        const id = waiting.push(resolve);
        stdin.write(`${JSON.stringify({ id, client, f, key, address })}\n`);
      });
  };
  const servers = ["1", "2", "3"].map(serve);
  const ask = startClerks();
  const read = async (client: number, key: string) => (await ask(client, "get", key)).value?.value;

  await t.test("waits for a slow clerk while there is only one client", async (t) => {
    t.match(await ask(0, "get", "slow", addresses[2]), { type: "ok" });
  });

  await t.test("passes the servers in order, so clerks can follow leader hints", async (t) => {
    for (const client of [0, 1, 2]) {
      t.equal(await read(client, "servers"), "[server-0-0 server-0-1 server-0-2]");
      t.match(await ask(client, "put", `k${client}`), { type: "ok" });
    }
  });

  await t.test("sends new clerks to different servers first", async (t) => {
    const first = [];
    for (const client of [3, 4, 5]) first.push(await read(client, "reachable"));
    t.same(first.sort(), ["server-0-0", "server-0-1", "server-0-2"]);
  });

  await t.test("gives a new clerk to a client that has stopped waiting", async (t) => {
    void ask(0, "get", "block");
    t.match(await ask(0, "get", "k0"), { type: "ok" });
    t.match(await ask(0, "get", "block", addresses[2]), { type: "info", error: /stopped waiting/ });
    t.match(await ask(0, "get", "k0"), { type: "ok" });
  });

  await t.test("throttles abandoned clerks without stopping them", async (t) => {
    for (let client = 10; client < 40; client++) {
      void ask(client, "get", "retry forever");
      await ask(client, "close");
    }
    const sinceMs = performance.now();
    const before = Number(await read(0, "retries"));
    let retries = 0;
    while (retries < 20) {
      await sleep(200);
      retries = Number(await read(0, "retries")) - before;
    }
    // One per 20 ms, and one that each clerk had begun. A slow machine only lowers the count.
    t.ok(retries <= (performance.now() - sinceMs) / 20 + 32, `${retries} retries`);
  });

  await t.test("responds to status and close while MakeClerk is blocked", async (t) => {
    await read(0, "block MakeClerk");
    void ask(50, "get", "k0");
    t.match(await ask(-1, "status"), { type: /^(ok|fail)$/ });
    t.match(await ask(50, "close"), { type: "ok" });
  });

  await t.test("sends nothing after a restart, even if the servers restarted too", async (t) => {
    await Promise.all(servers.map((server) => server.kill("SIGKILL") && once(server, "exit")));
    serve("2");
    t.match(await startClerks()(0, "put", "k"), { type: "fail", error: "ErrClerksRestarted" });
  });
});

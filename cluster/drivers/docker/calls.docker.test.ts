import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import t from "tap";
import type { Trap } from "../../interfaces/calls.ts";
import { bootEcho, settled } from "./testing/boot-echo.ts";
import { requireDocker } from "./testing/require-docker.ts";

// n1 keeps one pooled connection to n2. Each side logs what it sees, and takes commands over HTTP.
const program = `
const seen = [];
const watch = (socket) => socket.on("data", (text) => seen.push(String(text))).on("error", ({ code }) => seen.push(code));
net.createServer((socket) => watch(socket).on("data", (text) => socket.write(text))).listen(7771);
let pooled;
http.createServer(({ url }, response) => {
  if (url === "/close") pooled.destroy();
  else if (url !== "/") {
    if (!pooled || pooled.destroyed) pooled = watch(net.connect(7771, "n2"));
    pooled.write(url.slice(1));
  }
  response.end(url === "/" ? seen.shift() : "");
}).listen(7770);`;

t.test(
  "calls on a pooled connection are observed and trapped",
  await requireDocker(),
  async (t) => {
    const cluster = await bootEcho({
      run: `calls-test-${process.pid}`,
      nodes: ["n1", "n2"],
      needs: new Set(["calls", "reset-links", "exec"] as const),
    });
    const stop = new AbortController();
    t.teardown(() => {
      stop.abort();
      return cluster.down();
    });
    const { calls, exec, resetLinks, counters } = cluster.control;
    if (calls === undefined || exec === undefined) throw new Error("no controls");
    const get = (node: string, word = "") =>
      fetch(`http://${cluster.addresses[node]?.host}:7770/${word}`).then((one) => one.text());
    const next = async (node: string): Promise<string> =>
      (await get(node)) || sleep(20, node).then(next);
    for (const node of ["n1", "n2"]) {
      exec(node, ["node", "-e", program], stop.signal).catch(() => undefined);
      while ((await get(node).catch(() => null)) === null) await sleep(50);
    }
    const links = [{ from: "n1", to: "n2" }];
    const call = async (word: string) => {
      await get("n1", word);
      return [await next("n1"), await next("n2")];
    };
    const under = async (
      side: Trap["side"],
      action: Trap["action"],
      act: (caught: () => Promise<void>) => Promise<void>,
    ) => {
      const trap = { side, action, passMax: 0 };
      const probe = () => promisify(calls.probeTrap)(links, trap);
      t.same(await call("before"), ["before", "before"]);
      await settled((done) => calls.setTrap(links, trap, true, done));
      await act(async () => {
        while ((await probe()).caught === 0) await sleep(20);
      });
      await settled((done) => calls.setTrap(links, trap, false, done));
      return probe();
    };

    await call("first");
    t.has(await promisify(calls.count)(), { "n1>n2": 2, "n2>n1": 0 });

    const lost = await under("responses", "reset", async () => {
      t.same(await call("charge"), ["ECONNRESET", "charge"], "the call took effect");
      t.equal(await next("n2"), "ECONNRESET", "the callee is not left with a half-open connection");
    });
    t.same(lost, { isSet: false, caught: 1, abandoned: 0 });

    const refused = await under("requests", "reset", async () => {
      t.same(await call("charge"), ["ECONNRESET", "ECONNRESET"], "the call had no effect");
      await get("n1", "again");
      t.equal(await next("n1"), "ECONNREFUSED");
    });
    t.equal(refused.caught, 2);

    await under("requests", "drop", async (caught) => {
      await get("n1", "late").then(caught);
      t.equal(await get("n2"), "");
    });
    t.same([await next("n1"), await next("n2")], ["late", "late"]);

    const waited = await under("responses", "hold", async (caught) => {
      await get("n1", "slow").then(caught);
      t.same([await get("n1"), await next("n2")], ["", "slow"]);
    });
    t.same([await next("n1"), waited.abandoned], ["slow", 0]);

    const timedOut = await under("responses", "hold", async (caught) => {
      await get("n1", "slow").then(caught);
      await get("n1", "close");
    });
    t.equal(timedOut.abandoned, 1);

    while ((await get("n1")) !== "ECONNRESET") {
      await settled((done) => resetLinks(links, done));
      await get("n1", "ping");
      await sleep(20);
    }
    t.equal((await promisify(counters)("n1")).linksReset > 0, true);
  },
);

import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { models } from "porcupine-ts";
import t, { type Test } from "tap";
import type { Completion } from "../../interfaces/system.ts";
import { createHostClock } from "../../interfaces/utilities/host-clock.ts";
import { readSystem } from "../read-system.ts";
import { checkSystem } from "../system-from-file.ts";
import { type HttpPlace, openHttpClient } from "./open-http-client.ts";
import { VersionNumbers } from "./version-numbers.ts";

const text = `system: s
image: s
port: 1
model: kv
operations:
  get: { tcp: "GET \${key}", ok: "\${!body.startsWith('ERR')}", value: "\${body === 'NONE' ? '' : body}" }
  put: { tcp: "PUT \${key} \${value}", ok: "\${body === 'OK'}" }
fail: ["^ERR read-only"]
`;

/** Starts a server that handles each line with `answer`, and creates a system file for it. */
async function serve(t: Test, answer: (line: string, socket: Socket) => void) {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("error", () => undefined);
    createInterface({ input: socket }).on("line", (line) => answer(line, socket));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.teardown(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  const { port } = server.address() as AddressInfo;
  const file = join(t.testdir({ "system.yaml": text }), "system.yaml");
  const system = readSystem(file, new Map(Object.entries(models)));
  return { system, addresses: { n1: { host: "127.0.0.1", port } }, sockets };
}

/** Keeps one value for each key. */
function lineStore(): (line: string, socket: Socket) => void {
  const values = new Map<string, string>();
  return (line, socket) => {
    const [verb, key = "", value = ""] = line.split(" ");
    if (verb === "PUT") values.set(key, value);
    socket.write(`${verb === "PUT" ? "OK" : (values.get(key) ?? "NONE")}\r\n`);
  };
}

async function open(
  t: Test,
  answer: (line: string, socket: Socket) => void,
  { timeoutMs = 30_000, ...elsewhere }: Partial<HttpPlace> = {},
) {
  const { system, addresses, sockets } = await serve(t, answer);
  if (system.client.kind !== "http") throw new Error("asked by the system file");
  const client = openHttpClient(system, system.client, {
    addresses,
    nodes: ["n1"],
    home: "n1",
    route: "pinned",
    timeoutMs,
    versions: new VersionNumbers(),
    ...elsewhere,
  });
  t.teardown(() => client.close());
  const ask = (f: string, value?: unknown): Promise<Completion> =>
    new Promise((resolve) =>
      client.invoke({ f, key: "k", ...(value === undefined ? {} : { value }) }, resolve),
    );
  return { ask, sockets };
}

t.test("a store with a line protocol passes the preflight check", async (t) => {
  const { system, addresses } = await serve(t, lineStore());
  const env = {
    clock: createHostClock(0),
    requester: { request: () => t.fail("nothing of ours is asked") },
    addresses,
  };
  const { signal } = new AbortController();
  await checkSystem({ system, env, nodes: ["n1"], signal });
});

t.test(
  "a response line is ok, rejected or unknown by the same rules as other responses",
  async (t) => {
    const answers = ["OK\n", "ERR read-only\n", "ERR disk\n"];
    const { ask, sockets } = await open(t, (_, socket) => socket.write(answers.shift() ?? "v1\n"));

    t.match(await ask("put", "v1"), { type: "ok", value: "v1", node: "n1" });
    t.match(await ask("put", "v2"), { type: "fail", error: "ERR read-only" });
    t.match(await ask("put", "v3"), { type: "info", error: "ERR disk" });
    t.match(await ask("get"), { type: "ok", value: "v1" });
    t.equal(sockets.size, 1, "over one connection");
  },
);

t.test("a late or unsolicited response is never mistaken for the next one", async (t) => {
  const late = await open(t, (line, socket) => line.startsWith("GET") && socket.write("v9\n"), {
    timeoutMs: 500,
  });
  const untilRead = async (): Promise<Completion> => {
    const read = await late.ask("get");
    return read.type === "ok" ? read : untilRead();
  };
  await untilRead();
  t.match(await late.ask("put", "v1"), { type: "info", error: "timeout" });
  for (const socket of late.sockets) socket.write("OK\n");
  t.match(await untilRead(), { value: "v9" });

  const twice = await open(t, (_, socket) => socket.write("OK\nOK\n"));
  t.match(await twice.ask("put", "v1"), { type: "info", error: /more than one line/ });
});

t.test("a sent line may have taken effect, but a line that found no server has not", async (t) => {
  const { ask } = await open(t, (_, socket) => socket.destroy());
  t.match(await ask("put", "v1"), { type: "info" });
  const nowhere = { n1: { host: "127.0.0.1", port: 1 } };
  const nobody = await open(t, lineStore(), { addresses: nowhere });
  t.match(await nobody.ask("put", "v1"), { type: "fail", error: "ECONNREFUSED" });
});

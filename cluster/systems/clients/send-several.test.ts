import t, { type Test } from "tap";
import { listen } from "../testing/etag-store.ts";
import { requestClient } from "../testing/request-client.ts";

const keys = `model: cas-register
tryNextNode: ["^503"]
operations:
  cas:
    - name: cur
      http: GET /first
      rejected: "\${body.value !== value[0] ? 'ErrVersion' : null}"
    - http: PUT /second?cas=\${cur.index}
      rejected: "\${body === false ? 'ErrVersion' : null}"
  write:
    - { name: cur, http: PUT /first, value: "\${body.value}" }
    - { if: "\${cur !== 'done'}", http: "PUT /second?\${cur.length}", rejected: "\${body === false ? 'no' : null}" }
`;
type Reply = readonly [status: number, body: unknown];
const found: Reply = [200, { value: "a", index: 7 }];

/** Two nodes that respond alike. */
async function send(t: Test, f: string, first: Reply, second: Reply) {
  const paths: string[] = [];
  const port = await listen(t, ({ url = "" }, response) => {
    paths.push(url);
    const [status, body] = url === "/first" ? first : second;
    response.writeHead(status).end(JSON.stringify(body));
  });
  return { ...(await requestClient(t, keys, [port, port])(f, ["a", "b"])), paths: paths.join(" ") };
}

t.test(
  "a later request uses an earlier response, and a read leaves nothing in doubt",
  async (t) => {
    const done = await send(t, "cas", found, [200, true]);
    t.hasStrict(done, { type: "ok", value: ["a", "b"], paths: "/first /second?cas=7" });
    t.has(await send(t, "cas", found, [200, false]), { type: "fail", error: "ErrVersion" });
    t.has(await send(t, "cas", [200, { value: "z" }], found), { type: "fail", paths: "/first" });
    t.has(await send(t, "cas", [500, { value: "a" }], found), { type: "fail", paths: "/first" });
    t.has(await send(t, "cas", found, [500, ""]), { type: "info" });
    t.has(await send(t, "cas", found, [503, ""]), { type: "fail", node: "n2" });
  },
);

t.test("after a write, no failure is certain, and no other node is tried", async (t) => {
  t.has(await send(t, "write", [200, { value: "done" }], found), { type: "ok", paths: "/first" });
  t.has(await send(t, "write", found, [200, false]), { type: "info", error: "no after a write" });
  t.has(await send(t, "write", found, [503, ""]), { type: "info", paths: "/first /second?1" });
  t.match(await send(t, "write", [200, {}], found), { type: "info", error: /^not sent/ });
});

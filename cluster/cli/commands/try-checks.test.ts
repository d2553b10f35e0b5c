import t from "tap";
import { callCliIn } from "../testing/call-cli.ts";

const server = `
const [host, port] = process.argv[2].split(":");
const posts = [];
require("node:http").createServer(({ method, url }, response) => {
  if (method === "POST") return response.end(String(posts.push({ id: posts.length + 1, title: url.slice(1) })));
  const body = url === "/posts" ? { data: posts } : posts[url.slice(1) - 1];
  response.writeHead(body ? 200 : 404).end(JSON.stringify(body));
}).listen(Number(port), host);`;

t.test("try says whether each `find` works", async (t) => {
  const operation = (name: string, more: string) => `
  ${name}:
    args: { title: unique }
    http: POST /\${value.title}
    value: \${body}
    eventually: { http: "GET /\${result}", expect: "\${body.title === value.title}", find: { http: GET /posts${more} } }`;
  const head = `system: s\nimage: s\nnodes: 1\nport: 1\nlocal: node s.cjs \${address}\ntimeouts: { drain: 100ms }\noperations:`;
  const folder = t.testdir({
    "s.cjs": server,
    "s.yaml": head + operation("good", `, items: "\${body.data}"`) + operation("bad", ""),
  });

  const { code, stdout, stderr } = await callCliIn(folder, "try", "s.yaml", "--driver", "process");

  t.equal(code, 2, stderr);
  t.match(
    stdout,
    /good .*\n {4}find lists the object\n.* bad .*\n {4}find failed: expected a list/s,
  );
  t.match(stdout, /\? find of bad +`find` failed/);
});

t.test("try masks the tokens that no step uses, but not a message about a field", async (t) => {
  const responses = {
    "/looked-up": [200, { id: "u7", fencingToken: "1234", token: "LEAK1".repeat(99) }],
    "/whole": [200, { secretKey: '-a"LEAK2', csrf: "LEAK6", link: "/reset?token=LEAK3" }],
    "/bad": [400, { password: "needs 12 characters", access: "eyJhbGciOiJI.eyJzdWIiOiJ1.LEAK4" }],
    "/busy": [200, { error: "busy", token: "LEAK5" }],
  };
  const folder = t.testdir({
    "s.cjs": `const [host, port] = process.argv[2].split(":");
require("node:http").createServer(({ url }, response) => {
  const [status, body] = ${JSON.stringify(responses)}[url] ?? [200, {}];
  response.writeHead(status).end(JSON.stringify(body));
}).listen(Number(port), host);`,
    "s.yaml": `system: s
image: s
nodes: 1
port: 1
local: node s.cjs \${address}
timeouts: { start: 2s }
operations:
  lookedUp: { http: POST /looked-up, eventually: { http: GET /looked-up, expect: "\${body.id === 'u7'}" } }
  whole: { http: POST /whole, value: "\${body}" }
  bad: { http: POST /bad, rejected: "\${status === 400}" }
  busy: { http: POST /busy, ok: "\${!body.error}" }`,
  });

  const { stdout, stderr } = await callCliIn(folder, "try", "s.yaml", "--driver", "process");

  t.notMatch(stdout + stderr, "LEAK");
  t.match(stdout, 'GET /looked-up: 200 {"id":"u7","fencingToken":"1234","token":"***"}  ->  holds');
  t.match(stdout, '->  ok {"secretKey":"***","csrf":"***","link":"/reset?token=***"}');
  t.match(stdout, '400 {"password":"needs 12 characters","access":"***"}');
  t.match(stdout, '\n    info 200 {"error":"busy","token":"***"}');
});

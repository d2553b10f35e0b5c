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

/** The files of a small application. With `isRacy`, two edits lose one of them, and two likes by one user both count. */
export function blogFiles(isRacy: boolean): { "blog.mjs": string; "system.yaml": string } {
  return {
    "blog.mjs": `import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
const isRacy = ${isRacy};
const [sessions, posts, likes] = [new Set(), new Map(), new Map()];
createServer(async (request, response) => {
  const [, kind, id = randomUUID(), part] = request.url.split("/");
  const body = JSON.parse((await text(request)) || "{}");
  const session = request.headers.authorization;
  if (kind === "login") sessions.add(id);
  if (kind !== "posts") return response.end(JSON.stringify({ id }));
  if (!sessions.has(session)) return response.writeHead(401).end();
  const [post, isLiked] = [posts.get(id), likes.has(id)];
  if (isRacy && post && request.method !== "GET") await sleep(30);
  if (part === undefined) posts.set(id, { topic: null, ...post, ...body });
  else if (!isLiked) likes.set(id, (likes.get(id) ?? 0) + 1);
  const leaked = { session, mailer: process.env.BLOG_KEY };
  response.end(JSON.stringify({ id, ...posts.get(id), likes: likes.get(id) ?? 0, ...leaked }));
}).listen(process.argv[2].split(":")[1], "127.0.0.1");
`,
    "system.yaml": `system: blog
image: unused
local: node blog.mjs \${address}
env: { BLOG_KEY: "\${secret.BLOG_KEY}" }
nodes: 1
port: 80
users:
  signUp: { http: POST /users, body: "\${user}" }
  login: { name: token, http: POST /login, body: "\${user}", value: "\${body.id}" }
headers: { Authorization: "\${token}" }
journeys:
  post:
    - { name: publish, args: { title: unique }, http: POST /posts, body: "\${value}", value: "\${body.id}" }
    - { name: retitle, args: { title: unique }, http: "PATCH /posts/\${publish}", body: "\${value}" }
    - { name: tag, args: { topic: unique }, http: "PATCH /posts/\${publish}", body: "\${value}" }
    - { name: like, http: "PUT /posts/\${publish}/like" }
timeouts: { drain: 100ms }
explore: { reads: ["GET /posts/\${publish}"] }
`,
  };
}

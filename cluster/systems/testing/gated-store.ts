/**
 * The source of a register store for `node store.cjs HOST:PORT`. It serves at once, but it logs "is ready" only when
 * the file $GATE exists. With $HANG it never responds to a write.
 */
export const gatedStore = `
const { existsSync } = require("node:fs");
const [host, port] = process.argv[2].split(":");
const values = new Map();
console.log("\\x1b[32mstarting\\x1b[0m with " + process.env.STORE_PASSWORD);
require("node:http").createServer((request, response) => {
  let text = "";
  request.on("data", (chunk) => { text += chunk; }).on("end", () => {
    if (request.method === "PUT" && process.env.HANG) return console.log("ignoring a write");
    if (request.method === "PUT") values.set(request.url, text);
    response.end(values.get(request.url) ?? "");
  });
}).listen(Number(port), host, () => {
  console.log("listening");
  const timer = setInterval(() => {
    if (!existsSync(process.env.GATE)) return;
    clearInterval(timer);
    console.log("is ready");
  }, 20);
});`;

/** The keys that a system file for this store needs on every driver. */
export const gatedSystem = `system: gated
image: { packages: [etcd-server] }
nodes: 1
port: 8080
model: register
operations:
  read: { http: "GET /\${key}", value: "\${body === '' ? null : body}" }
  write: { http: "PUT /\${key}", body: "\${value}" }
`;

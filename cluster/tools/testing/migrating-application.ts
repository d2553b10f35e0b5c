/** A migration that is not idempotent cannot run again, and one that is marked too early does not. */
export const migratingProgram = (bug: string): string => `import { createServer } from "node:http";
const [bug, roles, stored] = ["${bug}", process.argv.slice(2), new Set()];
const ask = async (method, path) => (await fetch("http://db" + path, { method })).ok;
if (roles.includes("db"))
  createServer(({ method, url }, response) => {
    response.writeHead(stored.has(url) === (method === "GET") ? 200 : 404).end();
    if (method === "POST") stored.add(url);
  }).listen(80);
if (roles.includes("migrate") && !(await ask("GET", "/version"))) {
  if (bug.endsWith("early")) await ask("POST", "/version");
  if (!(await ask("POST", "/table")) && bug === "not-idempotent") {
    console.log("the table exists");
    process.exit(1);
  }
  if (!bug.endsWith("early")) await ask("POST", "/version");
}
if (roles.includes("api")) {
  const hasTable = await ask("GET", "/table");
  createServer(({ method, url }, response) => {
    if (url === "/report" && !hasTable) response.statusCode = 500;
    if (method === "PUT" && (hasTable || bug === "read-early")) stored.add(url);
    response.end(JSON.stringify([...stored]));
  }).listen(80);
}
`;

export const migratingSystem = `system: notes
entry: api:80
operations:
  add:
    args: { id: unique }
    http: PUT /\${value.id}
    eventually: { http: GET /, expect: "\${body.includes('/' + value.id)}" }
`;
